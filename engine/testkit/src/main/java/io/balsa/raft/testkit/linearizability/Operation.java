package io.balsa.raft.testkit.linearizability;

/**
 * Describes one operation of one client. An operation without a known output is <i>open</i>: it may take effect at any
 * time after its call, or never.
 *
 * @param output     the answer; null if and only if the operation is open
 * @param called     the position of its call in the order of all calls and returns of the history
 * @param returned   the position of its return in the same order; {@link #NEVER} if it is open
 * @param calledNs   the time of its call, for reports only; the check uses {@code called}
 * @param returnedNs the time of its return, for reports only; {@link #NEVER} if it is open
 */
public record Operation<I, O>(int client, I input, O output, long called, long returned, long calledNs,
                              long returnedNs) {
    /** The return position and time of an open operation, later than every real return. */
    public static final long NEVER = Long.MAX_VALUE;

    public Operation {
        if (called < 0 || returned <= called) {
            throw new IllegalArgumentException("client " + client + ": " + input + " returns at " + returned
                + ", called at " + called + "; give places in one order of all calls and returns");
        }
        if ((output == null) != (returned == NEVER)) {
            throw new IllegalArgumentException("client " + client + ": " + input + " is answered " + output
                + " and returns at " + returned + "; give an output to what returned, and only to that");
        }
    }

    /** Returns whether the operation's output is unknown. */
    public boolean isOpen() {
        return returned == NEVER;
    }

    /** Returns this operation as if nobody had seen its answer. */
    Operation<I, O> opened() {
        return new Operation<>(client, input, null, called, NEVER, calledNs, NEVER);
    }
}
