package io.balsa.raft;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Receives the outcome of a command given to {@link RaftNode#offer}, once. The node calls it on the loop thread, so it
 * must be short and must not block, since heartbeats wait for it. What it throws is logged, and the node goes on; only
 * an {@link OutOfMemoryError} stops it.
 *
 * @param <R> the state machine's result
 */
@NullMarked
public interface Completion<R extends @Nullable Object> {
    /**
     * Reports that the command is durable on a majority and applied here, as in {@link Outcome.Committed}. It runs
     * between two calls of the state machine, so it may read a mutable state.
     */
    void onCommitted(long index, R reply);

    /**
     * Reports that the command will never be in the log, as in {@link Outcome.Rejected}. It can run beside the state
     * machine, so it must not read a mutable state.
     */
    void onRejected(Outcome.Reason reason, int leaderHint);

    /**
     * Reports that the command may have been committed, or may yet be, as in {@link Outcome.Indeterminate}. It can run
     * beside the state machine, so it must not read a mutable state.
     */
    void onIndeterminate(Outcome.Cause cause);
}
