package io.balsa.raft.shared;

import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Timed;

/**
 * Marks a state machine whose lifetimes also count a <i>gap</i>, the time in which its whole group was down, from
 * {@link Levels#GAPS} on. It must {@linkplain Timed#countsLifetimes count lifetimes} and keep the date. Its group
 * rises to that level by itself, and no further, once all members answer and know it.
 */
public interface CountsGaps {
    /** Stands for a missing bound of the date. */
    long UNBOUNDED = Long.MAX_VALUE;

    /** Returns whether this state machine has the mark, or wraps one that has. */
    static boolean is(Timed machine) {
        return machine instanceof CountsGaps marked && marked.countsGaps();
    }

    /** Returns true, unless a wrapper overrides it. */
    default boolean countsGaps() {
        return true;
    }

    /**
     * Receives a date that the true one had not passed at the next {@link Timed#onTime}, or {@link #UNBOUNDED}. From
     * {@link Levels#GAPS} on it is part of the state and of snapshots. Below that level the state machine ignores it.
     */
    void onLatestDate(long millis);

    /** Returns the bound that the state holds, or {@link #UNBOUNDED}. */
    long latestDate();

    /**
     * Tells this member, once, that its time includes any gap before its start. The node's loop may call this method
     * at any time, so it must neither change the state nor read a mutable one.
     */
    void onGapCounted();
}
