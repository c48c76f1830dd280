package io.balsa.node;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.SnapshotList;
import io.balsa.mmap.shared.tools.SnapshotCopy;
import io.balsa.node.shared.NewBackup;
import io.balsa.raft.OpenSnapshot;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;

/**
 * Describes a file that holds a group's whole state, with its sessions and its time; {@link Restore} founds a new group
 * from it. A backup under its final name is complete, verified and durable, and only its owner may read it.
 *
 * @param bytes     the length of the file
 * @param clusterId the group that it was taken from
 * @param index     the last log entry whose effect it holds
 * @param term      that entry's term
 */
public record BackupFile(Path file, long bytes, long clusterId, long index, long term) {
    /**
     * Takes a backup at any member, which serves meanwhile. It holds all that the group acknowledged before this call.
     * The state machine must implement {@link StateMachine#freeze}.
     *
     * @param member the builder that {@code node} was started from
     * @param file must not exist; after a failure it still does not, unless the message says so
     * @param timeout how long the member may take to catch up and to write its snapshot
     * @throws RaftException when the member cannot serve a read or give a sound snapshot, the time runs out, the thread
     *     is interrupted, or the file exists or cannot be written
     * @throws IllegalArgumentException when the directory of {@code member} has another cluster id or node id than
     *     {@code node}
     */
    public static BackupFile save(RaftNode<?> node, BalsaNode member, Path file, Duration timeout) {
        final long startNs = System.nanoTime();
        final RaftStatus status = node.status();
        if (MmapStorage.identityOf(member.dir())
            .filter(owner -> owner.clusterId() == status.clusterId() && owner.nodeId() == status.nodeId()).isEmpty()) {
            throw new IllegalArgumentException("member: node " + status.nodeId() + " does not run on directory "
                + member.dir() + "; give the description that it was started from");
        }
        return NewBackup.create(file, unfinished -> {
            node.read(() -> true, timeout); // a member that lags, or a deposed leader, would save an older state
            final long index = takeSnapshot(node, timeout.minusNanos(System.nanoTime() - startNs));
            return describe(file, copyNewest(member.dir(), index, unfinished));
        });
    }

    /**
     * Saves a snapshot from elsewhere, such as that of a remote client's {@code admin().backup}. The file gets its name
     * once it was read back, and has the length and hash that the snapshot announces.
     *
     * @param source is asked once the file is known to be new; what it returns is closed here
     * @param file   must not exist; after a failure it still does not, unless the message says so
     * @throws RaftException when the source fails or sends other bytes, or the file cannot be written
     */
    public static BackupFile save(Supplier<OpenSnapshot> source, Path file) {
        return NewBackup.create(file, unfinished -> {
            try (OpenSnapshot open = source.get()) {
                final SnapshotCopy copy = write(open, unfinished);
                if (!copy.snapshot().equals(open.snapshot())) {
                    throw new RaftException("no backup was saved: the member announced " + open.snapshot()
                        + " and sent " + copy.snapshot() + "; save again");
                }
                transfer(copy, OutputStream.nullOutputStream());
                return describe(file, copy);
            }
        });
    }

    private static SnapshotCopy write(OpenSnapshot open, Path unfinished) throws IOException {
        final Membership members = open.members().membership();
        final StateMachine.View state = open.state()::transferTo;
        return members.level() >= Levels.MEMBERS
            ? SnapshotCopy.write(unfinished, open.clusterId(), open.members(), open.snapshot(), state)
            : SnapshotCopy.write(unfinished, open.clusterId(),
                new TreeSet<>(members.members().stream().map(Membership.Member::id).toList()), open.snapshot(), state);
    }

    private static long takeSnapshot(RaftNode<?> node, Duration timeout) {
        try {
            return node.takeSnapshot().get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new RaftException("no backup was saved, since "
                + Objects.requireNonNull(e.getCause()).getMessage(), e);
        } catch (TimeoutException e) {
            throw new RaftException("no backup was saved: the snapshot was not written in time; allow more", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RaftException("no backup was saved: the caller was interrupted", e);
        }
    }

    /**
     * Copies the newest complete snapshot in {@code dir} to {@code unfinished}, and returns the copy. It verifies the
     * original before, and the copy afterwards.
     *
     * @throws LogCorruptException when that snapshot or its device is damaged; no older one is tried
     * @throws RaftException when no complete snapshot covers the entry {@code index}
     */
    static SnapshotCopy copyNewest(Path dir, long index, Path unfinished) throws IOException {
        final SnapshotCopy original = SnapshotCopy.of(SnapshotList.list(dir).reversed().stream()
            .filter(item -> item instanceof SnapshotList.Whole whole && whole.index() >= index).findFirst()
            .orElseThrow(() -> new RaftException("no backup was saved: " + dir + " has no sound snapshot of entry "
                + index + "; check the disk, and save at another member"))
            .file());
        try {
            transfer(original, OutputStream.nullOutputStream()); // so that a later failure is the copy's
        } catch (IOException | LogCorruptException e) {
            if (!FileFailures.isDamage(e)) {
                throw new RaftException("no backup was saved: " + original.file() + " cannot be read: "
                    + FileFailures.explain(e, "check the disk and its rights"), e);
            }
            throw new LogCorruptException("no backup was saved: the newest snapshot in " + dir + " is damaged or cannot"
                + " be read; check the disk, and save at another member");
        }
        return copy(original, unfinished);
    }

    /** Copies a snapshot to {@code unfinished}, and returns the verified copy. */
    static SnapshotCopy copy(SnapshotCopy original, Path unfinished) throws IOException {
        final StateMachine.View state = out -> transfer(original, out);
        final SnapshotCopy copy = original.membership().isPresent()
            ? SnapshotCopy.write(unfinished, original.clusterId(), original.membership().get(), original.snapshot(),
                state)
            : SnapshotCopy.write(unfinished, original.clusterId(), original.members(), original.snapshot(), state);
        return verified(copy);
    }

    /** Reads {@code copy} to its end, and returns it. */
    static SnapshotCopy verified(SnapshotCopy copy) throws IOException {
        transfer(copy, OutputStream.nullOutputStream());
        return copy;
    }

    /** Reads the whole state of {@code copy} into {@code out}, which also verifies it. */
    private static void transfer(SnapshotCopy copy, OutputStream out) throws IOException {
        try (InputStream state = copy.open()) {
            state.transferTo(out);
        }
    }

    /** Describes {@code copy} under its final name {@code file}, which need not exist yet. */
    static BackupFile describe(Path file, SnapshotCopy copy) {
        return new BackupFile(file, copy.snapshot().length(), copy.clusterId(), copy.snapshot().index(),
            copy.snapshot().term());
    }

    /**
     * Reads a backup to its end, and checks each chunk's checksum and the hash of the whole.
     *
     * @throws LogCorruptException when it is damaged, or no backup
     * @throws RaftException       when it cannot be read
     */
    public static BackupFile verify(Path file) {
        try {
            final SnapshotCopy copy = SnapshotCopy.of(file);
            transfer(copy, OutputStream.nullOutputStream());
            return describe(file, copy);
        } catch (IOException e) {
            throw new RaftException(file + " cannot be read: "
                + FileFailures.explain(e, "check its path and rights"), e);
        }
    }
}
