package io.balsa.raft.internal.status;

import java.time.Duration;

import io.balsa.raft.core.Stall;

/**
 * Holds the facts of the log line of a leader that leaves by itself. The thread that logs it formats the text.
 *
 * @param successor the id of the successor, or -1 if the leader steps down without one
 */
public record ResignationNotice(Stall stall, int successor, long waitNs) {
    /** Returns the line for a member whose {@code diskStallTimeout} is {@code timeout}. */
    public String describe(Duration timeout) {
        final String time = " for " + timeout.toMillis() + " ms";
        final String event = switch (stall) {
            case FULL_DISK -> "disk takes no more entries";
            case HUNG_DISK -> "disk has made nothing durable" + time;
            case SLOW_DISK -> "slow disk has held callers up" + time;
            case STATE_MACHINE -> "state machine has held callers up" + time;
            case NONE -> throw new IllegalStateException("a leader has resigned without a stall");
        };
        final String others = stall == Stall.STATE_MACHINE ? "another voter" : "a majority";
        return "this leader's " + event + ", while " + others + " keeps up. It "
            + (successor < 0 ? "finds no successor and steps down" : "hands over to node " + successor)
            + ", and seeks no leadership for " + waitNs / 1_000_000 + " ms. "
            + (stall == Stall.STATE_MACHINE ? "A thread dump shows what the state machine does"
                : "Check the disk's space and health");
    }
}
