package io.balsa.raft;

import java.time.Duration;
import java.util.function.Consumer;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore.Snapshot;

/** Turns what the loop observes into events, one for each change. Belongs to the loop. */
final class NodeEvents {
    private static final int NO_LEADER = Outcome.Rejected.NO_LEADER;

    private Consumer<RaftEvent> sink = event -> {};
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

    /** Names the receiver of all events, before the first cycle. */
    void begin(Consumer<RaftEvent> receiver, long currentTerm, long startNs) {
        sink = receiver;
        term = currentTerm;
        leaderlessSinceNs = startNs;
        sink.accept(new RaftEvent.RoleChanged(role, role, term));
    }

    void at(long cycleNowNs) {
        nowNs = cycleNowNs;
    }

    void role(Role newRole, long newTerm, int newLeaderId) {
        if (newRole != role || newTerm != term) {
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

    /** The member ends. Reported before its files are closed, which a disk can delay. */
    void resign() {
        role(Role.FOLLOWER, term, NO_LEADER);
    }

    void members(Configurations configurations, long commitIndex) {
        if (configurations.newestIndex() != membersIndex && configurations.indexAt(commitIndex) != membersIndex) {
            membersIndex = configurations.indexAt(commitIndex);
            sink.accept(
                new RaftEvent.MembersChanged(membersIndex, ((Members) configurations.at(commitIndex)).membership()));
        }
    }

    void disk(boolean full, RaftLog log) {
        if (full != diskIsFull) {
            diskIsFull = full;
            sink.accept(new RaftEvent.DiskChanged(full, log.firstIndex(), log.lastIndex()));
        }
    }

    boolean diskIsFull() {
        return diskIsFull;
    }

    void snapshotBegun(long index) {
        snapshotIndex = index;
        snapshotSinceNs = nowNs;
    }

    /** Returns how long ago the last snapshot was begun. */
    long snapshotAgeNs() {
        return nowNs - snapshotSinceNs;
    }

    void snapshotTaken(Snapshot snapshot) {
        sink.accept(
            new RaftEvent.SnapshotTaken(snapshot.index(), snapshot.term(), snapshot.length(), since(snapshotSinceNs)));
    }

    void snapshotFailed(String reason) {
        sink.accept(new RaftEvent.SnapshotFailed(snapshotIndex, since(snapshotSinceNs), reason));
    }

    void snapshotInstalled(Snapshot snapshot) {
        sink.accept(new RaftEvent.SnapshotInstalled(snapshot.index(), snapshot.term(), snapshot.length()));
    }

    void diverged(long verifiedIndex, long index, long ownHash, long agreedHash) {
        sink.accept(new RaftEvent.Diverged(verifiedIndex, index, ownHash, agreedHash));
    }

    private Duration since(long startNs) {
        return Duration.ofNanos(nowNs - startNs);
    }
}
