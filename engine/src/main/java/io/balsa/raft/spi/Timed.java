package io.balsa.raft.spi;

import org.jspecify.annotations.NullMarked;

/**
 * Lets a state machine know the time, the same on all members: implement it beside {@link StateMachine}. The leader
 * writes the time into the log before commands when it has moved by a millisecond, and when a timer of the machine is
 * due. It never falls, whoever leads, and is no greater than what the clocks of a majority have reached: one wrong
 * clock sets nothing. It lags by a heartbeat interval or two, and stands still while a majority's clocks are not known.
 *
 * <p>Commands at a new leader wait until it can tell the time. For the clocks of other members, and in a new group for
 * all its founders, they wait an election timeout at most; then they are applied at the time that was told last.
 *
 * <p>The time of a command is what {@link #now} says when it is applied. Timers are the machine's own state, as all
 * else is: it fires in {@link #onTime} what is due, in an order of its own, and says in {@link #wakeAt} when the next
 * one is. A group that an older program has founded knows no time before it is upgraded ({@code Change.upgrade}).
 *
 * <p>All methods but {@link #ownClock} are called as those of the state machine are, one at a time.
 */
@NullMarked
public interface Timed {
    /** {@link #wakeAt}: no timer runs. */
    long NEVER = Long.MAX_VALUE;

    /**
     * Tells the time, between two commands.
     *
     * @param index  of the entry that says it
     * @param millis since 1970, greater than {@link #now}
     */
    void onTime(long index, long millis);

    /** The time that was told last. It belongs to the state, and to what a snapshot keeps of it; 0 before the first. */
    long now();

    /** When the machine wants to be told the time at the latest; asked after each call that may have changed it. */
    default long wakeAt() {
        return NEVER;
    }

    /** What this member's own clock shows, in milliseconds since 1970. Called on the node's loop at any time. */
    default long ownClock() {
        return System.currentTimeMillis();
    }

    /** Passes all calls on, for a state machine that wraps a timed one. */
    interface Delegate extends Timed {
        /** Returns the wrapped machine. */
        Timed timed();

        @Override
        default void onTime(long index, long millis) {
            timed().onTime(index, millis);
        }

        @Override
        default long now() {
            return timed().now();
        }

        @Override
        default long wakeAt() {
            return timed().wakeAt();
        }

        @Override
        default long ownClock() {
            return timed().ownClock();
        }
    }
}
