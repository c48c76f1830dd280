package io.balsa.raft.internal;

import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;

import io.balsa.raft.spi.StorageException;

/**
 * Checks that a member's volume has space for the next start, which allocates up to two segments. Segments are
 * preallocated, so the longest file of the log shows their size.
 */
final class StartSpace {
    private static final long MARGIN_BYTES = 128 << 20;

    private StartSpace() {
    }

    /** Throws {@link StorageException} unless so many {@code members} like that in {@code directory} could start. */
    static void require(Path directory, int members) {
        final File log = directory.resolve("log").toFile(); // It may have a volume of its own.
        final File[] files = log.listFiles();
        final long segmentBytes = files == null ? 0 : Arrays.stream(files).mapToLong(File::length).max().orElse(0);
        requireFree(files == null ? directory.toFile() : log, MARGIN_BYTES + 2 * segmentBytes * members);
        final File snapshots = directory.resolve("snapshots").toFile();
        if (snapshots.isDirectory()) {
            requireFree(snapshots, MARGIN_BYTES);
        }
    }

    private static void requireFree(File folder, long bytes) {
        if (folder.getUsableSpace() < bytes) {
            throw new StorageException((bytes >> 20) + " MiB must stay free in " + folder + " for the next start");
        }
    }
}
