package io.balsa.mmap.internal.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

import io.balsa.mmap.Directories;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.raft.spi.RaftLog;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a start takes with a long log, beside a start with none. */
@Tag("slow")
class RecoveryTimeTest {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final int ENTRIES = 1_000_000;
    private static final int LENGTH = 64;
    private static final long MORE_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

    @TempDir
    private Path temp;

    @Test
    void aMillionEntriesAreReadInASecond() throws IOException {
        final Path empty = Directories.formatted(temp.resolve("empty"));
        final Path full = Directories.formatted(temp.resolve("full"));
        fill(full);
        open(empty, 0); // the first open of a process loads classes
        long less = Long.MAX_VALUE;
        long more = Long.MAX_VALUE;
        // the machine has other things to do: processor time of the quickest says what the work takes
        for (int i = 0; i < 3; i++) {
            less = Math.min(less, open(empty, 0));
            more = Math.min(more, open(full, ENTRIES));
        }
        System.out.printf(Locale.ROOT, "%,d entries of %d bytes: %d ms of processor time, an empty directory %d ms%n",
            ENTRIES, LENGTH, millis(more), millis(less));
        final long took = more - less;
        assertTrue(took <= MORE_NANOS, () -> millis(took) + " ms more than an empty directory");
    }

    private static void fill(Path dir) {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[LENGTH]);
        try (MmapStorage storage = MmapStorage.open(dir, MmapConfig.defaults())) {
            final RaftLog log = storage.log();
            for (int i = 0; i < ENTRIES; i++) {
                while (log.roomFor(LENGTH) != RaftLog.Room.YES) {
                    log.pollPersisted((index, term) -> {});
                    Directories.pause();
                }
                log.append(1 + i / 100_000, RaftLog.COMMAND, command, 0, LENGTH);
            }
        }
    }

    private static long open(Path dir, long lastIndex) {
        final long before = THREADS.getCurrentThreadCpuTime();
        try (MmapStorage storage = MmapStorage.open(dir, MmapConfig.defaults())) {
            final long took = THREADS.getCurrentThreadCpuTime() - before;
            assertEquals(lastIndex, storage.log().lastIndex());
            return took;
        }
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
