package io.balsa.mmap.internal.tail;

import java.nio.ByteBuffer;

import io.balsa.mmap.internal.segment.RecordEntries;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.record.EntriesEncoder;
import io.balsa.mmap.record.RecordHeaderEncoder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Packs consecutive short entries from the items of the {@link Tail} into one record. Only the
 * {@linkplain Progress writer} uses it.
 */
public final class EntryPacker {
    /** The maximum length of a packed record, which bounds the bytes verified to read one of its entries from disk. */
    public static final int MAX_BYTES = 16 << 10;

    private final Tail tail;
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(MAX_BYTES);
    private final UnsafeBuffer record = new UnsafeBuffer(bytes);
    private final RecordHeaderEncoder header = new RecordHeaderEncoder();
    private final EntriesEncoder entries = new EntriesEncoder();
    private final RecordEntries source = new RecordEntries();
    private int length;
    private int count;
    private long lastEntry;

    public EntryPacker(Tail tail) {
        this.tail = tail;
    }

    /**
     * Copies consecutive entries, from the item at {@code from} on, into one record, while they share a term and fit.
     * It skips padding, never splits an item, and stops at an item without entries. Even a lone entry is packed. The
     * caller completes the record's header and checksum. A call that packs nothing may still overwrite the previous
     * record.
     *
     * @param from  the position of an item that is no padding
     * @param until the position before which items may be read
     * @return the position after the packed items and any padding behind them, or {@code from} if the first item holds
     *     no entries or is too long, and so needs a record of its own
     */
    public long pack(long from, long until) {
        final UnsafeBuffer first = tail.buffer(from);
        if (!RecordEntries.areIn(first, tail.record(from))) {
            return from;
        }
        final long firstIndex = Records.entryIndex(first, tail.record(from));
        final long term = Records.entryTerm(first, tail.record(from));
        entries.wrapAndApplyHeader(record, 0, header).firstIndex(firstIndex).term(term).entryCount(0);
        length = RecordEntries.RUN_OVERHEAD;
        count = 0;
        long position = from;
        while (position != until && (tail.recordLength(position) == 0 || add(position, term))) {
            position = tail.next(position);
        }
        RecordEntries.putCount(record, 0, count);
        header.bodyLength(length - Records.HEADER).version(Records.ENTRIES_VERSION);
        return position;
    }

    /** Returns false, and copies nothing, if the item holds no entries, has another term or does not fit. */
    private boolean add(long position, long term) {
        final UnsafeBuffer buffer = tail.buffer(position);
        final int item = tail.record(position);
        if (!RecordEntries.areIn(buffer, item) || Records.entryTerm(buffer, item) != term) {
            return false;
        }
        source.wrap(buffer, item);
        final int rest = item + tail.recordLength(position) - source.offset();
        if (length + RecordEntries.ENTRY_OVERHEAD + rest > MAX_BYTES) {
            return false;
        }
        RecordEntries.putEntryHeader(record, length, source.kind(), source.length());
        record.putBytes(length + RecordEntries.ENTRY_OVERHEAD, buffer, source.offset(), rest);
        length += RecordEntries.ENTRY_OVERHEAD + rest;
        count += (int) (source.lastIndex() - source.index()) + 1;
        lastEntry = position;
        return true;
    }

    /** Returns the buffer that holds the last packed record at offset 0. */
    public UnsafeBuffer record() {
        return record;
    }

    /** Returns a view of {@link #record()} whose position and limit the caller may move. */
    public ByteBuffer bytes() {
        return bytes;
    }

    /** Returns the length of the last packed record, with its header. */
    public int length() {
        return length;
    }

    /** Returns the position in the tail of the last item that was packed. */
    public long lastEntry() {
        return lastEntry;
    }
}
