package io.balsa.mmap.internal.tail;

import java.nio.ByteBuffer;

import io.balsa.mmap.internal.segment.RecordEntries;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.record.CompactionEncoder;
import io.balsa.mmap.record.EntriesEncoder;
import io.balsa.mmap.record.EntryEncoder;
import io.balsa.mmap.record.RecordHeaderEncoder;
import io.balsa.mmap.record.ResetEncoder;
import io.balsa.mmap.record.TruncateEncoder;
import io.balsa.raft.spi.RaftLog;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds the newest records in memory, in a ring buffer of items. The loop thread builds records here, and entries are
 * replicated and applied from here. The log thread completes their headers and copies them to disk.
 *
 * <pre>
 *   0            4              8           16
 *  +------------+--------------+-----------+----------------------------+
 *  | item bytes | record bytes | location  | record: header, body ...   |   aligned to 8; record bytes 0: padding
 *  +------------+--------------+-----------+----------------------------+
 *   loop         loop           log thread  loop; header completed by the log thread
 * </pre>
 *
 * <p>An <i>item</i> holds one entry, a {@link TailRun run} of short ones, another record, or padding.
 *
 * <p>A <i>position</i> counts bytes since the log was opened; its low bits are the offset in the ring. The loop thread
 * alone evicts items, and only durable ones, so what the log thread reads stays where it is. The ring starts small;
 * {@code TailGrowth} replaces it.
 */
public final class Tail {
    static final int ITEM_HEADER = 16;
    private static final int ALIGNMENT = 8;
    // RECORD_LENGTH and LOCATION are byte offsets in an item's header.
    private static final int RECORD_LENGTH = 4;
    private static final int LOCATION = 8;

    /**
     * Holds the items from the position {@code from} on. Earlier items are in {@code older}, the ring that this one
     * replaced.
     */
    private static final class Ring {
        final long from;
        final int capacity;
        final ByteBuffer bytes;
        final UnsafeBuffer buffer;
        Ring older;

        Ring(long from, ByteBuffer memory, Ring older) {
            this.from = from;
            this.capacity = memory.capacity();
            this.buffer = new UnsafeBuffer(memory);
            this.bytes = memory.duplicate();
            this.older = older;
        }

        int offset(long position) {
            return (int) position & (capacity - 1);
        }
    }

    private volatile Ring newest;
    private final RecordHeaderEncoder header = new RecordHeaderEncoder();
    private final EntryEncoder entry = new EntryEncoder();
    private final EntriesEncoder entries = new EntriesEncoder();
    private final TruncateEncoder truncate = new TruncateEncoder();
    private final CompactionEncoder compaction = new CompactionEncoder();
    private final ResetEncoder reset = new ResetEncoder();

    /** Allocates the first ring, of {@code capacity} bytes, which must be a power of two. */
    public Tail(int capacity) {
        newest = new Ring(0, ByteBuffer.allocateDirect(capacity), null);
    }

    /** Returns the size of the newest ring, in bytes. */
    public int capacity() {
        return newest.capacity;
    }

    /**
     * Switches to the buffer {@code larger} for the items from {@code position} on. Earlier items stay in the old ring.
     */
    public void growAt(long position, ByteBuffer larger) {
        newest = new Ring(position, larger, newest);
    }

    /** Returns the memory of the newest ring. */
    public ByteBuffer memory() {
        return newest.buffer.byteBuffer();
    }

    /**
     * Switches back to the initial buffer {@code first} at {@code position}, and passes the larger ones to
     * {@code SpareBuffers} for reuse. All earlier items must be durable and evicted.
     */
    public void shrinkAt(long position, ByteBuffer first) {
        final Ring grown = newest;
        newest = new Ring(position, first, null);
        for (Ring ring = grown; ring != null && ring.capacity > first.capacity(); ring = ring.older) {
            final ByteBuffer memory = ring.buffer.byteBuffer();
            ring.buffer.wrap(first); // encoders still refer to this wrapper, and would keep the memory alive
            SpareBuffers.release(memory);
        }
    }

    /** Returns whether {@code head}, the position of the oldest item kept, has passed the start of the newest ring. */
    public boolean hasLapped(long head) {
        return head > newest.from;
    }

    /** Drops the older rings once {@code head} is more than the newest ring's capacity beyond them. */
    public void dropRingsBefore(long head) {
        final Ring ring = newest;
        if (ring.older != null && head - ring.from > ring.capacity) {
            ring.older = null;
        }
    }

    private Ring ringOf(long position) {
        Ring ring = newest;
        while (position < ring.from) {
            ring = ring.older;
        }
        return ring;
    }

    /** Returns the buffer that holds the item at {@code position}. */
    public UnsafeBuffer buffer(long position) {
        return ringOf(position).buffer;
    }

    /** Returns a view of the buffer that holds {@code position}. Only the writer may move its position and limit. */
    public ByteBuffer bytes(long position) {
        return ringOf(position).bytes;
    }

    /** Returns the maximum number of entries in a ring of {@code capacity} bytes. */
    public static int maxEntries(int capacity) {
        return capacity / itemLength(Records.ENTRY_OVERHEAD);
    }

