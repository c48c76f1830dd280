package io.balsa.kv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

import io.balsa.node.shared.ExitStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** An answer that nobody gets is a failure, whatever the command found. */
@ResourceLock(Resources.SYSTEM_OUT)
@ResourceLock(Resources.SYSTEM_ERR)
final class StdoutTest {
    @Test
    void aFullDiskIsSaidAndEndsWithAnErrorStatus() throws IOException {
        final PrintStream realOut = System.out;
        final PrintStream realErr = System.err;
        final ByteArrayOutputStream err = new ByteArrayOutputStream();
        try (OutputStream full = new FileOutputStream("/dev/full")) {
            final Stdout stdout = new Stdout(full);
            System.setOut(new PrintStream(stdout, false, StandardCharsets.UTF_8));
            System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
            assertEquals(ExitStatus.OK, stdout.finish(ExitStatus.OK), "nothing was to be written");
            Results.line("value");
            assertFalse(Results.areWanted());
            assertEquals(ExitStatus.FAILED, stdout.finish(ExitStatus.OK));
            assertEquals(ExitStatus.UNAVAILABLE, stdout.finish(ExitStatus.UNAVAILABLE), "that was said already");
        } finally {
            System.setOut(realOut);
            System.setErr(realErr);
        }
        assertEquals("balsa: the answer could not be written to standard output: No space left on device\n",
            err.toString(StandardCharsets.UTF_8));
    }
}
