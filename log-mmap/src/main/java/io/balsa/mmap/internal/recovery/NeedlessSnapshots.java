package io.balsa.mmap.internal.recovery;

import java.io.IOException;
import java.nio.file.Path;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.snapshot.SnapshotDirectory;
import io.balsa.mmap.internal.snapshot.SnapshotReader;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.LogCorruptException;

/** Sets aside the snapshots that a sound directory can do without and that its start would fail to read. */
final class NeedlessSnapshots {
    private static final System.Logger LOGGER = GuardedLogger.of(NeedlessSnapshots.class);

    private NeedlessSnapshots() {
    }

    /**
     * Keeps the newest snapshot if it lies beyond {@code markIndex}, since the start needs it. That is the last index
     * that the state on disk covers, or 0 without such a state.
     */
    static void setAsideUnreadable(Path dir, long markIndex, Disk disk) throws IOException {
        boolean isNewest = true;
        for (final Path file : SnapshotDirectory.list(SnapshotDirectory.of(dir)).reversed()) {
            if ((isNewest && SnapshotDirectory.indexOf(file) > markIndex) || stays(file, isNewest, disk)) {
                isNewest = false;
            }
        }
    }

    /** Returns whether the snapshot is sound as far as a start reads it. An unreadable one is set aside. */
    private static boolean stays(Path file, boolean toItsEnd, Disk disk) throws IOException {
        try (SnapshotReader reader = SnapshotReader.open(file, disk)) {
            if (toItsEnd) {
                reader.verify();
            }
            return true;
        } catch (LogCorruptException damaged) {
            return false; // the start sets it aside
        } catch (IOException unreadable) {
            FileFailures.rethrowUnlessDamage(unreadable);
            final Path aside = SnapshotDirectory.damaged(file);
            disk.rename(file, aside);
            LOGGER.log(System.Logger.Level.WARNING, "snapshot " + file + " is not needed, and cannot be read: "
                + unreadable + " (kept as " + aside.getFileName() + ")");
            return false;
        }
    }
}
