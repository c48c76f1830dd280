package io.balsa.raft.internal;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.RaftCore;

/**
 * Keeps {@link RaftConfig#batchInterval()} between a leader's batches, so that every member forces less often. Commands
 * enter the log at once, since reads queue behind them; only their write and their replication wait. Only the loop
 * thread uses it.
 */
final class BatchInterval {
    private final RaftCore core;
    private final long intervalNs;
    // The last batch that was released: its last index, the current term then, and the time.
    private long releasedIndex;
    private long releasedTerm;
    private long releasedNs;
    private boolean isHolding;

    BatchInterval(RaftCore core, long intervalNs) {
        this.core = core;
        this.intervalNs = intervalNs;
    }

    /**
     * Holds or releases the entries since the last batch. It is called in each cycle, before the core sends. It limits
     * what the core streams; the caller keeps the log's batch open while {@code isHolding} is true. An interval of 0
     * holds nothing.
     */
    void poll(long nowNs) {
        if (intervalNs == 0) {
            return;
        }
        final boolean hasEntries = core.lastIndex() != releasedIndex;
        isHolding = hasEntries && nowNs - releasedNs < intervalNs && mayWait();
        if (hasEntries && !isHolding) {
            releasedIndex = core.lastIndex();
            releasedTerm = core.currentTerm();
            releasedNs = nowNs;
        }
        core.streamUpTo(isHolding ? releasedIndex : Long.MAX_VALUE);
    }

    /**
     * Returns whether new entries may be held. They may not at a follower, during a leadership transfer, or in the
     * first batch of a term.
     */
    private boolean mayWait() {
        return core.takesCommands() && core.administration().successor() < 0 && core.currentTerm() == releasedTerm;
    }

    /** Returns whether entries wait, so that the log's batch stays open. */
    boolean isHolding() {
        return isHolding;
    }

    /** Returns how long the entries still wait, or {@link Long#MAX_VALUE} if there are none. */
    long restNs(long nowNs) {
        return isHolding ? releasedNs + intervalNs - nowNs : Long.MAX_VALUE;
    }
}
