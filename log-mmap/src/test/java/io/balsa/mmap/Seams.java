package io.balsa.mmap;

import java.nio.file.Path;
import java.util.List;

import io.balsa.mmap.internal.disk.Disk;

/** Gives the tests of the internal packages the entry points that the API keeps to its own package. */
public final class Seams {
    private Seams() {
    }

    /** Opens a directory on a disk of the test's own. */
    public static MmapStorage open(Path dir, MmapConfig config, Disk disk) {
        return MmapStorage.open(dir, config, disk);
    }

    /** Returns the problems of the log alone, whatever the snapshots cover. */
    public static List<String> verifyLog(Path dir) {
        return LogVerify.verifyLog(dir);
    }
}
