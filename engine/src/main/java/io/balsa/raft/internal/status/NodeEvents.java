package io.balsa.raft.internal.status;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

import io.balsa.raft.Outcome;
import io.balsa.raft.RaftEvent;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore.Snapshot;

/** Turns what the loop observes into events, one for each change. Belongs to the loop. */
public final class NodeEvents {
    private static final int NO_LEADER = Outcome.Rejected.NO_LEADER;

    private final AtomicReference<ResignationNotice> resignation = new AtomicReference<>();
    private Consumer<RaftEvent> sink = event -> {};
    private LongConsumer readiness = readyTerm -> {};
    private boolean isReady;
    private long nowNs;
    private Role role = Role.FOLLOWER;
    private long term;
    private int leaderId = NO_LEADER;
    private int lastLeaderId = NO_LEADER;
    private long leaderlessSinceNs;
    private long membersIndex = -1;
    private boolean diskIsFull;
    private long snapshotIndex;
    private long snapshotSinceNs;

    /** Sets the receiver of all events, and reports the initial role. It must run before the first cycle. */
    public void begin(Consumer<RaftEvent> receiver, long currentTerm, long startNs) {
        sink = receiver;
        term = currentTerm;
        leaderlessSinceNs = startNs;
        sink.accept(new RaftEvent.RoleChanged(role, role, term));
    }

    /**
     * Sets the receiver of readiness: the term when this leader becomes ready, and {@link LeaderListeners#NONE} when
     * that ends.
     */
    public void tellReadinessTo(LongConsumer receiver) {
        readiness = receiver;
    }

    /** Reports a leader as ready once it has applied an entry of its own term, and so all earlier commits. */
    public void ready(long appliedTerm) {
        if (!isReady && role == Role.LEADER && appliedTerm == term) {
            isReady = true;
            readiness.accept(term);
        }
    }

    public void setTime(long cycleNowNs) {
        nowNs = cycleNowNs;
    }

    public void role(Role newRole, long newTerm, int newLeaderId) {
        if (newRole != role || newTerm != term) {
            if (isReady) {
                isReady = false;
                readiness.accept(LeaderListeners.NONE);
            }
            sink.accept(new RaftEvent.RoleChanged(newRole, role, newTerm));
            role = newRole;
            term = newTerm;
        }
        if (newLeaderId != leaderId) {
            if (leaderId != NO_LEADER) {
                lastLeaderId = leaderId;
                leaderlessSinceNs = nowNs;
            }
            leaderId = newLeaderId;
            sink.accept(new RaftEvent.LeaderChanged(leaderId, lastLeaderId, term, since(leaderlessSinceNs)));
        }
    }

    /** Reports a stopping member as a follower. It runs before the files are closed, which a disk can delay. */
    public void resign() {
        role(Role.FOLLOWER, term, NO_LEADER);
    }

    /** Keeps the notice of a stalled leader for the thread that logs. */
    public void keepResignation(ResignationNotice notice) {
        resignation.set(notice);
    }

    /** Removes and returns the notice that {@link #keepResignation} has kept. Any thread may call it. */
    public Optional<ResignationNotice> takeResignation() {
        return Optional.ofNullable(resignation.getAndSet(null));
    }

    public void members(Configurations configurations, long commitIndex) {
        if (configurations.newestIndex() != membersIndex && configurations.indexAt(commitIndex) != membersIndex) {
            membersIndex = configurations.indexAt(commitIndex);
            sink.accept(
                new RaftEvent.MembersChanged(membersIndex, ((Members) configurations.at(commitIndex)).membership()));
        }
    }

    public void disk(boolean full, RaftLog log) {
        if (full != diskIsFull) {
            diskIsFull = full;
            sink.accept(new RaftEvent.DiskChanged(full, log.firstIndex(), log.lastIndex()));
        }
    }

    public boolean diskIsFull() {
        return diskIsFull;
    }

    public void snapshotBegun(long index) {
        snapshotIndex = index;
        snapshotSinceNs = nowNs;
    }

    /** Returns how long ago the last snapshot was begun. */
    public long snapshotAgeNs() {
        return nowNs - snapshotSinceNs;
    }

    public void snapshotTaken(Snapshot snapshot) {
        sink.accept(
            new RaftEvent.SnapshotTaken(snapshot.index(), snapshot.term(), snapshot.length(), since(snapshotSinceNs)));
    }

    public void snapshotFailed(String reason) {
        sink.accept(new RaftEvent.SnapshotFailed(snapshotIndex, since(snapshotSinceNs), reason));
    }

    public void snapshotInstalled(Snapshot snapshot) {
        sink.accept(new RaftEvent.SnapshotInstalled(snapshot.index(), snapshot.term(), snapshot.length()));
    }

    void diverged(long verifiedIndex, long index, long ownHash, long agreedHash) {
        sink.accept(new RaftEvent.Diverged(verifiedIndex, index, ownHash, agreedHash));
    }

    private Duration since(long startNs) {
        return Duration.ofNanos(nowNs - startNs);
    }
}
