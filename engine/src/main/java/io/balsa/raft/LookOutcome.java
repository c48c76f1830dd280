package io.balsa.raft;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Says what came of a {@link RaftNode#look(java.util.function.Supplier, Reading, java.time.Duration) look} at the
 * state.
 *
 * @param <T> the function's result
 */
@NullMarked
public sealed interface LookOutcome<T extends @Nullable Object> {
    /**
     * The function ran and returned {@code value}.
     *
     * @param index the last entry of the log that the state had applied
     */
    record Seen<T extends @Nullable Object>(long index, T value) implements LookOutcome<T> {
    }

    /**
     * The function did not run, or the node stopped meanwhile; one can always ask again, here or elsewhere.
     * {@code leaderHint} is the id of the presumed leader, or {@code Outcome.Rejected.NO_LEADER}.
     */
    record NotReadable<T extends @Nullable Object>(Outcome.Reason reason, int leaderHint) implements LookOutcome<T> {
    }

    /**
     * The caller's time ran out, or its thread was interrupted, before the answer. The function is still running, or
     * never will.
     */
    record TimedOut<T extends @Nullable Object>() implements LookOutcome<T> {
    }
}
