package io.balsa.node;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedSet;

import io.balsa.mmap.shared.tools.SnapshotCopy;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StorageException;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.NullMarked;

/** Offers a replay its base as the only snapshot, and saves a new one in a file outside the directory. */
@NullMarked
final class ReplaySnapshots implements SnapshotStore {
    private final long clusterId;
    private final Optional<Path> target;
    private Optional<SnapshotCopy> newest;

    private interface Write {
        SnapshotCopy to(Path file) throws IOException;
    }

    ReplaySnapshots(long clusterId, Optional<SnapshotCopy> base, Optional<Path> target) {
        this.clusterId = clusterId;
        this.target = target;
        newest = base;
    }

    /** Returns the snapshot that was saved last, or else the base. */
    SnapshotCopy newestFile() {
        return newest.orElseThrow();
    }

    @Override
    public Optional<Snapshot> newest() {
        return newest.map(SnapshotCopy::snapshot);
    }

    @Override
    public Snapshot save(long index, long term, long stateHash, SortedSet<Integer> members, StateMachine.View view) {
        return save(
            file -> SnapshotCopy.write(file, clusterId, members, new Snapshot(index, term, stateHash, 0, 0), view));
    }

    @Override
    public Snapshot save(long index, long term, long stateHash, Membership.Entry members, StateMachine.View view) {
        return save(
            file -> SnapshotCopy.write(file, clusterId, members, new Snapshot(index, term, stateHash, 0, 0), view));
    }

    private Snapshot save(Write write) {
        final Path file = target.orElseThrow(() -> new StorageException("a replay saves no snapshot"));
        try {
            newest = Optional.of(write.to(file));
            return newestFile().snapshot();
        } catch (IOException e) {
            throw new StorageException(file + FileFailures.CANNOT_BE_WRITTEN
                + FileFailures.explain(e, "check the disk's space and rights"), e);
        }
    }

    @Override
    public Optional<Membership.Entry> membersOf(Snapshot snapshot) {
        return newestFile().membership();
    }

    @Override
    public InputStream open(Snapshot snapshot) {
        try {
            return newestFile().open();
        } catch (IOException e) {
            throw new StorageException("snapshot " + newestFile().file() + " cannot be read: "
                + FileFailures.explain(e, "check the disk's health"), e);
        }
    }

    @Override
    public void read(Snapshot snapshot, long from, MutableDirectBuffer into, int offset, int length) {
        throw new IllegalStateException("a replay has no peer to send a snapshot to");
    }

    @Override
    public Receiving receive(Snapshot snapshot) {
        throw new IllegalStateException("a replay has no peer to receive a snapshot from");
    }
}
