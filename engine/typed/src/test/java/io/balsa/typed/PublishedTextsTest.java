package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

/** Keeps the texts that embedders copy from in step with what the build runs. */
class PublishedTextsTest {
    private static final String EXAMPLE = "engine/example/src/";

    /** Returns a file, or all files of a folder, without indentation. */
    private static String read(String path) throws IOException {
        final StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.walk(Path.of("../..", path))) {
            for (final Path file : files.filter(Files::isRegularFile).toList()) {
                text.append(Files.readString(file).replaceAll("(?m)^ +", ""));
            }
        }
        return text.toString();
    }

    private static List<String> all(String regex, String text) {
        final List<String> found = Pattern.compile(regex).matcher(text).results().map(one -> one.group(1)).toList();
        assertFalse(found.isEmpty(), regex);
        return found;
    }

    @Test
    void eachJavaSnippetIsAnExcerpt() throws IOException {
        final String sources = read(EXAMPLE + "main") + read(EXAMPLE + "test/java") + read("engine/node/src/test/java")
            + read("engine/typed/src/test/java/io/balsa/typed/ServiceTest.java")
            + read("engine/typed/src/test/java/io/balsa/typed/ThrowingCommandTest.java")
            + read("engine/typed/src/test/java/io/balsa/typed/PassOverTest.java")
            + read("engine/example/spring/src/main/java/ledger/Member.java")
            + read("log-mmap/src/test/java/io/balsa/mmap/StockTailerTest.java");
        final String embedIt = all("(?s)\n## Embed it\n(.*?)\n## ", read("README.md")).getFirst();
        final String pages = embedIt + read("docs/embedding.md") + read("docs/api.md") + read("docs/testing.md")
            + read("docs/state-machines.md") + read("docs/recovery.md") + read("docs/byte-api.md")
            + read("docs/clocks.md") + read("docs/deployment.md");
        all("(?s)```java\n(.*?)\n```", pages).forEach(snippet -> assertTrue(sources.contains(snippet), snippet));
    }

    /** The order book shows how little code a whole service needs: machine, server and client. */
    @Test
    void theExampleStaysShort() throws IOException {
        final long lines = read(EXAMPLE + "main/java/exchange").lines().count();
        assertTrue(lines <= 270, lines + " lines");
    }

    @Test
    void theBomNamesTheLibrariesAndVersionsOfTheBuild() throws IOException {
        final String root = read("pom.xml");
        final String bom = read("engine/bom/pom.xml");
        for (final String regex : List.of("(?m)^<version>(.*)</version>\n<packaging>", "<aeron.version>(.*?)<",
            "<agrona.version>(.*?)<", "<chronicle-queue.version>(.*?)<", "<balsa.repository>(.*?)<")) {
            assertEquals(all(regex, root), all(regex, bom));
        }
        all("<dependency><groupId>io.balsa</groupId>(<artifactId>.*?<)", root)
            .forEach(name -> assertEquals(!name.contains(">harness<"), bom.contains(name), name)); // it is unpublished
        assertEquals(List.of("aeron-client", "aeron-driver"), all("io.aeron</groupId><artifactId>(.*?)<", bom));
    }
}
