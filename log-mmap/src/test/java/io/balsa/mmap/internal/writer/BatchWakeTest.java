package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;

import io.balsa.mmap.Directories;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.Seams;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.tail.Progress;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.ThreadOptions;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The end of a batch wakes the log thread. */
class BatchWakeTest {
    private static final int BATCHES = 480;

    @TempDir(factory = MemoryDir.class)
    private Path temp;

    @Test
    void anAppendWithinABatchWakesNobody() {
        // A log thread with a strategy leaves the mark alone, so only a wake-up clears it.
        final ThreadOptions polling = ThreadOptions.defaults().withIdleStrategy(SleepingIdleStrategy::new);
        try (MmapStorage storage =
            MmapStorage.open(Directories.formatted(temp.resolve("node")), Directories.SMALL, "batch", polling)) {
            final RaftLog log = storage.log();
            final Progress progress = Directories.partOf(log, Progress.class);
            for (int batch = 0; batch < 3; batch++) {
                progress.markParked();
                log.beginBatch();
                Directories.append(log, 1, 8);
                assertTrue(progress.parked());
                log.endBatch();
                assertFalse(progress.parked());
                progress.markParked();
                Directories.append(log, 1, 8);
                assertFalse(progress.parked(), "an entry behind the batch wakes it at once");
            }
        }
    }

    @Test
    @Tag("system")
    void noBatchWaitsForTheLogThreadsTimer() {
        final Path dir = Directories.formatted(temp.resolve("node"));
        try (MmapStorage storage = Seams.openOnStoppedClock(dir, Directories.SMALL, RealDisk.REAL, false)) {
            final RaftLog log = storage.log();
            for (int i = 0; i < BATCHES; i++) {
                log.beginBatch();
                Directories.append(log, 1, 8);
                Directories.append(log, 1, 8);
                log.endBatch();
                Directories.awaitPersisted(log, log.lastIndex());
            }
            assertEquals(2 * BATCHES, log.forcedIndex());
            assertEquals(BATCHES, log.forces().count());
        }
    }
}
