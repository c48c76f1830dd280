package io.balsa.mmap.shared.tools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.internal.directory.DirectoryLock;
import io.balsa.mmap.internal.directory.FoundingFile;
import io.balsa.mmap.internal.directory.StoreMarker;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.recovery.DamagedFiles;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.snapshot.SnapshotDirectory;
import io.balsa.mmap.shared.DataFolder;
import io.balsa.mmap.shared.OwnerOnly;
import io.balsa.mmap.shared.Presence;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.NullMarked;

/**
 * Copies the directory of a stopped node, so that its log can be opened while the original stays as it is. A node must
 * never take part in its group on such a copy: it could vote twice.
 */
@NullMarked
public final class DirectoryCopy {
    private DirectoryCopy() {
    }

    /**
     * Copies vote, log and snapshots, without forcing them. It locks {@code dir} meanwhile, unless the lock file is
     * missing or read-only; a running node then goes unnoticed.
     *
     * @param target an empty directory
     * @throws RaftException when {@code dir} is no node's, lacks a volume, or is locked by its node
     */
    public static void make(Path dir, Path target) throws IOException {
        if (!Presence.exists(VoteFile.path(dir))) {
            throw new RaftException("directory " + dir + " holds no server; give the directory of a node");
        }
        if (!Files.isWritable(dir.resolve("lock"))) { // a volume that is mounted read-only, or a copy without the file
            copyParts(dir, target);
            return;
        }
        final DirectoryLock held = DirectoryLock.acquire(dir, RealDisk.REAL);
        try {
            copyParts(dir, target);
        } finally {
            held.close();
        }
    }

    /**
     * Leaves out what a rebuild has set aside, and all markers but that of a second founding. A sound note of the
     * founding is copied, so that the copy's log is never replayed without the group's first state.
     */
    private static void copyParts(Path dir, Path target) throws IOException {
        DataFolder.requireVolumes(dir);
        DamagedFiles.requireNoneHalfMoved(dir);
        OwnerOnly.createDirectory(SnapshotDirectory.of(target));
        for (final Path run : SegmentFiles.runs(dir, RealDisk.REAL)) {
            OwnerOnly.createDirectories(target.resolve(dir.relativize(run)));
        }
        final List<Path> files = new ArrayList<>(List.of(VoteFile.path(dir)));
        files.addAll(SegmentFiles.list(dir).values());
        files.addAll(SnapshotDirectory.list(SnapshotDirectory.of(dir)));
        if (Presence.exists(StoreMarker.SECOND_FOUNDING.path(dir))) {
            files.add(StoreMarker.SECOND_FOUNDING.path(dir));
        }
        if (Presence.exists(FoundingFile.path(dir)) && MmapStorage.identityOf(dir)
            .flatMap(owner -> FoundingFile.readIfSound(dir, owner.storeId(), RealDisk.REAL)).isPresent()) {
            files.add(FoundingFile.path(dir));
        }
        for (final Path file : files) {
            Files.copy(file, target.resolve(dir.relativize(file)));
        }
    }
}
