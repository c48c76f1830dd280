package io.balsa.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;

/** Runs a command line of {@code balsa} in this process. */
final class InProcess {
    private InProcess() {
    }

    /**
     * Requires the status, and a part of stdout or stderr, and returns both. A blank at the line's end gives an empty
     * last word.
     */
    static String assertEnds(int status, String printed, String line) {
        final String[] words = line.split(" ", -1);
        final PrintStream out = System.out;
        final PrintStream err = System.err;
        final ByteArrayOutputStream text = new ByteArrayOutputStream();
        try (PrintStream both = new PrintStream(text, true, UTF_8)) {
            System.setOut(both);
            System.setErr(both);
            assertEquals(status, Main.commandLine(words).execute(words), () -> text.toString(UTF_8));
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
        assertTrue(text.toString(UTF_8).contains(printed), () -> text.toString(UTF_8));
        return text.toString(UTF_8);
    }
}
