package io.balsa.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keeps the manual's Java blocks in step with sources that the build compiles. */
class ManualTest {
    /** Returns a file, or all files of a folder, without indentation. */
    private static String read(String path) throws IOException {
        final StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.walk(Path.of(path))) {
            for (final Path file : files.filter(Files::isRegularFile).toList()) {
                text.append(Files.readString(file).replaceAll("(?m)^ +", ""));
            }
        }
        return text.toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"remote.md", "feed.md", "state-on-disk.md"})
    void eachJavaBlockIsAnExcerpt(String page) throws IOException {
        final String sources = read("../example/src/main") + read("../example/src/test/java");
        final List<String> blocks = Pattern.compile("(?s)```java\n(.*?)\n```").matcher(read("../../docs/" + page))
            .results().map(block -> block.group(1)).toList();
        assertFalse(blocks.isEmpty());
        blocks.forEach(block -> assertTrue(sources.contains(block), block));
    }
}
