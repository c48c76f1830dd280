package io.balsa.typed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

/**
 * Holds the layers of this module: the codec, the tree, the former codec, and the API on top. Of the API, the lower
 * layers know only the types that a state's declaration can name.
 */
class ArchitectureTest {
    private static final Path INTERNAL = Path.of("target/classes/io/balsa/typed/internal");
    /** Matches a class's name in a class file, and takes its internal package, or its name in the API. */
    private static final Pattern REFERENCE = Pattern.compile("io/balsa/typed/(?:internal/)?(\\w+)");

    @Test
    void theCodecIsTheLowestLayer() throws IOException {
        assertEquals(Set.of("codec", "FrozenMap", "StateMap", "Since"), referencesOf("codec"));
    }

    @Test
    void theTreeBuildsOnTheCodec() throws IOException {
        assertEquals(Set.of("tree", "codec", "FrozenMap"), referencesOf("tree"));
    }

    @Test
    void theFormerCodecBuildsOnBoth() throws IOException {
        assertEquals(Set.of("former", "tree", "codec", "FrozenMap"), referencesOf("former"));
    }

    private static Set<String> referencesOf(String layer) throws IOException {
        final Set<String> found = new TreeSet<>();
        try (Stream<Path> files = Files.list(INTERNAL.resolve(layer))) {
            for (final Path file : files.toList()) {
                REFERENCE.matcher(Files.readString(file, ISO_8859_1)).results()
                    .forEach(reference -> found.add(reference.group(1)));
            }
        }
        return found;
    }
}
