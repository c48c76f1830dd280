package io.balsa.mmap.internal.segment;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.mmap.record.EntriesDecoder;
import io.balsa.mmap.record.EntryDecoder;
import io.balsa.mmap.record.GroupSizeEncodingDecoder;
import io.balsa.raft.spi.RaftLog;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Walks the entries of one record, whether it holds a single entry or a <i>run</i>: consecutive entries of one term. An
 * instance is a flyweight. The parameters {@code record} and {@code entry} are offsets in the buffer.
 */
public final class RecordEntries {
    // GROUP and COUNT are offsets in a run's record: of the header of its SBE group, and of the number of entries.
    private static final int GROUP = Records.HEADER + EntriesDecoder.BLOCK_LENGTH;
    private static final int COUNT = GROUP + GroupSizeEncodingDecoder.numInGroupEncodingOffset();
    private static final int KIND_LENGTH = EntriesDecoder.EntryDecoder.sbeBlockLength();

    /** The length of a run's record without its entries. */
    public static final int RUN_OVERHEAD = GROUP + GroupSizeEncodingDecoder.ENCODED_LENGTH;
    /** The bytes that precede each command in a run: the entry's kind and length. */
    public static final int ENTRY_OVERHEAD = KIND_LENGTH + EntriesDecoder.EntryDecoder.commandHeaderLength();

    private DirectBuffer buffer;
    private long index;
    private long lastIndex;
    private long term;
    private byte kind;
    private int offset;
    private int length;

    /** Returns whether the record holds entries, in either form. */
    public static boolean areIn(DirectBuffer buffer, int record) {
        final int template = Records.templateId(buffer, record);
        return template == EntryDecoder.TEMPLATE_ID || template == EntriesDecoder.TEMPLATE_ID;
    }

    /** Returns whether the entries of a run, one at least, are in range and fill their record exactly. */
    static boolean isWellFormedRun(DirectBuffer buffer, int record) {
        final long end = record + Records.recordLength(buffer, record);
        if (end < record + RUN_OVERHEAD || unsignedShort(buffer, record + GROUP) != KIND_LENGTH) {
            return false;
        }
        final int count = count(buffer, record);
        int at = record + RUN_OVERHEAD;
        for (int i = 0; i < count; i++) {
            if (at + ENTRY_OVERHEAD > end || buffer.getByte(at) < RaftLog.NO_OP) {
                return false;
            }
            at += ENTRY_OVERHEAD + unsignedShort(buffer, at + KIND_LENGTH);
        }
        return count > 0 && at == end && Records.entryIndex(buffer, record) <= Long.MAX_VALUE - count;
    }

    /** Returns the index of the last entry of a record that holds some, in either form. */
    public static long lastIndex(DirectBuffer buffer, int record) {
        return Records.entryIndex(buffer, record) + (Records.isEntry(buffer, record) ? 0 : count(buffer, record) - 1);
    }

    /**
     * Returns the buffer offset of the entry that follows the first {@code entries} entries of the run at
     * {@code record}.
     */
    public static int skip(DirectBuffer buffer, int record, int entries) {
        int entry = record + RUN_OVERHEAD;
        for (int i = 0; i < entries; i++) {
            entry += ENTRY_OVERHEAD + lengthAt(buffer, entry);
        }
        return entry;
    }

    /** Returns the kind of the entry at the offset {@code entry}, which must belong to a run. */
    public static byte kindAt(DirectBuffer buffer, int entry) {
        return buffer.getByte(entry);
    }

    /** Returns the command length of the entry at the offset {@code entry}, which must belong to a run. */
    public static int lengthAt(DirectBuffer buffer, int entry) {
        return unsignedShort(buffer, entry + KIND_LENGTH);
    }

    /** Writes the kind and the command length of a run's entry at the offset {@code entry}. */
    public static void putEntryHeader(MutableDirectBuffer buffer, int entry, byte kind, int length) {
        buffer.putByte(entry, kind);
        buffer.putShort(entry + KIND_LENGTH, (short) length, LITTLE_ENDIAN);
    }

    /** Sets the number of entries of the run at {@code record}. */
    public static void putCount(MutableDirectBuffer buffer, int record, int count) {
        buffer.putShort(record + COUNT, (short) count, LITTLE_ENDIAN);
    }

    private static int count(DirectBuffer buffer, int record) {
        return unsignedShort(buffer, record + COUNT);
    }

    private static int unsignedShort(DirectBuffer buffer, int at) {
        return Short.toUnsignedInt(buffer.getShort(at, LITTLE_ENDIAN));
    }

    /** Positions this flyweight at the first entry of {@code record}, which must be well-formed and hold entries. */
    public RecordEntries wrap(DirectBuffer bytes, int record) {
        buffer = bytes;
        index = Records.entryIndex(bytes, record);
        term = Records.entryTerm(bytes, record);
        if (Records.isEntry(bytes, record)) {
            lastIndex = index;
            kind = Records.entryKind(bytes, record);
            offset = Records.commandOffset(record);
            length = Records.commandLength(bytes, record);
        } else {
            lastIndex = index + count(bytes, record) - 1;
            readAt(record + RUN_OVERHEAD);
        }
        return this;
    }

    /** Goes to the next entry. Returns false, and stays, at the last one. */
    public boolean next() {
        if (index == lastIndex) {
            return false;
        }
        index++;
        readAt(offset + length);
        return true;
    }

    /** The caller sets {@code index}. */
    private void readAt(int entry) {
        kind = kindAt(buffer, entry);
        length = lengthAt(buffer, entry);
        offset = entry + ENTRY_OVERHEAD;
    }

    public long index() {
        return index;
    }

    /** Returns the index of the record's last entry. */
    public long lastIndex() {
        return lastIndex;
    }

    public long term() {
        return term;
    }

    public byte kind() {
        return kind;
    }

    public DirectBuffer buffer() {
        return buffer;
    }

    /** Returns where in {@link #buffer()} the command begins. */
    public int offset() {
        return offset;
    }

    /** Returns the length of the current entry's command. */
    public int length() {
        return length;
    }
}
