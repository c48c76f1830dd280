package io.balsa.mmap;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

import io.balsa.mmap.internal.directory.NodeFolder;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.snapshot.SnapshotDirectory;
import io.balsa.mmap.internal.snapshot.SnapshotFormat.Summary;
import io.balsa.mmap.internal.snapshot.SnapshotReader;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.NullMarked;

/**
 * Lists the snapshots in a node's directory, by their headers and footers. Takes no lock and changes nothing, so
 * it may be used beside a running node.
 */
@NullMarked
public final class SnapshotList {
    /** A file in the directory of snapshots. */
    public sealed interface Item {
        Path file();

        /** Returns the file's length in bytes. */
        long bytes();
    }

    /**
     * A snapshot that was finished. Its chunks may be damaged all the same: {@link SnapshotVerify} reads them.
     *
     * @param index   the last entry whose effect it holds
     * @param term    that entry's term
     * @param members ids of all that belonged to the group
     * @param chunks  the number of checksummed parts
     * @param membership what the group's log said of them; empty where it said nothing
     */
    public record Whole(Path file, long bytes, long index, long term, SortedSet<Integer> members, long chunks,
                        Optional<Membership.Entry> membership)
        implements Item {
    }

    /**
     * A finished snapshot that is now damaged, or that a start has set aside as damaged.
     *
     * @param problem what is wrong with it, in one line
     */
    public record Damaged(Path file, long bytes, String problem) implements Item {
    }

    /** A snapshot that is being saved or received, or was when its node crashed. The next start deletes it. */
    public record Unfinished(Path file, long bytes) implements Item {
    }

    private SnapshotList() {
    }

    /**
     * Lists all snapshot files.
     *
     * @param dir a node's directory
     * @return oldest first: what is finished, then what was kept aside, then what is not finished
     * @throws RaftException when the directory holds no server or cannot be read at all
     */
    public static List<Item> list(Path dir) {
        final long clusterId = clusterOf(dir);
        final Path directory = SnapshotDirectory.of(dir);
        final List<Item> items = new ArrayList<>();
        try {
            for (final Path file : SnapshotDirectory.list(directory)) {
                ifThere(file, () -> items.add(look(file, clusterId)));
            }
            for (final Path file : SnapshotDirectory.setAside(directory)) {
                items.add(new Damaged(file, Files.size(file), saidOfSetAside(file)));
            }
            for (final Path file : SnapshotDirectory.leftovers(directory)) {
                ifThere(file, () -> items.add(new Unfinished(file, Files.size(file))));
            }
            return items;
        } catch (IOException e) {
            throw unreadable(directory, e);
        }
    }

    static String saidOfSetAside(Path file) {
        return file + " was found damaged at an earlier start; delete it after inspection";
    }

    static RaftException unreadable(Path directory, IOException e) {
        return new RaftException("directory " + directory + " cannot be read: "
            + FileFailures.explain(e, "check its path and rights, and the disk's health"), e);
    }

    /** Returns the cluster id in the vote file. Throws if {@code dir} holds no server or cannot be read. */
    static long clusterOf(Path dir) {
        NodeFolder.require(dir);
        try {
            return VoteFile.read(dir).identity().clusterId();
        } catch (IOException e) {
            throw unreadable(dir, e);
        }
    }

    private static Item look(Path file, long clusterId) throws IOException {
        try (SnapshotReader reader = SnapshotReader.open(file, RealDisk.REAL)) {
            final Summary summary = SnapshotDirectory.check(file, reader, clusterId);
            return new Whole(file, summary.length(), summary.header().index(), summary.header().term(),
                summary.header().members(), summary.footer().chunks(), summary.header().configuration());
        } catch (LogCorruptException damage) {
            return new Damaged(file, Files.size(file), String.valueOf(damage.getMessage()));
        }
    }

    /** Inspects one file. */
    @FunctionalInterface
    interface Look {
        void look() throws IOException;
    }

    /** Runs an inspection of {@code file}, and tolerates that a running node deletes the file meanwhile. */
    static void ifThere(Path file, Look look) throws IOException {
        try {
            look.look();
        } catch (NoSuchFileException gone) {
            if (Files.exists(file)) {
                throw gone;
            }
        }
    }
}
