package io.balsa.raft.internal.scratch;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.SortedSet;

import io.balsa.raft.shared.StartsEmpty;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.VoteStore;
import org.agrona.MutableDirectBuffer;

/**
 * Keeps a founder's term, vote and log on the heap, and discards the bytes of its snapshots. The member stays a voter
 * and keeps its whole log, so the methods that change its standing, or read or receive a snapshot, throw
 * {@code UnsupportedOperationException}.
 */
public final class ScratchStorage implements Storage, VoteStore, SnapshotStore, StartsEmpty {
    private static final long CLUSTER_ID = 1;
    private static final long FIRST_BOOT = 1L << 32;

    private final Identity identity;
    private final RaftLog log = new ScratchLog();
    private long currentTerm;
    private int votedFor = NOBODY;
    private Optional<Snapshot> newest = Optional.empty();

    /** Creates the empty storage of member {@code nodeId}. */
    public ScratchStorage(int nodeId) {
        identity = new Identity(CLUSTER_ID, nodeId, nodeId + 1L, Standing.VOTER);
    }

    @Override
    public Identity identity() {
        return identity;
    }

    @Override
    public long boot() {
        return FIRST_BOOT;
    }

    @Override
    public int newestLevel() {
        return Levels.newest();
    }

    @Override
    public RaftLog log() {
        return log;
    }

    @Override
    public VoteStore votes() {
        return this;
    }

    @Override
    public long currentTerm() {
        return currentTerm;
    }

    @Override
    public int votedFor() {
        return votedFor;
    }

    @Override
    public void persist(long term, int candidate) {
        currentTerm = term;
        votedFor = candidate;
    }

    @Override
    public void promote(long term, int candidate) {
        throw unsupported();
    }

    @Override
    public void demote(long bootCounter) {
        throw unsupported();
    }

    @Override
    public SnapshotStore snapshots() {
        return this;
    }

    @Override
    public Optional<Snapshot> newest() {
        return newest;
    }

    @Override
    public Snapshot save(long index, long term, long stateHash, SortedSet<Integer> members, StateMachine.View view) {
        return writeToNowhere(index, term, stateHash, view);
    }

    @Override
    public Snapshot save(long index, long term, long stateHash, Membership.Entry members, StateMachine.View view) {
        return writeToNowhere(index, term, stateHash, view);
    }

    private Snapshot writeToNowhere(long index, long term, long stateHash, StateMachine.View view) {
        try {
            view.writeTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        final Snapshot saved = new Snapshot(index, term, stateHash, 0, 0);
        newest = Optional.of(saved);
        return saved;
    }

    @Override
    public InputStream open(Snapshot snapshot) {
        throw unsupported();
    }

    @Override
    public void read(Snapshot snapshot, long from, MutableDirectBuffer target, int offset, int length) {
        throw unsupported();
    }

    @Override
    public Receiving receive(Snapshot snapshot) {
        throw unsupported();
    }

    @Override
    public void close() {
        log.close();
    }

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException("a scratch member stays a voter, and keeps no bytes of snapshots");
    }
}
