package io.balsa.mmap.internal.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.snapshot.SnapshotDirectory;
import io.balsa.mmap.shared.DataFolder;
import io.balsa.mmap.shared.Presence;
import io.balsa.mmap.shared.Strangers;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.RaftException;

/** Tells a node's directory from any other folder, which must never be taken for a damaged node and rebuilt. */
public final class NodeFolder {
    /** What a directory may hold that was never formatted, or whose formatting was cut short. */
    private static final Set<String> UNFINISHED = Set.of("lock", "log", "vote.new");

    private NodeFolder() {
    }

    /** Returns whether a folder is missing, or holds nothing that formatting it could destroy. */
    public static boolean isEmpty(Path dir) {
        if (!Presence.exists(dir)) {
            return true;
        }
        try {
            for (final Path file : RealDisk.REAL.list(dir, "*")) {
                if (!UNFINISHED.contains(file.getFileName().toString()) && !isNothing(file)) {
                    return false;
                }
            }
            return SegmentFiles.list(dir).isEmpty();
        } catch (IOException e) {
            throw new RaftException("directory " + dir + " cannot be read: "
                + FileFailures.explain(e, "check its path and rights"), e);
        }
    }

    /**
     * Returns whether {@code file} is one of the {@link Strangers}, or a directory that holds only such files, as the
     * root of a volume may.
     */
    private static boolean isNothing(Path file) throws IOException {
        return Strangers.isStranger(file)
            || Presence.isDirectory(file) && RealDisk.REAL.list(file, "*").stream().allMatch(Strangers::isStranger);
    }

    /** Refuses a folder without a vote, a log and a snapshot, and names a node's directory nearby. */
    public static void require(Path dir) {
        DataFolder.requireVolumes(dir);
        try {
            if (!isEmpty(dir) && (Presence.exists(VoteFile.path(dir)) || !SegmentFiles.list(dir).isEmpty()
                || hasSnapshots(dir))) {
                return;
            }
            throw new RaftException("directory " + dir + " holds no server; give the directory of a node"
                + nearby(dir).map(node -> ", such as " + node).orElse(""));
        } catch (IOException e) {
            throw new RaftException("directory " + dir + " cannot be read: "
                + FileFailures.explain(e, "check its path and rights"), e);
        }
    }

    private static boolean hasSnapshots(Path dir) throws IOException {
        final Path snapshots = SnapshotDirectory.of(dir);
        return Presence.isDirectory(snapshots) && !SnapshotDirectory.list(snapshots).isEmpty();
    }

    private static Optional<Path> nearby(Path dir) throws IOException {
        if (!Presence.isDirectory(dir)) {
            return Optional.empty();
        }
        final Stream<Path> above = Stream.iterate(dir.toRealPath().getParent(), up -> up != null, Path::getParent);
        return Stream.concat(above.limit(2), RealDisk.REAL.list(dir, "*").stream().sorted())
            .filter(folder -> Files.isRegularFile(VoteFile.path(folder))).findFirst();
    }
}
