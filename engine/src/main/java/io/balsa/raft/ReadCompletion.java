package io.balsa.raft;

import org.jspecify.annotations.NullMarked;

/** Receives the outcome of a read request, once. It runs on the loop thread, under the rules of {@link Completion}. */
@NullMarked
public interface ReadCompletion {
    /**
     * Reports that the state is as fresh as the {@link Reading} requires. By default it runs between two calls of the
     * state machine, and sees all that the earlier one wrote, so it may read a mutable state until it returns. It then
     * waits for a slow call, during which the member may lose its leadership; the read stays as fresh as required.
     *
     * @param readIndex a log index that the state has reached
     */
    void onReadable(long readIndex);

    /**
     * Reports that this member refuses the read, as in {@link ReadOutcome.NotReadable}. It can run beside a call of the
     * state machine, so it must not read a mutable state.
     */
    void onNotReadable(Outcome.Reason reason, int leaderHint);

    /**
     * Returns whether {@link #onReadable} may run beside a slow call of the state machine, instead of waiting for it.
     * Return true only if it reads no state, or what is safe to share, such as a volatile field with an immutable
     * value. The loop asks during such a call, so return a constant. The default is false.
     */
    default boolean readsOnlyImmutableState() {
        return false;
    }
}
