package io.balsa.mmap;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.mmap.record.EntriesDecoder;
import io.balsa.mmap.record.EntryDecoder;
import io.balsa.mmap.record.GroupSizeEncodingDecoder;
import io.balsa.raft.spi.RaftLog;
import org.agrona.DirectBuffer;

/** Walks the entries of one record, whether it holds a single entry or a run of them. A flyweight. */
final class RecordEntries {
    private static final int GROUP = Records.HEADER + EntriesDecoder.BLOCK_LENGTH;
    private static final int KIND_LENGTH = EntriesDecoder.EntryDecoder.sbeBlockLength();

    /** A record of a run without its entries. */
    static final int RUN_OVERHEAD = GROUP + GroupSizeEncodingDecoder.ENCODED_LENGTH;
    /** What an entry of a run takes beside its command: its kind and its length. */
    static final int ENTRY_OVERHEAD = KIND_LENGTH + EntriesDecoder.EntryDecoder.commandHeaderLength();

    private DirectBuffer buffer;
    private long index;
    private long lastIndex;
    private long term;
    private byte kind;
    private int offset;
    private int length;

    /** Returns whether the record holds entries, in either form. */
    static boolean areIn(DirectBuffer buffer, int record) {
        final int template = Records.templateId(buffer, record);
        return template == EntryDecoder.TEMPLATE_ID || template == EntriesDecoder.TEMPLATE_ID;
    }

    /** Returns whether the entries of a run, one at least, fill their record exactly. */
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

    private static int count(DirectBuffer buffer, int record) {
        return unsignedShort(buffer, record + GROUP + GroupSizeEncodingDecoder.numInGroupEncodingOffset());
    }

    private static int unsignedShort(DirectBuffer buffer, int at) {
        return Short.toUnsignedInt(buffer.getShort(at, LITTLE_ENDIAN));
    }

    /** Goes to the first entry of a well-formed record that holds some. */
    RecordEntries wrap(DirectBuffer bytes, int record) {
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
    boolean next() {
        if (index == lastIndex) {
            return false;
        }
        index++;
        readAt(offset + length);
        return true;
    }

    private void readAt(int entry) {
        kind = buffer.getByte(entry);
        length = unsignedShort(buffer, entry + KIND_LENGTH);
        offset = entry + ENTRY_OVERHEAD;
    }

    long index() {
        return index;
    }

    /** Returns the index of the record's last entry. */
    long lastIndex() {
        return lastIndex;
    }

    long term() {
        return term;
    }

    byte kind() {
        return kind;
    }

    DirectBuffer buffer() {
        return buffer;
    }

    /** Returns where in {@link #buffer()} the command begins. */
    int offset() {
        return offset;
    }

    int length() {
        return length;
    }
}
