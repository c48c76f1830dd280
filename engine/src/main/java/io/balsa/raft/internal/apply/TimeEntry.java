package io.balsa.raft.internal.apply;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.raft.internal.peer.FieldRanges;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Timed;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Writes and applies the two forms of a {@link RaftLog#TIME} entry, which differ in length. All numbers are
 * milliseconds in 8 bytes, lowest byte first.
 *
 * <pre>
 *   from {@link Levels#SESSIONS}         time since 1970
 *   from {@link Levels#MONOTONIC_TIME}   elapsed  earliest  latest
 * </pre>
 *
 * The leader chooses the form, and members go by the form alone, whatever their own machines would ask for.
 * {@code elapsed} has passed since the entry before, by the leader's monotonic clock. The true date lies between
 * {@code earliest} and {@code latest} if most clocks are right; an unknown bound is the least or the greatest number.
 */
final class TimeEntry {
    /** A date that is ahead by less waits for the clocks instead of falling. Part of what an entry means. */
    private static final long WAITS_MS = 1_000;

    private TimeEntry() {
    }

    /** Returns the length. */
    static int putAbsolute(MutableDirectBuffer entry, long millis) {
        entry.putLong(0, millis, LITTLE_ENDIAN);
        return FieldRanges.ABSOLUTE_TIME_BYTES;
    }

    /** Returns the length. */
    static int putElapsed(MutableDirectBuffer entry, long elapsedMs, long earliestMs, long latestMs) {
        entry.putLong(0, elapsedMs, LITTLE_ENDIAN);
        entry.putLong(Long.BYTES, earliestMs, LITTLE_ENDIAN);
        entry.putLong(2 * Long.BYTES, latestMs, LITTLE_ENDIAN);
        return FieldRanges.ELAPSED_TIME_BYTES;
    }

    static void apply(Timed machine, long index, DirectBuffer entry, int offset, int length) {
        if (length == FieldRanges.ABSOLUTE_TIME_BYTES) {
            machine.onTime(index, entry.getLong(offset, LITTLE_ENDIAN));
            return;
        }
        final long elapsedMs = entry.getLong(offset, LITTLE_ENDIAN);
        final long earliestMs = entry.getLong(offset + Long.BYTES, LITTLE_ENDIAN);
        final long dateMs =
            dateAfter(machine.date(), elapsedMs, earliestMs, entry.getLong(offset + 2 * Long.BYTES, LITTLE_ENDIAN));
        final long countedMs = machine.now() + elapsedMs;
        // Decided here and not by the leader, whose machine may not have seen the last command's timer yet.
        final boolean mayLeap = machine.now() == 0 || machine.wakeAt() == Timed.NEVER;
        machine.onDate(dateMs);
        // Not to the date: the time must be the same whether or not a machine keeps one.
        machine.onTime(index, mayLeap ? Math.max(countedMs, earliestMs) : countedMs);
    }

    /** Returns the date that runs on from {@code dateMs}, and is moved only as far as the clocks prove it wrong. */
    static long dateAfter(long dateMs, long elapsedMs, long earliestMs, long latestMs) {
        final long runMs = Math.min(dateMs + elapsedMs, latestMs);
        return Math.max(earliestMs, runMs < dateMs - WAITS_MS ? runMs : Math.max(dateMs, runMs));
    }
}
