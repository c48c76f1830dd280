package io.balsa.mmap.internal.snapshot;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import io.balsa.mmap.internal.disk.ChronicleLibrary;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.FileSpace;
import io.balsa.mmap.snapshot.Pace;

/**
 * Deletes a large file, and frees its blocks in steps. A file system that is mounted with {@code discard} reports freed
 * blocks to the disk, and the log's forces wait behind that report: for a whole snapshot, tenths of a second.
 *
 * <p>A shortened snapshot would count as damaged. So the steps begin only once the name is durably gone, and only if
 * nobody else, such as a backup, still reads the file.
 *
 * <p>With a journal, ext4 discards at its next commit, which may join the steps again. Forcing each step has its own
 * cost: every commit would discard the free blocks next to the step once more.
 *
 * <p>The steps are taken on Linux with ext4 or XFS. A file that a backup links to stays whole. A failed save or an
 * abandoned transfer is freed at once, since the disk may be full.
 */
final class PacedDeletion {
    static final int STEP_BYTES = 4 << 20;
    private static final long MAX_REST_NANOS = 20_000_000;

    private final Disk disk;
    private final Pace pace;
    private final BooleanSupplier stopped;

    /** Creates the deletion. Once {@code stopped} holds, the rest of a file is freed at once. */
    PacedDeletion(Disk disk, Pace pace, BooleanSupplier stopped) {
        this.disk = disk;
        this.pace = pace;
        this.stopped = stopped;
    }

    /** Deletes {@code file} if it exists, and returns after the last step. */
    void delete(Path file) throws IOException {
        try (FileChannel channel = openForSteps(file)) {
            disk.delete(file);
            if (channel != null) {
                disk.forceDirectory(file.getParent());
                if (ChronicleLibrary.isLastReference(channel)) {
                    shorten(channel);
                }
            }
        }
    }

    /** Returns null for a short file, and where readers may go unnoticed, as on a network's file system. */
    private FileChannel openForSteps(Path file) {
        try {
            return Files.size(file) > 2 * STEP_BYTES && FileSpace.canAllocate()
                && FileSpace.isReservedOn(disk.fileSystem(file.getParent()))
                    ? disk.open(file, StandardOpenOption.WRITE) : null;
        } catch (IOException e) {
            return null; // a deletion at once needs no descriptor
        }
    }

    private void shorten(FileChannel channel) throws IOException {
        for (long steps = (channel.size() - 1) / STEP_BYTES; steps > 0 && !stopped.getAsBoolean(); steps--) {
            final long startNanos = System.nanoTime();
            disk.truncate(channel, steps * STEP_BYTES);
            LockSupport.parkNanos(this, Math.min(pace.restNanos(0, System.nanoTime() - startNanos), MAX_REST_NANOS));
        }
    }
}
