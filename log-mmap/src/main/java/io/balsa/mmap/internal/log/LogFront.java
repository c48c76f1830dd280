package io.balsa.mmap.internal.log;

import java.util.function.LongConsumer;

import io.balsa.mmap.internal.recovery.Recovered;
import io.balsa.mmap.internal.tail.Tail;

/**
 * Tracks the log's first index, and the one that a pending compaction or reset record announces. Earlier entries may be
 * deleted from disk only once that record is durable. Only the loop thread uses it.
 */
final class LogFront {
    /** Stands for the disk location of the announcing record itself, which is unknown until it is written. */
    static final long OWN_PLACE = -1;

    private static final long NONE = Long.MAX_VALUE;

    private final LongConsumer onMove;
    private long firstIndex;
    private long baseTerm;

    // These fields describe the newest compaction or reset record.
    private long announcedFirstIndex;
    private long announcedBaseTerm;
    private long recordPosition;
    /** The tail position after that record, or {@code NONE} if no such record awaits its force. */
    private long recordEnd = NONE;
    private long neededFrom;
    private boolean due;

    /** {@code onMove} gets the index of the entry before the log's first one, at once and after each move. */
    LogFront(Recovered recovered, LongConsumer onMove) {
        this.onMove = onMove;
        moveTo(recovered.firstIndex() - 1, recovered.baseTerm());
    }

    long firstIndex() {
        return firstIndex;
    }

    /** Returns the term of the entry before {@code firstIndex}. */
    long baseTerm() {
        return baseTerm;
    }

    /** Returns the first index that the log has once any pending compaction is complete. */
    long announcedFirstIndex() {
        return announcedFirstIndex;
    }

    /** Makes the log begin after the entry with {@code index} and {@code term}, at once. */
    void moveTo(long index, long term) {
        firstIndex = index + 1;
        baseTerm = term;
        announcedFirstIndex = firstIndex;
        announcedBaseTerm = term;
        onMove.accept(index);
    }

    /**
     * Notes a record, in the tail from {@code position} to {@code end}, which makes the log begin after the entry
     * {@code index}. It replaces an earlier announcement, even one that is due.
     *
     * @param needed the disk location from which the segments must be kept, or {@link #OWN_PLACE}
     */
    void announce(long position, long end, long index, long term, long needed) {
        announcedFirstIndex = index + 1;
        announcedBaseTerm = term;
        recordPosition = position;
        recordEnd = end;
        neededFrom = needed;
        due = false;
    }

    /**
     * Notes that the tail is durable up to the position {@code durable}. It must be called before the tail evicts the
     * records up to there.
     */
    void durable(long durable, Tail tail) {
        if (durable >= recordEnd) {
            recordEnd = NONE;
            due = true;
            if (neededFrom == OWN_PLACE) {
                neededFrom = tail.location(recordPosition);
            }
        }
    }

    /** Returns whether the announcing record is durable and {@link #move} has yet to be called. */
    boolean isDue() {
        return due;
    }

    /** Applies the announcement, and returns the disk location from which the segments must be kept. */
    long move() {
        due = false;
        moveTo(announcedFirstIndex - 1, announcedBaseTerm);
        return neededFrom;
    }
}
