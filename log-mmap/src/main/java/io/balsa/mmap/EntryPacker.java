package io.balsa.mmap;

import java.nio.ByteBuffer;

import io.balsa.mmap.record.EntriesEncoder;
import io.balsa.mmap.record.RecordHeaderEncoder;
import org.agrona.concurrent.UnsafeBuffer;

/** Packs a run of short entries from the {@link Tail} into one record. Belongs to the log thread. */
final class EntryPacker {
    /** The longest record. A cold read of one entry reads and verifies that much at most. */
    static final int MOST_BYTES = 16 << 10;

    private final Tail tail;
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(MOST_BYTES);
    private final UnsafeBuffer record = new UnsafeBuffer(bytes);
    private final RecordHeaderEncoder header = new RecordHeaderEncoder();
    private final EntriesEncoder entries = new EntriesEncoder();
    private long lastEntry;

    EntryPacker(Tail tail) {
        this.tail = tail;
    }

    /**
     * Packs the entries from an item on, as long as they have its term and fit.
     *
     * @param from  the position of an item that is no padding
     * @param until the position before which items may be read
     * @return the position behind what was packed: {@code from} if that item needs a record of its own
     */
    long pack(long from, long until) {
        final UnsafeBuffer first = tail.buffer(from);
        if (!Records.isEntry(first, tail.record(from))) {
            return from;
        }
        final long term = Records.entryTerm(first, tail.record(from));
        final EntriesEncoder.EntryEncoder entry = entries.wrapAndApplyHeader(record, 0, header)
            .firstIndex(Records.entryIndex(first, tail.record(from))).term(term)
            .entryCount(EntriesEncoder.EntryEncoder.countMaxValue());
        long position = from;
        while (position != until && (tail.recordLength(position) == 0 || add(entry, position, term))) {
            position = tail.next(position);
        }
        entry.resetCountToIndex();
        header.bodyLength(entries.encodedLength()).version(Records.ENTRIES_VERSION);
        return position;
    }

    private boolean add(EntriesEncoder.EntryEncoder entry, long position, long term) {
        final UnsafeBuffer buffer = tail.buffer(position);
        final int item = tail.record(position);
        if (!Records.isEntry(buffer, item) || Records.entryTerm(buffer, item) != term) {
            return false;
        }
        final int length = Records.commandLength(buffer, item);
        if (entries.limit() + RecordEntries.ENTRY_OVERHEAD + length > MOST_BYTES) {
            return false;
        }
        entry.next().kind(Records.entryKind(buffer, item)).putCommand(buffer, Records.commandOffset(item), length);
        lastEntry = position;
        return true;
    }

    /** Returns the buffer that begins with the record. */
    UnsafeBuffer record() {
        return record;
    }

    /** Returns a view of that buffer whose limits the caller may move. */
    ByteBuffer bytes() {
        return bytes;
    }

    int length() {
        return entries.limit();
    }

    /** Returns the position in the tail of the last entry that was packed. */
    long lastEntry() {
        return lastEntry;
    }
}
