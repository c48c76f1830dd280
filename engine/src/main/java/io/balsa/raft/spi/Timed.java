package io.balsa.raft.spi;

import org.jspecify.annotations.NullMarked;

/**
 * Lets a state machine know the time, the same on all members: implement it beside {@link StateMachine}. The leader
 * writes the time into the log before commands when it has moved by a millisecond, and when a timer of the state
 * machine is due. The time never decreases, whoever leads.
 *
 * <p>The time of a command is what {@link #now} says when it is applied. Timers are part of the replicated state: the
 * state machine fires the due ones in {@link #onTime}, in an order of its choice, and returns the next deadline from
 * {@link #wakeAt}. A group knows no time while it is at {@linkplain Levels#FIRST level 1}.
 *
 * <p>The time is the greatest that the wall clocks of a majority have reached. It stands still while they are behind it
 * or unknown, and then leaps: see {@link #onLag}. A state machine that grants leases asks for a time that does neither,
 * by {@link #countsLifetimes}.
 *
 * <p>Commands at a new leader wait until it can tell the time. For the clocks of other members, and in a new group for
 * all its founders, they wait an election timeout at most; then they are applied without those clocks.
 *
 * <p>All methods but {@link #ownClock} and {@link #onLag} are called as those of the state machine are, one at a time.
 */
@NullMarked
public interface Timed {
    /** The result of {@link #wakeAt} while no timer runs. */
    long NEVER = Long.MAX_VALUE;

    /**
     * Advances the state machine's time, between two commands.
     *
     * @param index the index of the time entry
     * @param millis the time in milliseconds since 1970, greater than {@link #now}
     */
    void onTime(long index, long millis);

    /**
     * Returns the time of the last {@link #onTime}, or 0 before the first. It is part of the state and of snapshots.
     */
    long now();

    /**
     * Returns the deadline of the next timer, on the scale of {@link #now}, or {@link #NEVER}. The node asks after each
     * call that may have changed it. A deadline in the past and one of {@code now() + 1} both cost a time entry each
     * millisecond. Only the first is watched: a member warns once if it stays in the past for ten seconds.
     */
    default long wakeAt() {
        return NEVER;
    }

    /**
     * Returns whether the time is to follow the leader's monotonic clock while a timer runs, from
     * {@link Levels#MONOTONIC_TIME} on. A timer at {@code now() + n} then fires no sooner than n ms after its command
     * was proposed, within a millisecond and the drift of that clock, whatever the wall clocks show. Restarts and
     * elections delay it, and the time then stays behind the date: for deadlines of the calendar, keep the
     * {@link #date}. The default is false.
     *
     * <p>The time leaps forward to the date only while no timer runs. So {@link #wakeAt} must name every lease, and
     * must follow from the state alone, at all members, before the first of them returns true here.
     *
     * <p>The node calls this method once, when it starts. The leader's answer holds for the whole group, so the promise
     * holds only once all members return true. Under a leader that returns false, the time leaps to the wall clocks and
     * the {@link #date} stands still. Before going back to false, let the leases end and wake by {@link #now} alone.
     */
    default boolean countsLifetimes() {
        return false;
    }

    /**
     * Receives the wall-clock date, in milliseconds since 1970, just before each {@link #onTime} while the group
     * {@linkplain #countsLifetimes counts lifetimes}. It follows the wall clocks of a majority, so it falls when those
     * are set back by over a second.
     */
    default void onDate(long millis) {
        // Most state machines need only lifetimes.
    }

    /**
     * Returns the date that the state machine was told last, or {@link #now} before the first. A state machine that
     * overrides {@link #onDate} keeps it in its state, and asks for a date {@code d} by waking at {@code now() + d -
     * date()}.
     */
    default long date() {
        return now();
    }

    /**
     * Tells this member whether a timer that it proposed now could fire over an election timeout early, so that its
     * service can refuse new leases meanwhile. That is so unless the group {@linkplain #countsLifetimes counts
     * lifetimes}, or this member leads and the clocks of a majority agree. The node's loop may call this method at any
     * time, so it must neither change the state nor read a mutable one.
     */
    default void onLag(boolean lags) {
        // Most state machines grant no leases.
    }

    /**
     * Returns what this member's own clock shows, in milliseconds since 1970. The node's loop may call it at any time,
     * so it must not read a mutable state. The default is {@code System.currentTimeMillis()}.
     */
    default long ownClock() {
        return System.currentTimeMillis();
    }

    /** Passes all calls on, for a state machine that wraps a timed one. */
    interface Delegate extends Timed {
        /** Returns the wrapped state machine. */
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
        default boolean countsLifetimes() {
            return timed().countsLifetimes();
        }

        @Override
        default void onDate(long millis) {
            timed().onDate(millis);
        }

        @Override
        default long date() {
            return timed().date();
        }

        @Override
        default void onLag(boolean lags) {
            timed().onLag(lags);
        }

        @Override
        default long ownClock() {
            return timed().ownClock();
        }
    }
}
