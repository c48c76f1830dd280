package io.balsa.monitor;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.shared.ChangeRefusals;
import io.balsa.raft.spi.Membership;

/**
 * Judges a node by successive readings. A node is ready when it has applied all that the group had at some moment of
 * the last five seconds. So a node under load is ready although it always trails a little, and an election does not
 * take all members out of a load balancer. A node whose disk has stalled is unready, although it goes on applying.
 */
final class HealthCheck {
    private static final long RECENT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long HUNG_NS = TimeUnit.SECONDS.toNanos(30);

    /** An index that the group had reached at {@code atNs}. A node that has applied it is ready. */
    private record Target(long index, long atNs) {
    }

    private final Deque<Target> targets = new ArrayDeque<>();
    private long nodeClockNs = -1;
    private long answeredNs;

    Health judge(RaftMetrics metrics, long nowNs) {
        final RaftStatus status = metrics.status();
        final boolean answered = metrics.clockNs() != nodeClockNs;
        if (answered) {
            nodeClockNs = metrics.clockNs();
            answeredNs = nowNs;
            // After a restart of all members the commit index starts low, so the end of the log counts as well.
            metrics.leaderCommitIndex()
                .ifPresent(commit -> targets.add(new Target(Math.max(commit, status.lastIndex()), nowNs)));
        }
        targets.removeIf(target -> nowNs - target.atNs > RECENT_NS);
        if (metrics.pendingForce().ageNs() > 0) {
            answeredNs = nowNs; // The loop may be waiting for the disk, which a restart would not cure.
        }
        if (metrics.pendingForce().stalled()) {
            return Health.notReady("the disk has stalled");
        }
        if (status.stateCheck().mismatch().isPresent()) {
            return Health.notReady("the members' states differ");
        }
        if (!answered && targets.isEmpty()) {
            return new Health(nowNs - answeredNs < HUNG_NS, false, "the Raft loop does not answer");
        }
        final Optional<Membership.Member> self = status.members().membership().find(status.nodeId());
        if (status.removed() || self.isEmpty()) {
            return Health.notReady("not a member of the group");
        }
        if (targets.isEmpty()) {
            return Health.notReady(status.quorumTrouble().orElse("").startsWith(ChangeRefusals.AWAITS_FOUNDERS)
                ? "a founder is missing" : "no leader");
        }
        if (targets.stream().allMatch(target -> status.appliedIndex() < target.index)) {
            final boolean hasAllCommitted = status.appliedIndex() >= metrics.leaderCommitIndex().orElse(Long.MAX_VALUE);
            return Health.notReady(hasAllCommitted ? "the last entries are not committed" : "catching up");
        }
        // A rolling restart must wait for a rebuilt member's vote, or stopping the next member loses the majority.
        if (!status.voter() && (self.get().votes() || self.get().willVote())) {
            return Health.notReady("not voting yet");
        }
        return status.stateCheck().index() < 0 ? Health.notReady("the state is not compared yet") : Health.READY;
    }
}
