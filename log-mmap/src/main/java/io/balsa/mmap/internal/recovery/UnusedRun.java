package io.balsa.mmap.internal.recovery;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.shared.Presence;

/**
 * Marks a {@linkplain SegmentFiles run} whose start failed before its log could take an entry. Such a run lacks a clean
 * stop, but has lost nothing from its memory, so a voter of {@code MEMORY_QUORUM} keeps its vote.
 *
 * <p>The mark is an empty folder, which an interrupted thread can make, and without a descriptor. It needs no force,
 * since a run without it counts as crashed. Its suffix makes every version delete it at the next start.
 */
public final class UnusedRun {
    private static final String NAME = "unused" + SegmentFiles.PREPARED_SUFFIX;

    private UnusedRun() {
    }

    /** Marks the run that {@code failure} has ended, or adds to {@code failure} why that cannot be done. */
    public static void mark(Path runDirectory, Disk disk, Throwable failure) {
        try {
            disk.createDirectory(runDirectory.resolve(NAME));
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    /** Returns whether the newest run in the node's directory is marked. */
    public static boolean isNewest(Path dir, Disk disk) throws IOException {
        final List<Path> runs = SegmentFiles.runs(dir, disk);
        return !runs.isEmpty() && Presence.exists(runs.getLast().resolve(NAME));
    }
}