    /** Returns the bytes that a record takes in the ring, with its item header and alignment. */
    public static int itemLength(int recordLength) {
        return BitUtil.align(ITEM_HEADER + recordLength, ALIGNMENT);
    }

    /**
     * Returns where an item for a record of {@code recordLength} would begin: at {@code position}, or at the ring's
     * next wrap if it does not fit before the end. It changes nothing.
     */
    public long start(long position, int recordLength) {
        final int toEnd = newest.capacity - newest.offset(position);
        return itemLength(recordLength) <= toEnd ? position : position + toEnd;
    }

    /**
     * Builds the item of an entry at {@code start}, which {@link #start} gave for {@code position}. Like every method
     * that builds an item, it pads the gap between the two, and relies on the caller to have made room.
     */
    public void putEntry(long position, long start, long index, long term, byte kind, DirectBuffer command, int offset,
                         int length) {
        final int record = claim(position, start, Records.ENTRY_OVERHEAD + length);
        entry.wrapAndApplyHeader(newest.buffer, record, header)
            .index(index).term(term).kind(kind).putCommand(command, offset, length);
        header.bodyLength(Records.ENTRY_OVERHEAD + length - Records.HEADER);
        if (kind > RaftLog.COMMAND) {
            header.version(Records.CONFIGURATION_VERSION);
        }
    }

    /** Builds the item of a run that has no entry yet. */
    void putRun(long position, long start, long firstIndex, long term) {
        final int record = claim(position, start, RecordEntries.RUN_OVERHEAD);
        entries.wrapAndApplyHeader(newest.buffer, record, header).firstIndex(firstIndex).term(term).entryCount(0);
    }

    /**
     * Writes both lengths into the header of the item whose record is at the buffer offset {@code record}. The log
     * thread must not have been given the item yet.
     */
    static void resize(UnsafeBuffer buffer, int record, int itemLength, int recordLength) {
        buffer.putInt(record - ITEM_HEADER, itemLength);
        buffer.putInt(record - ITEM_HEADER + RECORD_LENGTH, recordLength);
    }

    /** Builds the item of a truncation, which removes the entries from {@code fromIndex} on. */
    public void putTruncate(long position, long start, long fromIndex) {
        final int record = claim(position, start, Records.HEADER + TruncateEncoder.BLOCK_LENGTH);
        truncate.wrapAndApplyHeader(newest.buffer, record, header).fromIndex(fromIndex);
        header.bodyLength(TruncateEncoder.BLOCK_LENGTH);
    }

    /**
     * Builds the item of a compaction, after which the entries up to {@code baseIndex} may be deleted from disk. Here
     * {@code baseTerm} is the term at that index, and {@code lastIndex} is the log's last index now.
     */
    public void putCompaction(long position, long start, long baseIndex, long baseTerm, long lastIndex) {
        final int record = claim(position, start, Records.HEADER + CompactionEncoder.BLOCK_LENGTH);
        compaction.wrapAndApplyHeader(newest.buffer, record, header).baseIndex(baseIndex).baseTerm(baseTerm)
            .lastIndex(lastIndex);
        header.bodyLength(CompactionEncoder.BLOCK_LENGTH);
    }

    /** Builds the item of a reset, which drops all entries. The log continues after {@code baseIndex}. */
    public void putReset(long position, long start, long baseIndex, long baseTerm) {
        final int record = claim(position, start, Records.HEADER + ResetEncoder.BLOCK_LENGTH);
        reset.wrapAndApplyHeader(newest.buffer, record, header).baseIndex(baseIndex).baseTerm(baseTerm);
        header.bodyLength(ResetEncoder.BLOCK_LENGTH);
    }

    /** Returns the buffer offset of the new item's record. */
    private int claim(long position, long start, int recordLength) {
        if (start != position) {
            resize(newest.buffer, record(position), (int) (start - position), 0);
        }
        final int record = record(start);
        resize(newest.buffer, record, itemLength(recordLength), recordLength);
        return record;
    }

    /** Returns the position that follows the item at {@code position}. */
    public long next(long position) {
        final Ring ring = ringOf(position);
        return position + ring.buffer.getInt(ring.offset(position));
    }

    /** Returns the offset in {@link #buffer} of the record of the item at {@code position}. */
    public int record(long position) {
        return ringOf(position).offset(position) + ITEM_HEADER;
    }

    /** Returns the length of the record in the item at {@code position}, or 0 if the item is padding. */
    public int recordLength(long position) {
        final Ring ring = ringOf(position);
        return ring.buffer.getInt(ring.offset(position) + RECORD_LENGTH);
    }

    /**
     * Stores the disk {@linkplain io.balsa.mmap.internal.segment.IndexMap location} of the item's record. The writer
     * calls it before it reports the item as durable.
     */
    public void setLocation(long position, long location) {
        final Ring ring = ringOf(position);
        ring.buffer.putLong(ring.offset(position) + LOCATION, location);
    }

    /**
     * Returns the disk location of the item's record. The item must be durable. Items that were packed into one record
     * share that record's location.
     */
    public long location(long position) {
        final Ring ring = ringOf(position);
        return ring.buffer.getLong(ring.offset(position) + LOCATION);
    }
}
