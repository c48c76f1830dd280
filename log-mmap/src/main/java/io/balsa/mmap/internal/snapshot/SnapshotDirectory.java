package io.balsa.mmap.internal.snapshot;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.FileNames;
import io.balsa.mmap.internal.snapshot.SnapshotFormat.Summary;
import io.balsa.mmap.shared.DataFolder;
import io.balsa.mmap.shared.Presence;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.SnapshotStore.Snapshot;

/** The names of snapshots in a node's directory. They sort by index. */
public final class SnapshotDirectory {
    private static final String SUFFIX = ".snapshot";
    private static final String SAVING = ".saving";
    private static final String RECEIVING = ".receiving";
    private static final String DAMAGED = ".damaged";
    /** What else lies there is none of a node's. */
    private static final String STEM = "[0-9]{19}-[0-9]+";
    private static final Pattern FINISHED = Pattern.compile(STEM + "-[0-9a-f]{16}" + Pattern.quote(SUFFIX));
    private static final Pattern LEFT_OVER =
        Pattern.compile(STEM + "(" + Pattern.quote(SAVING) + "|-[0-9a-f]{16}" + Pattern.quote(RECEIVING) + ")");
    private static final Pattern SET_ASIDE = Pattern.compile(FINISHED + Pattern.quote(DAMAGED));
    private static final Pattern ANY = Pattern.compile(FINISHED + "|" + LEFT_OVER + "|" + SET_ASIDE);

    private SnapshotDirectory() {
    }

    public static Path of(Path dir) {
        return DataFolder.SNAPSHOTS.of(dir);
    }

    private static String stem(Snapshot snapshot) {
        return String.format(Locale.ROOT, "%019d-%d-%016x", snapshot.index(), snapshot.term(), snapshot.contentHash());
    }

    public static Path file(Path directory, Snapshot snapshot) {
        return directory.resolve(stem(snapshot) + SUFFIX);
    }

    /** Returns the last entry of a finished snapshot, by its name. */
    public static long indexOf(Path file) {
        final String name = FileNames.of(file);
        return Long.parseUnsignedLong(name.substring(0, name.indexOf('-')));
    }

    /** What is being received, whose content is announced. */
    public static Path receiving(Path directory, Snapshot snapshot) {
        return directory.resolve(stem(snapshot) + RECEIVING);
    }

    /** What is being saved, whose content is not known yet. */
    public static Path saving(Path directory, long index, long term) {
        return directory.resolve(String.format(Locale.ROOT, "%019d-%d%s", index, term, SAVING));
    }

    /** Where a damaged file is kept aside, for a person to look at. */
    public static Path damaged(Path file) {
        return file.resolveSibling(file.getFileName() + DAMAGED);
    }

    /** All finished snapshots, oldest first, sound or not. */
    public static List<Path> list(Path directory) throws IOException {
        return list(directory, FINISHED);
    }

    /** The finished one with the highest index, sound or not. */
    public static Optional<Path> newest(Path directory) throws IOException {
        final List<Path> all = list(directory);
        return all.isEmpty() ? Optional.empty() : Optional.of(all.getLast());
    }

    /** What a crash left of snapshots that were being saved or received. */
    public static List<Path> leftovers(Path directory) throws IOException {
        return list(directory, LEFT_OVER);
    }

    /** What was found damaged and kept. */
    public static List<Path> setAside(Path directory) throws IOException {
        return list(directory, SET_ASIDE);
    }

    /** Lists all that a node has made there: finished, left over or set aside. */
    public static List<Path> allFiles(Path directory) throws IOException {
        return list(directory, ANY);
    }

    private static List<Path> list(Path directory, Pattern names) throws IOException {
        if (!Presence.isDirectory(directory)) {
            return List.of();
        }
        final List<Path> found = Disk.filesIn(directory, "*");
        found.removeIf(file -> !names.matcher(FileNames.of(file)).matches());
        found.sort(Comparator.comparing(FileNames::of));
        return found;
    }

    /** Gives snapshots the names that they have today; to be called under the lock of the node's directory. */
    static void makeNamesPlain(Path directory, Disk disk) throws IOException {
        FileNames.makePlain(directory, FINISHED, disk);
    }

    /**
     * What a file's header and footer say, having compared it with its name and with whose it must be.
     *
     * @throws LogCorruptException when it is not a whole snapshot of this cluster
     */
    public static Summary check(Path file, SnapshotReader reader, long clusterId) {
        final Summary summary = reader.summary();
        if (summary.header().clusterId() != clusterId) {
            throw new LogCorruptException("snapshot " + file + " belongs to cluster "
                + Long.toHexString(summary.header().clusterId()) + ", this node to " + Long.toHexString(clusterId)
                + "; remove it");
        }
        final String name = stem(summary.snapshot()) + SUFFIX;
        if (!FileNames.of(file).equals(name)) {
            throw new LogCorruptException("snapshot " + file + " holds what is named " + name
                + "; rename it back, or start this node with BalsaNode.rebuild(true) to fetch its state again");
        }
        return summary;
    }
}
