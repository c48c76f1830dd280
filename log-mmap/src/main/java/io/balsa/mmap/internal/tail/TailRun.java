package io.balsa.mmap.internal.tail;

import io.balsa.mmap.internal.segment.RecordEntries;
import io.balsa.mmap.internal.segment.Records;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Gathers a {@linkplain RecordEntries run} of short entries in the newest item of the {@link Tail}, in their disk
 * format. The log thread can then copy, and the loop evict, a whole run at a time. Only the loop thread uses it.
 *
 * <p>The item takes at least {@link #MIN_BYTES_PER_ENTRY} for each entry, which keeps {@link Tail#maxEntries} true.
 */
public final class TailRun {
    public static final long NONE = -1;

    /** Bounds the walk to an entry within its run, and the space that a packed record leaves unused. */
    private static final int MAX_BYTES = 4 << 10;
    private static final int MIN_BYTES_PER_ENTRY = Tail.itemLength(Records.ENTRY_OVERHEAD);

    private final Tail tail;
    private UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private long start;
    private long term;
    /** The offset of the run's record in {@code buffer}. */
    private int record;
    private int recordLength;
    /** The number of entries in the open run, or 0 if no run is open. */
    private int count;
    /** The maximum length of the open run's item, in bytes. */
    private int room;

    public TailRun(Tail tail) {
        this.tail = tail;
    }

    /** Returns whether a command of {@code length} bytes is short enough to begin a run. */
    public static boolean takes(int length) {
        return length <= MAX_BYTES / 2;
    }

    /** Returns the length of the record of a run with one command. */
    public static int recordLength(int length) {
        return RecordEntries.RUN_OVERHEAD + RecordEntries.ENTRY_OVERHEAD + length;
    }

    /**
     * Begins a run at the tail position {@code at}, and pads any gap from {@code position} to there. The caller gets
     * {@code at} from {@code Tail.start}, for a record with the run's first command. The former run must be closed. The
     * new one counts as open only after its first {@code add}.
     */
    public void begin(long position, long at, long firstIndex, long ofTerm) {
        tail.putRun(position, at, firstIndex, ofTerm);
        buffer = tail.buffer(at);
        start = at;
        term = ofTerm;
        record = tail.record(at);
        recordLength = RecordEntries.RUN_OVERHEAD;
        room = Math.min(MAX_BYTES, buffer.capacity() - (record - Tail.ITEM_HEADER));
    }

    /** Ends the open run, if any. It must be called before the log thread gets the item, or another follows it. */
    public void close() {
        if (count > 0) {
            RecordEntries.putCount(buffer, record, count);
            Tail.resize(buffer, record, itemLength(recordLength, count), recordLength);
            count = 0;
        }
    }

    /**
     * Returns the tail position at which the item would end with one more command of {@code length} bytes, or
     * {@code NONE} if no open run can take that command.
     */
    public long endWith(long entryTerm, int length) {
        final int itemLength = itemLength(recordLength + RecordEntries.ENTRY_OVERHEAD + length, count + 1);
        final boolean isOpen = count > 0 && buffer.capacity() == tail.capacity(); // a larger ring begins behind it
        return isOpen && itemLength <= room && entryTerm == term ? start + itemLength : NONE;
    }

    /**
     * Adds an entry to the run, and returns the tail position at which the run's item now ends. The caller must have
     * made room for the entry.
     */
    public long add(byte kind, DirectBuffer command, int offset, int length) {
        final int entry = record + recordLength;
        buffer.putBytes(entry + RecordEntries.ENTRY_OVERHEAD, command, offset, length); // first, as it may throw
        RecordEntries.putEntryHeader(buffer, entry, kind, length);
        recordLength += RecordEntries.ENTRY_OVERHEAD + length;
        return start + itemLength(recordLength, ++count);
    }

    /** Returns the tail position of the item of the run that was begun last. */
    public long start() {
        return start;
    }

    private static int itemLength(int recordLength, int entries) {
        return Math.max(Tail.itemLength(recordLength), entries * MIN_BYTES_PER_ENTRY);
    }
}
