package io.balsa.mmap.internal.log;

import io.balsa.mmap.internal.segment.RecordEntries;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.tail.Tail;
import io.balsa.raft.spi.RaftLog.EntryConsumer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the entries that the {@link Tail} still holds, and evicts the oldest, which the {@link ColdReader} serves from
 * then on. Only durable items may be evicted. Only the loop thread uses it.
 */
final class HotEntries {
    private final Tail tail;
    private final EntryPlaces places;
    private long head;

    HotEntries(Tail tail, EntryPlaces places) {
        this.tail = tail;
        this.places = places;
    }

    /** Returns the tail position of the oldest item. */
    long head() {
        return head;
    }

    /** Returns the last index that {@code consumer} accepted before its first refusal, or {@code first - 1}. */
    long read(long first, long last, EntryConsumer consumer) {
        long next = first;
        while (next <= last) {
            final long position = places.position(next);
            final UnsafeBuffer buffer = tail.buffer(position);
            final int record = tail.record(position);
            final long term = Records.entryTerm(buffer, record);
            if (Records.isEntry(buffer, record)) {
                if (!consumer.onEntry(next, term, Records.entryKind(buffer, record), buffer,
                    Records.commandOffset(record), Records.commandLength(buffer, record))) {
                    return next - 1;
                }
                next++;
                continue;
            }
            // The run's own count cannot be used: the run may still be open, or cut short by a truncation.
            int entry = RecordEntries.skip(buffer, record, (int) (next - Records.entryIndex(buffer, record)));
            do {
                final int offset = entry + RecordEntries.ENTRY_OVERHEAD;
                final int length = RecordEntries.lengthAt(buffer, entry);
                if (!consumer.onEntry(next, term, RecordEntries.kindAt(buffer, entry), buffer, offset, length)) {
                    return next - 1;
                }
                entry = offset + length;
                next++;
            } while (next <= last && places.position(next) == position);
        }
        return next - 1;
    }

    /** Evicts items until the tail can extend to the position {@code end}. The log ends at {@code lastIndex}. */
    void evictFor(long end, long lastIndex) {
        while (end - head > tail.capacity()) {
            evict(lastIndex);
        }
    }

    void evictAll(long appended, long lastIndex) {
        while (head != appended) {
            evict(lastIndex);
        }
    }

    private void evict(long lastIndex) {
        if (tail.recordLength(head) > 0) {
            final UnsafeBuffer buffer = tail.buffer(head);
            final int record = tail.record(head);
            if (RecordEntries.areIn(buffer, record)) {
                places.evict(Records.entryIndex(buffer, record), RecordEntries.lastIndex(buffer, record), lastIndex,
                    head);
            } else {
                places.evictOther();
            }
        }
        head = tail.next(head);
    }
}
