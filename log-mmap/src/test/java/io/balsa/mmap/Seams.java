package io.balsa.mmap;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

import io.balsa.harness.Poll;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.log.LogPools;
import io.balsa.mmap.internal.log.LogTiming;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.ThreadOptions;

/** Gives the tests of the internal packages the entry points that the API keeps to its own package. */
public final class Seams {
    /** Each task gets a new thread, which finds whatever is bound to the thread before. */
    private static final LogPools POOLS =
        new LogPools(task -> Thread.ofPlatform().daemon().name("pooled-log").start(task),
            task -> Thread.ofPlatform().daemon().name("pooled-log-preparer").start(task));

    private Seams() {
    }

    /** Opens a directory on a disk of the test's own. */
    public static MmapStorage open(Path dir, MmapConfig config, Disk disk) {
        return MmapStorage.open(dir, config, disk);
    }

    public static MmapStorage open(Path dir, MmapConfig config, Disk disk, boolean isPooled) {
        return isPooled ? openPooled(dir, config, disk) : open(dir, config, disk);
    }

    /** Opens a directory with a log that has no threads of its own. */
    public static MmapStorage openPooled(Path dir, MmapConfig config, Disk disk) {
        return MmapStorage.open(dir, config, "pooled", POOLS, disk);
    }

    /** Opens a log on the test's clock. Its log thread has no timer, so it sleeps until it is woken. */
    public static MmapStorage openOnClock(Path dir, MmapConfig config, Disk disk, boolean isPooled,
                                          LongSupplier clock) {
        return MmapStorage.open(dir, config, Storage.DEFAULT_GROUP_NAME, ThreadOptions.defaults(),
            isPooled ? Optional.of(POOLS) : Optional.empty(), disk, new LogTiming(clock, Poll.NEVER.toNanos()));
    }

    /** Opens a log whose clock stands still: only what the test does leads to a force. */
    public static MmapStorage openOnStoppedClock(Path dir, MmapConfig config, Disk disk, boolean isPooled) {
        return openOnClock(dir, config, disk, isPooled, () -> 0);
    }

    /** Returns the problems of the log alone, whatever the snapshots cover. */
    public static List<String> verifyLog(Path dir) {
        return LogVerify.verifyLog(dir);
    }
}
