package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.raft.testkit.fuzz.Fuzzer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Shows that Jazzer gets feedback from a target, and that its finding arrives as a line for the corpus. */
@Tag("fuzz")
@EnabledIfSystemProperty(named = "fuzz.seconds", matches = "[1-9]\\d*", disabledReason = "Jazzer runs with -Pfuzz")
class JazzerTest {
    @Test
    void findsEightBytesThatChanceCannotGuess() throws IOException {
        forgetFormerInputs();
        final Fuzzer fuzzer = Fuzzer.of("guarded", input -> {
            if (input.length >= Long.BYTES && ByteBuffer.wrap(input).getLong() == 0x5EED_1234_ABCD_9876L) {
                throw new IllegalStateException("planted");
            }
            return true;
        });
        assertThrows(AssertionError.class, () -> fuzzer.run(List.of(new byte[Long.BYTES]), 0));
        final String findings = Files.readString(Path.of("target", "fuzz", "guarded.txt"));
        assertTrue(findings.matches("IllegalStateException-\\S+ Xu0SNKvNmH\\S+\\R"), findings);
    }

    /** A former run has kept the eight bytes. Jazzer's own JVM runs the test too, and needs the inputs of this run. */
    private static void forgetFormerInputs() throws IOException {
        final Path inputs = Path.of("target", "fuzz", "guarded", "inputs");
        if (System.getProperty("fuzz.jazzer.name") == null && Files.isDirectory(inputs)) {
            try (Stream<Path> files = Files.list(inputs)) {
                for (final Path file : files.toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
