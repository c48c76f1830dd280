package io.balsa.raft.internal;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.snapshot.SnapshotSender;
import io.balsa.raft.spi.DurationRecorder;

/**
 * Measures the leader and the followers by their messages. Only the loop thread uses it, except for
 * {@code contactNs()}.
 */
final class PeerMeters implements Rows.Table {
    private final RaftCore core;
    private final Row[] followers = new Row[Rows.MAX];
    private final AtomicLong contactNs = new AtomicLong();
    /** The term in which a leader was last heard, or -1 if none was. */
    private long leaderTerm = -1;
    private long leaderCommit;
    /** When a leader was last heard, or when a follower last answered this member as its leader. */
    private long leaderHeardNs;

    private static final class Row {
        final DurationRecorder roundTrips = new DurationRecorder();
        /** The newest of the core's {@code Rounds} whose round-trip time was recorded. */
        long round;
        /** The number of AppendEntries that the follower has rejected. */
        long backtracks;
        boolean diskFull;
    }

    PeerMeters(RaftCore core, Rows rows) {
        this.core = core;
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        followers[row] = new Row();
    }

    /**
     * Notes an AppendEntries that the core has handled. It counts as contact with the leader, whose commit index is
     * {@code commitIndex}, only if {@code term} is current.
     */
    void onAppend(long term, long commitIndex, long nowNs) {
        if (term == core.currentTerm()) {
            leaderTerm = term;
            leaderCommit = Math.max(leaderCommit, commitIndex);
            leaderHeardNs = nowNs;
        }
    }

    /** Notes a follower's answer. The round that it echoes is the leader's clock at the time of sending. */
    void onResult(int row, long term, long round, boolean success, boolean diskFull, long nowNs) {
        if (term != core.currentTerm() || core.role() != Role.LEADER) {
            return;
        }
        final Row follower = followers[row];
        leaderHeardNs = nowNs; // so that a deposed leader counts from the end of its term
        follower.diskFull = diskFull;
        if (!success) {
            follower.backtracks++;
        } else if (round > follower.round && round <= nowNs) {
            follower.round = round;
            follower.roundTrips.record(nowNs - round);
        }
    }

    /**
     * Returns the time that has passed since this member last heard a leader or led; 0 while it leads. A former leader
     * counts from the last answer of a follower. Before any contact, the time counts from 0 on the clock of
     * {@code nowNs}.
     */
    long leaderContactNs(long nowNs) {
        return core.role() == Role.LEADER ? 0 : nowNs - leaderHeardNs;
    }

    /** Publishes the time of the last contact with a leader, for {@link #contactNs()}. */
    void publishContact(long nowNs) {
        contactNs.setRelease(nowNs - leaderContactNs(nowNs));
    }

    /**
     * Returns when the loop last led or heard a leader, as of the last {@code publishContact}. Any thread may call it.
     */
    long contactNs() {
        return contactNs.getAcquire();
    }

    /**
     * Returns the highest commit index known from a leader, or nothing while no leader of the current term is heard. A
     * leader always has a value, and the value is at least this member's own commit index.
     */
    OptionalLong leaderCommitIndex() {
        final boolean known = core.role() == Role.LEADER
            || (leaderTerm == core.currentTerm() && core.belonging().leaderHeard() >= 0);
        return known ? OptionalLong.of(Math.max(leaderCommit, core.commitIndex())) : OptionalLong.empty();
    }

    RaftMetrics.Follower read(int row, RaftStatus.Peer peer, SnapshotSender sender) {
        final Row follower = followers[row];
        return new RaftMetrics.Follower(peer, follower.diskFull, follower.backtracks, follower.roundTrips.read(),
            sender.bytesWritten(row), sender.bytesInAll(row));
    }
}
