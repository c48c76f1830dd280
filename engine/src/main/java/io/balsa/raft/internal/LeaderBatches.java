package io.balsa.raft.internal;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.RaftCore;

/**
 * Decides when a leader's new entries leave as a batch. It keeps {@link RaftConfig#batchInterval()} between two
 * batches, so that every member forces less often, gathers a {@link Burst} while the batch before it is under way, and
 * sends a heavy load in {@link HalfBatches}.
 *
 * <p>Commands enter the log at once, since reads queue behind them; only their write and their replication wait while
 * the leader <i>holds</i> the batch. Only the loop thread uses it.
 */
final class LeaderBatches {
    private final RaftCore core;
    private final long intervalNs;
    private final boolean awaitsForces;
    private final Burst burst = new Burst();
    private final HalfBatches halves = new HalfBatches();
    // The last batch that was released: its last index, the current term then, and the time.
    private long releasedIndex;
    private long releasedTerm;
    private long releasedNs;
    private boolean isGathering;
    private boolean awaitsHalf;
    private boolean isHolding;

    /** @param awaitsForces false under a memory quorum, where holding a batch saves no force */
    LeaderBatches(RaftCore core, long intervalNs, boolean awaitsForces) {
        this.core = core;
        this.intervalNs = awaitsForces ? intervalNs : 0;
        this.awaitsForces = awaitsForces;
    }

    /**
     * Holds or releases the entries since the last batch. It is called in each cycle, before the core sends. It limits
     * what the core streams; the caller keeps the log's batch open while {@code isHolding} is true. No burst
     * waits while committed entries follow {@code appliedIndex}, since a slow state machine would prolong the wait.
     */
    void poll(long appliedIndex, long nowNs) {
        final long waiting = core.lastIndex() - releasedIndex;
        isGathering = burst.goesOn(core.lastIndex(), core.commitIndex(), waiting, nowNs) && isLastBatchUnderWay()
            && appliedIndex >= core.commitIndex();
        halves.onCycle(core.lastIndex() - core.commitIndex(), appliedIndex, nowNs);
        awaitsHalf = awaitsForces && halves.holds(waiting, nowNs);
        isHolding = waiting != 0 && (isGathering || awaitsHalf || nowNs - releasedNs < intervalNs) && mayWait();
        if (waiting != 0 && !isHolding) {
            releasedIndex = core.lastIndex();
            releasedTerm = core.currentTerm();
            releasedNs = nowNs;
            burst.onReleased(nowNs);
            halves.onReleased(waiting, releasedIndex, nowNs);
        }
        core.streamUpTo(isHolding ? releasedIndex : Long.MAX_VALUE);
    }

    /**
     * Returns whether the last batch is neither committed nor on the leader's disk. Waiting costs little for that long,
     * since the followers' disks are busy for about as long, however far away they are.
     */
    private boolean isLastBatchUnderWay() {
        return releasedIndex > Math.max(core.commitIndex(), core.persistedIndex());
    }

    private boolean mayWait() {
        return core.takesCommands() && core.administration().successor() < 0 && core.currentTerm() == releasedTerm;
    }

    /** Returns whether entries wait, so that the log's batch stays open. */
    boolean isHolding() {
        return isHolding;
    }

    /** Returns how long the entries still wait, or {@link Long#MAX_VALUE} if there are none. */
    long restNs(long nowNs) {
        if (!isHolding) {
            return Long.MAX_VALUE;
        }
        return (awaitsHalf ? halves.endNs() : isGathering ? burst.endNs() : releasedNs + intervalNs) - nowNs;
    }
}
