package io.balsa.mmap.internal.directory;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.snapshot.SnapshotDirectory;
import io.balsa.mmap.shared.DataFolder;
import io.balsa.mmap.shared.Presence;

/**
 * Removes a member's files durably, and can be repeated after a crash. The directory, its log and its snapshots may
 * each be a link or a volume: those are emptied and stay, as do files that are not Balsa's. No other link is followed.
 */
public final class Removal {
    private static final String OWN_FILES = "{vote,vote.new,members,members.new,damaged,.committed*,.founder*,"
        + ".founding*,.second-founding,.named,.past,.state-on-disk,.generation*}";
    private static final String LOG_FILES = "{run-*,damaged-log,damaged-log.new}";
    private static final String SNAPSHOT_FILES =
        "{*.snapshot,*.snapshot.damaged,*.saving,*.receiving,damaged-snapshots,damaged-snapshots.new}";

    private Removal() {
    }

    /** Refuses a dangling link and a bare mount point, since the files behind them would return with their volume. */
    public static void requireVolumes(Path dir) throws IOException {
        for (final Path folder : foldersOf(dir)) {
            if (Presence.isSymbolicLink(folder) && !Presence.exists(folder)) {
                throw new FileSystemException(folder.toString(), null, "the link leads nowhere");
            }
        }
        DataFolder.requireVolumes(dir);
    }

    /** Removes the files. The caller holds the directory's lock. */
    public static void removeFiles(Path dir, Disk disk) throws IOException {
        // The vote goes first, so that a program which knows no tombstones starts no voter on half a log.
        removeFrom(dir, OWN_FILES, disk);
        removeFrom(SegmentFiles.logDirectory(dir), LOG_FILES, disk);
        removeFrom(SnapshotDirectory.of(dir), SNAPSHOT_FILES, disk);
        disk.delete(DirectoryLock.path(dir));
    }

    /** Removes the folders that {@link #removeFiles} has emptied. */
    public static void removeFolders(Path dir, Disk disk) throws IOException {
        for (final Path folder : foldersOf(dir)) {
            try {
                if (Presence.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
                    disk.delete(folder);
                }
            } catch (FileSystemException stays) {
                // It is a mount point, or holds something that stays.
            }
        }
        disk.forceDirectory(Presence.exists(dir) ? dir : dir.toAbsolutePath().getParent());
    }

    private static List<Path> foldersOf(Path dir) {
        return List.of(SegmentFiles.logDirectory(dir), SnapshotDirectory.of(dir), dir);
    }

    private static void removeFrom(Path folder, String glob, Disk disk) throws IOException {
        if (Presence.isDirectory(folder)) {
            for (final Path entry : disk.list(folder, glob)) {
                disk.deleteTree(entry);
            }
            disk.forceDirectory(folder);
        }
    }
}
