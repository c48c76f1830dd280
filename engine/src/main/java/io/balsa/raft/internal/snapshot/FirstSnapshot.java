package io.balsa.raft.internal.snapshot;

/**
 * Tracks the snapshot of a group's first state for {@link Snapshots}. No other snapshot precedes it, and the log is not
 * compacted for it. It belongs to the loop.
 */
final class FirstSnapshot {
    /** The pause after a failed write. The group's first command waits meanwhile. */
    private static final long RETRY_NS = 1_000_000_000;

    /** Whether it has yet to be written or received. */
    boolean isAwaited;
    boolean isDue;
    /** Whether the state machine gave no view that could be written. */
    boolean isUnstorable;
    /** Whether its file could not be sent, so that the newest takes its place. */
    boolean isUnreadable;
    /** The entry after which it was taken, or 0. */
    long index;
    /** Whether the last failure of a write was the view's. The thread that writes sets it. */
    volatile boolean hasViewFailed;

    private long retryNs;

    /** Makes it due, unless a write has failed a moment ago. */
    void ask(boolean hasFailed, long nowNs) {
        if (!hasFailed || nowNs >= retryNs) {
            isDue = true;
            retryNs = nowNs + RETRY_NS;
        }
    }
}
