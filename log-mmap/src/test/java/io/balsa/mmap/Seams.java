package io.balsa.mmap;

import java.nio.file.Path;
import java.util.List;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.log.LogPools;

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

    /** Returns the problems of the log alone, whatever the snapshots cover. */
    public static List<String> verifyLog(Path dir) {
        return LogVerify.verifyLog(dir);
    }
}
