package io.balsa.mmap.internal.disk;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads a thread's status as Linux writes it. */
class CallFilterTest {
    @Test
    void aFilterIsAssumedUnlessTheStatusDeniesIt(@TempDir Path dir) throws IOException {
        final Path status = dir.resolve("status");
        assertFalse(CallFilter.isAbsent(status));
        assertFalse(CallFilter.isAbsent(Files.writeString(status, "Name:\tjava\nSeccomp:\t2\nSeccomp_filters:\t1\n")));
        assertTrue(CallFilter.isAbsent(Files.writeString(status, "Name:\tjava\nSeccomp:\t0\nSeccomp_filters:\t0\n")));
    }
}
