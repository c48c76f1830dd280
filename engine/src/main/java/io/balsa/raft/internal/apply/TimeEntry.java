package io.balsa.raft.internal.apply;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.raft.Feed;
import io.balsa.raft.internal.peer.FieldRanges;
import io.balsa.raft.internal.time.ElapsedTime;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Timed;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Writes, reads and applies the two forms of a {@link RaftLog#TIME} entry, which differ in length. All numbers are
 * milliseconds in 8 bytes, lowest byte first.
 *
 * <pre>
 *   from {@link Levels#SESSIONS}         time since 1970
 *   from {@link Levels#MONOTONIC_TIME}   elapsed  earliest  latest
 * </pre>
 *
 * The leader chooses the form, and members go by the form alone, whatever their own state machines would ask for.
 * {@code elapsed} has passed since the previous time entry, by the leader's monotonic clock. The true date lies between
 * {@code earliest} and {@code latest} if most clocks are right; an unknown bound is the least or the greatest number.
 */
final class TimeEntry {
    private TimeEntry() {
    }

    /** Writes an entry with the time since 1970 at offset 0, and returns its length in bytes. */
    static int putAbsolute(MutableDirectBuffer entry, long millis) {
        entry.putLong(0, millis, LITTLE_ENDIAN);
        return FieldRanges.ABSOLUTE_TIME_BYTES;
    }

    /**
     * Writes an entry with the elapsed time and the bounds of the date at offset 0, and returns its length in bytes.
     */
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
        ElapsedTime.tell(machine, index, entry.getLong(offset, LITTLE_ENDIAN),
            entry.getLong(offset + Long.BYTES, LITTLE_ENDIAN), entry.getLong(offset + 2 * Long.BYTES, LITTLE_ENDIAN));
    }

    /**
     * Returns the entry as consumers of the feed of applied entries see it. The absolute form gets an elapsed time of
     * -1, and {@code Long.MAX_VALUE} as its latest date.
     */
    static Feed.Time<byte[]> read(long index, long term, DirectBuffer entry, int offset, int length) {
        final long first = entry.getLong(offset, LITTLE_ENDIAN);
        return length == FieldRanges.ABSOLUTE_TIME_BYTES ? new Feed.Time<>(index, term, first, -1, Long.MAX_VALUE)
            : new Feed.Time<>(index, term, entry.getLong(offset + Long.BYTES, LITTLE_ENDIAN), first,
                entry.getLong(offset + 2 * Long.BYTES, LITTLE_ENDIAN));
    }
}
