package io.balsa.mmap;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.balsa.mmap.internal.directory.DirectoryLock;
import io.balsa.mmap.internal.directory.StoreMark;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.snapshot.SnapshotDirectory;
import io.balsa.mmap.shared.OwnerOnly;
import io.balsa.mmap.shared.Strangers;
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
     * Copies vote, log and snapshots, without forcing them.
     *
     * @param target an empty directory
     * @throws RaftException when {@code dir} is no node's, or its node runs
     */
    public static void make(Path dir, Path target) throws IOException {
        if (!MmapStorage.isFormatted(dir)) {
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

    private static void copyParts(Path dir, Path target) throws IOException {
        for (final Path part : List.of(VoteFile.path(dir), SegmentFiles.logDirectory(dir), SnapshotDirectory.of(dir),
            StoreMark.SECOND_FOUNDING.path(dir))) {
            if (Files.exists(part)) {
                copy(part, target.resolve(dir.relativize(part)));
            }
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        if (!Files.isDirectory(from)) {
            Files.copy(from, to);
            return;
        }
        OwnerOnly.createDirectory(to);
        for (final Path file : RealDisk.REAL.list(from, "*")) {
            if (!Strangers.isStranger(file)) {
                copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
