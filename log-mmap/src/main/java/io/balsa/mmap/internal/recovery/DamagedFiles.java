package io.balsa.mmap.internal.recovery;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.snapshot.SnapshotDirectory;
import io.balsa.mmap.shared.DataFolder;
import io.balsa.mmap.shared.Presence;
import io.balsa.mmap.shared.Strangers;
import io.balsa.raft.shared.Trees;
import io.balsa.raft.spi.LogCorruptException;

/**
 * Sets aside the files that a rebuild gives up, each on its own volume, in place of those of the rebuild before.
 *
 * <p>A plain folder moves to {@code damaged/} in one step. A link or a mount point stays, and the node's files in it
 * move one by one to a folder within it. That folder has the suffix {@code .new} from before the first move until all
 * are durable. The directory counts as damaged meanwhile, so a part of a log never passes for the whole.
 */
public final class DamagedFiles {
    static final String FOLDER = "damaged";

    private final Path dir;
    private final Disk disk;

    DamagedFiles(Path dir, Disk disk) {
        this.dir = dir;
        this.disk = disk;
    }

    /** Throws {@link LogCorruptException} if a rebuild has begun to move files and has not finished. */
    public static void requireNoneHalfMoved(Path dir) {
        if (areHalfMoved(dir)) {
            throw new LogCorruptException("directory " + dir + " was being emptied for a rebuild, which was cut short; "
                + "start this node with BalsaNode.rebuild(true) again");
        }
    }

    static boolean areHalfMoved(Path dir) {
        return Stream.of(DataFolder.values()).anyMatch(folder -> isBegun(folder, dir));
    }

    private static boolean isBegun(DataFolder folder, Path dir) {
        return Presence.isDirectory(unfinished(folder, dir), NOFOLLOW_LINKS);
    }

    private static Path unfinished(DataFolder folder, Path dir) {
        final Path damaged = folder.damaged(dir);
        return damaged.resolveSibling(damaged.getFileName() + ".new");
    }

    /** Sets log and snapshots aside durably, or finishes doing so. */
    void moveLogAndSnapshots() throws IOException {
        final List<DataFolder> begun = new ArrayList<>();
        final List<Path> plain = new ArrayList<>();
        for (final DataFolder folder : DataFolder.values()) {
            if (!folder.isApart(dir)) {
                plain.add(folder.of(dir));
            } else if (isBegun(folder, dir) || !filesIn(folder).isEmpty()) {
                begin(folder);
                begun.add(folder);
            }
        }
        for (final Path folder : plain) {
            if (Presence.isDirectory(folder) && !disk.list(folder, "*").stream().allMatch(Strangers::isStranger)) {
                move(folder);
            }
        }
        disk.forceDirectory(dir);
        for (final DataFolder folder : begun) {
            finish(folder);
        }
    }

    private void begin(DataFolder folder) throws IOException {
        Trees.delete(folder.damaged(dir)); // first, since the volume may be full
        if (!isBegun(folder, dir)) {
            disk.delete(unfinished(folder, dir)); // a link of that name would lead the files away
            disk.createDirectory(unfinished(folder, dir));
        }
        disk.forceDirectory(folder.of(dir));
    }

    private void finish(DataFolder folder) throws IOException {
        final Path unfinished = unfinished(folder, dir);
        for (final Path file : filesIn(folder)) {
            final Path target = unfinished.resolve(file.getFileName());
            Trees.delete(target); // a rename leaves both names where they are of one file
            disk.rename(file, target);
        }
        disk.forceDirectory(unfinished);
        disk.forceDirectory(folder.of(dir));
        disk.rename(unfinished, folder.damaged(dir));
        disk.forceDirectory(folder.of(dir));
    }

    /** Lists only what the node has made, since a volume may hold the files of others too. */
    private List<Path> filesIn(DataFolder folder) throws IOException {
        return switch (folder) {
            case LOG -> SegmentFiles.runs(dir, disk);
            case SNAPSHOTS -> SnapshotDirectory.allFiles(folder.of(dir));
        };
    }

    /** Moves a file or a plain folder to {@code damaged/}. The caller forces the node's directory. */
    void move(Path file) throws IOException {
        final Path damaged = dir.resolve(FOLDER);
        if (Presence.isSymbolicLink(damaged)) {
            disk.delete(damaged); // what is replaced below must be this directory's own
        }
        disk.createDirectories(damaged);
        Trees.deleteIn(damaged, file.getFileName().toString());
        disk.rename(file, damaged.resolve(file.getFileName()));
        disk.forceDirectory(damaged);
    }

    /** Returns the links that an older version has moved to {@code damaged/}, and no start has replaced. */
    List<Path> movedLinks() {
        final Path damaged = dir.resolve(FOLDER);
        return Presence.isSymbolicLink(damaged) ? List.of()
            : Stream.of(DataFolder.values()).filter(folder -> Files.notExists(folder.of(dir), NOFOLLOW_LINKS))
                .map(folder -> folder.of(damaged)).filter(Presence::isSymbolicLink).toList();
    }
}
