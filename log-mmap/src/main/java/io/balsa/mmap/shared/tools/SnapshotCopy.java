package io.balsa.mmap.shared.tools;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

import io.balsa.mmap.SnapshotPace;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.snapshot.PacedFile;
import io.balsa.mmap.internal.snapshot.SnapshotFormat;
import io.balsa.mmap.internal.snapshot.SnapshotFormat.Header;
import io.balsa.mmap.internal.snapshot.SnapshotFormat.Summary;
import io.balsa.mmap.internal.snapshot.SnapshotReader;
import io.balsa.mmap.internal.snapshot.SnapshotWriter;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.StateMachine;
import org.jspecify.annotations.NullMarked;

/**
 * Describes a snapshot in a file of its own, outside any node's directory, such as a backup. The file has the same
 * format as a node's snapshot, which {@code SnapshotFormat} documents.
 *
 * @param file       the snapshot's file
 * @param clusterId  the group it was taken in
 * @param members    the ids of that group's members
 * @param snapshot   the snapshot's metadata, such as its index and term
 * @param membership the group's membership entry at that index; empty if its log had none
 */
@NullMarked
public record SnapshotCopy(Path file, long clusterId, SortedSet<Integer> members, Snapshot snapshot,
                           Optional<Membership.Entry> membership) {
    private static final String REMEDY = "use another copy";
    /** Maps the first bytes of a compressed file, in hexadecimal, to the name of its compressor. */
    private static final Map<String, String> COMPRESSORS =
        Map.of("1f8b08", "gzip", "28b52ffd", "zstd", "fd377a585a00", "xz", "425a68", "bzip2", "04224d18", "lz4");

    public SnapshotCopy {
        members = new TreeSet<>(members);
    }

    /**
     * Describes the snapshot in {@code file} from its header and footer, without verifying its content.
     *
     * @throws LogCorruptException when they are not those of a whole snapshot
     */
    public static SnapshotCopy of(Path file) throws IOException {
        try (SnapshotReader reader = SnapshotReader.open(file, RealDisk.REAL, REMEDY)) {
            return of(file, reader.summary());
        } catch (LogCorruptException damage) {
            throw compressorOf(file).map(program -> new LogCorruptException(file + " is compressed with " + program
                + "; unpack it first, or pass it through '" + program + " -dc'")).orElse(damage);
        }
    }

    private static Optional<String> compressorOf(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            final String first = HexFormat.of().formatHex(in.readNBytes(Long.BYTES));
            return COMPRESSORS.keySet().stream().filter(first::startsWith).findAny().map(COMPRESSORS::get);
        }
    }

    /** Tells whether a stream with these first bytes, eight or more, can be a snapshot. */
    public static boolean canBeginWith(byte[] first) {
        return SnapshotFormat.hasMagic(first);
    }

    static SnapshotCopy of(Path file, Summary summary) {
        return new SnapshotCopy(file, summary.header().clusterId(), summary.header().members(), summary.snapshot(),
            summary.header().configuration());
    }

    /**
     * Opens a stream of the state machine's bytes. Reading throws {@link LogCorruptException} if a checksum fails, and
     * reaches the end only if the content hash is right.
     */
    public InputStream open() throws IOException {
        return SnapshotReader.open(file, RealDisk.REAL, REMEDY);
    }

    /**
     * Writes a snapshot to {@code file} and forces its content; {@link #publish} gives it a durable name. The result
     * equals a node's snapshot only if all arguments match, which a comparison of {@link #snapshot()} shows.
     *
     * @param file  is created or overwritten; where this throws, what was written is left there
     * @param about its index, term and hash of the state are written; the rest follows from {@code state}
     */
    public static SnapshotCopy write(Path file, long clusterId, SortedSet<Integer> members, Snapshot about,
                                     StateMachine.View state)
        throws IOException {
        return write(file, new Header(clusterId, about.index(), about.term(), about.stateHash(),
            new TreeSet<>(members)), state);
    }

    /** Writes a snapshot with the membership from the log. */
    public static SnapshotCopy write(Path file, long clusterId, Membership.Entry members, Snapshot about,
                                     StateMachine.View state)
        throws IOException {
        return write(file, new Header(clusterId, about.index(), about.term(), about.stateHash(), members), state);
    }

    private static SnapshotCopy write(Path file, Header header, StateMachine.View state) throws IOException {
        final FileChannel channel = RealDisk.REAL.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING);
        try (PacedFile paced = new PacedFile(channel, RealDisk.REAL, SnapshotPace.unpaced(), () -> false)) {
            final SnapshotWriter writer = new SnapshotWriter(header, paced);
            try {
                state.writeTo(writer);
                return of(file, writer.finish());
            } finally {
                writer.release();
            }
        }
    }

    /**
     * Durably gives a file from {@link #write} the name {@code target}. The former name may remain too, for the caller
     * to delete.
     *
     * @throws FileAlreadyExistsException when {@code target} exists; that file stays unchanged
     * @throws IOException                when it cannot be done: then there is no {@code target}, unless the message
     *                                    says that there is
     */
    public SnapshotCopy publish(Path target) throws IOException {
        return publish(target, RealDisk.REAL);
    }

    public SnapshotCopy publish(Path target, Disk disk) throws IOException {
        link(target);
        try {
            disk.forceDirectory(target.toAbsolutePath().getParent());
        } catch (IOException | RuntimeException | Error e) {
            withdraw(target, disk, e);
            throw e;
        }
        return new SnapshotCopy(target, clusterId, members, snapshot, membership);
    }

    /**
     * Gives the file the name {@code target}. It prefers a hard link, because a rename could replace a file just
     * created.
     */
    private void link(Path target) throws IOException {
        try {
            Files.createLink(target, file);
        } catch (FileAlreadyExistsException e) {
            throw e;
        } catch (UnsupportedOperationException | FileSystemException noLinksHere) {
            Files.move(file, target); // looks itself, and refuses, which is all that can be had there
        }
    }

    /** Deletes {@code target} after {@code why}, a failure to force its name. */
    private static void withdraw(Path target, Disk disk, Throwable why) throws IOException {
        try {
            disk.delete(target);
        } catch (IOException e) {
            final IOException there = new IOException(target + " is complete, but its name may not be durable: "
                + Causes.of(why), why);
            there.addSuppressed(e);
            throw there;
        }
    }
}
