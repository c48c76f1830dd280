package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

import io.balsa.mmap.Promised;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.segment.SegmentSpace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The zeros over a reused file's old bytes go to that file alone. */
class StaleBytesTest {
    private static final int PAGE = SegmentSpace.PAGE;
    private static final int HEAD = StaleBytes.BLANK_HEAD;

    @TempDir
    private Path temp;

    @Test
    void zerosGoOnlyIntoTheSegmentInUse() throws IOException {
        final byte[] old = new byte[HEAD + 4 * PAGE];
        Arrays.fill(old, Promised.FILLER);
        final byte[] blanked = old.clone();
        Arrays.fill(blanked, HEAD, HEAD + 2 * PAGE, (byte) 0);
        try (StaleBytes stale = new StaleBytes(RealDisk.REAL)) {
            for (int round = 0; round < 2; round++) {
                final Path reused = Files.write(temp.resolve("reused-" + round), old);
                stale.begin(reused, true);
                stale.blankUpTo(HEAD + PAGE);
                stale.begin(temp.resolve("new-" + round), false);
                stale.blankUpTo(HEAD + 3 * PAGE);
                assertArrayEquals(blanked, Files.readAllBytes(reused));
            }
        }
    }
}
