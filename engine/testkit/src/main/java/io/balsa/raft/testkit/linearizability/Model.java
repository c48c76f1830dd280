package io.balsa.raft.testkit.linearizability;

import java.util.Optional;

/**
 * Specifies a service as a sequential object. It must be deterministic: state and input decide the next state and the
 * output.
 *
 * @param <S> a state: immutable, with {@code equals} and {@code hashCode} by value; a check keeps every state that it
 *            visits in memory
 * @param <I> an operation's input, with {@code equals} by value
 * @param <O> an operation's output
 */
public interface Model<S, I, O> {
    /** Returns the state of each partition before its first operation. */
    S initialState();

    /**
     * Applies an operation whose output is known.
     *
     * @return the state after it, or empty if in {@code state} the answer cannot have been {@code output}
     */
    Optional<S> step(S state, I input, O output);

    /** Applies an operation whose output is unknown, and returns the next state: {@code state} if it has no effect. */
    S stepUnseen(S state, I input);

    /**
     * Returns the partition that an operation concerns, such as its key. Operations on different partitions must be
     * independent: each partition is checked alone, which makes long histories feasible.
     *
     * @return equal objects for the same partition; reports show its {@code toString}
     */
    default Object partition(I input) {
        return "the whole history";
    }

    /**
     * Returns whether {@code other} could observe that an {@linkplain Operation#isOpen open} operation took effect
     * before it. Open operations make a check expensive, and the search skips those that no remaining operation could
     * observe. So a model that overrides this method can decide far longer histories.
     *
     * @param output the output of {@code other}; empty if it is open too
     * @return true if in doubt. If the result is false for all operations after {@code open} in a valid order, that
     *     order must stay valid without {@code open}
     */
    default boolean mayNotice(I open, I other, Optional<O> output) {
        return true;
    }

    /** Returns an operation's input as text, for reports. */
    default String describe(I input) {
        return String.valueOf(input);
    }

    /** Returns an operation's output as text, for reports. */
    default String describeOutput(I input, O output) {
        return String.valueOf(output);
    }

    /** Returns a state as text, for reports. */
    default String describeState(S state) {
        return String.valueOf(state);
    }
}
