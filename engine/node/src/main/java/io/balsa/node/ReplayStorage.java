package io.balsa.node;

import java.util.Optional;

import io.balsa.mmap.shared.tools.StoppedDirectory;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.VoteStore;
import org.jspecify.annotations.NullMarked;

/**
 * Lets a member run on a stopped directory as if its log ended with one committed entry. All that the member would
 * store is dropped, which is safe because it has no peers.
 */
@NullMarked
final class ReplayStorage implements Storage, VoteStore {
    private final StoppedDirectory directory;
    private final ReplayLog log;
    private final ReplaySnapshots snapshots;
    private final Committed end;

    ReplayStorage(StoppedDirectory directory, ReplaySnapshots snapshots, long lastIndex) {
        this.directory = directory;
        this.snapshots = snapshots;
        log = new ReplayLog(directory.log(), lastIndex);
        end = new Committed(lastIndex, directory.log().termAt(lastIndex));
    }

    @Override
    public Identity identity() {
        return directory.identity();
    }

    @Override
    public long boot() {
        return 1;
    }

    @Override
    public VoteStore votes() {
        return this;
    }

    @Override
    public RaftLog log() {
        return log;
    }

    @Override
    public SnapshotStore snapshots() {
        return snapshots;
    }

    @Override
    public int newestLevel() {
        return Levels.newest();
    }

    @Override
    public Optional<Founding> founding() {
        return Optional.of(directory.founding());
    }

    @Override
    public Optional<Committed> committed() {
        return Optional.of(end);
    }

    /** In a copy of a running member, the vote can be older than the log. */
    @Override
    public long currentTerm() {
        return Math.max(directory.term(), end.term());
    }

    @Override
    public int votedFor() {
        return NOBODY;
    }

    @Override
    public void persist(long currentTerm, int votedFor) {
        // No peer learns of this vote.
    }

    @Override
    public void promote(long currentTerm, int votedFor) {
        // No peer learns of this standing.
    }

    @Override
    public void demote(long bootCounter) {
        // No peer learns of this standing.
    }

    @Override
    public void close() {
        // The directory belongs to the caller.
    }
}
