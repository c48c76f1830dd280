package io.balsa.benchmarks.rig.scenarios.groups;

import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftNode;

/**
 * Counts the terms that one member began because its leader transferred the leadership. Every other campaign follows
 * a timeout or a crash hint. A timeout without a campaign hides a transfer between the same two readings, so the count
 * errs towards elections. A listener's thread would be among the costs that are measured.
 */
final class Transfers {
    private long unexplainedBefore;
    private long term;
    private long count;

    /** Returns the count since the member's start. It asks the member's loop only after a new term. */
    long of(RaftNode<?> node, long currentTerm) {
        if (currentTerm != term) {
            term = currentTerm;
            final RaftMetrics metrics = node.metrics();
            update(metrics.elections().started(), metrics.elections().timeouts(), metrics.earlyElections());
        }
        return count;
    }

    /** Takes a reading of the member's totals, and returns the count. */
    long update(long campaigns, long timeouts, long earlyElections) {
        final long unexplained = campaigns - timeouts - earlyElections;
        count += Math.max(0, unexplained - unexplainedBefore);
        unexplainedBefore = unexplained;
        return count;
    }
}
