package io.balsa.raft.internal.time;

import io.balsa.raft.spi.Timed;

/** Computes a machine's time and date from a span that has passed and from two bounds of the true date. */
public final class ElapsedTime {
    /** A date that is ahead by less waits for the clocks instead of falling. Part of what an entry means. */
    private static final long WAITS_MS = 1_000;

    private ElapsedTime() {
    }

    /** Tells the machine the date, and then the time. */
    public static void tell(Timed machine, long index, long elapsedMs, long earliestMs, long latestMs) {
        final long dateMs = dateAfter(machine.date(), elapsedMs, earliestMs, latestMs);
        final long countedMs = machine.now() + elapsedMs;
        // Decided here and not by the leader, whose machine may not have seen the last command's timer yet.
        final boolean mayLeap = machine.now() == 0 || machine.wakeAt() == Timed.NEVER;
        machine.onDate(dateMs);
        // Not to the date: the time must be the same whether or not a machine keeps one.
        machine.onTime(index, mayLeap ? Math.max(countedMs, earliestMs) : countedMs);
    }

    /** Returns the date that runs on from {@code dateMs}, and is moved only as far as the clocks prove it wrong. */
    public static long dateAfter(long dateMs, long elapsedMs, long earliestMs, long latestMs) {
        final long runMs = Math.min(dateMs + elapsedMs, latestMs);
        return Math.max(earliestMs, runMs < dateMs - WAITS_MS ? runMs : Math.max(dateMs, runMs));
    }
}
