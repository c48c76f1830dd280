package io.balsa.mmap.internal.segment;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

import io.balsa.mmap.record.CompactionDecoder;
import io.balsa.mmap.record.EntryDecoder;
import io.balsa.mmap.record.EntryEncoder;
import io.balsa.mmap.record.RecordHeaderDecoder;
import io.balsa.mmap.record.RecordHeaderEncoder;
import io.balsa.mmap.record.ResetDecoder;
import io.balsa.mmap.record.TruncateDecoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Reads single fields of a log record, and computes its checksum. The generated codecs handle whole records; these
 * methods serve code that needs one field of many records. The parameter {@code record} is the record's offset in
 * {@code buffer}. A method that reads a field does not check the record's type.
 */
public final class Records {
    public static final int HEADER = RecordHeaderEncoder.ENCODED_LENGTH;
    /** The length of a single-entry record without its command. */
    public static final int ENTRY_OVERHEAD = HEADER + EntryEncoder.BLOCK_LENGTH + EntryEncoder.commandHeaderLength();
    /**
     * The header version of an entry that is neither a command nor a no-op. A single command or no-op keeps the
     * schema's version, so that older programs can read a log without configuration entries and packed
     * {@linkplain RecordEntries runs}.
     */
    public static final int CONFIGURATION_VERSION = 3;
    /** The version in the header of a record of several entries, and the newest that is read. */
    public static final int ENTRIES_VERSION = 4;

    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    // The following constants are byte offsets from the start of a record.
    private static final int CRC = RecordHeaderDecoder.crc32cEncodingOffset();
    private static final int BODY_LENGTH = RecordHeaderDecoder.bodyLengthEncodingOffset();
    private static final int TEMPLATE = RecordHeaderDecoder.templateIdEncodingOffset();
    private static final int STORE_TAG = RecordHeaderDecoder.storeTagEncodingOffset();
    private static final int RECORD_SEQ = RecordHeaderDecoder.recordSeqEncodingOffset();
    private static final int INDEX = HEADER + EntryDecoder.indexEncodingOffset();
    private static final int TERM = HEADER + EntryDecoder.termEncodingOffset();
    private static final int KIND = HEADER + EntryDecoder.kindEncodingOffset();
    private static final int FROM_INDEX = HEADER + TruncateDecoder.fromIndexEncodingOffset();
    private static final int COMPACTED_TO = HEADER + CompactionDecoder.baseIndexEncodingOffset();
    private static final int COMPACTED_TERM = HEADER + CompactionDecoder.baseTermEncodingOffset();
    private static final int COMPACTED_LAST = HEADER + CompactionDecoder.lastIndexEncodingOffset();
    private static final int RESET_TO = HEADER + ResetDecoder.baseIndexEncodingOffset();
    private static final int RESET_TERM = HEADER + ResetDecoder.baseTermEncodingOffset();
    private static final int COMMAND_LENGTH = HEADER + EntryDecoder.BLOCK_LENGTH;
    private static final int SUMMED_FROM = CRC + Integer.BYTES;

    private Records() {
    }

    /**
     * Computes the tag that every record of one segment of one store carries. When recovery scans for records, the tag
     * tells them from a command that contains a copy of other records.
     */
    public static int storeTag(long storeId, int segment) {
        long mixed = (storeId ^ segment * 0x9E37_79B9_7F4A_7C15L) * 0xBF58_476D_1CE4_E5B9L;
        mixed = (mixed ^ mixed >>> 29) * 0x94D0_49BB_1331_11EBL;
        // The tag is never 0, so a blank page cannot match.
        return (int) (mixed >>> 32) | 1;
    }

    /**
     * Computes the checksum that the record should carry, over all its bytes after the checksum field. It changes the
     * position and limit of {@code view}.
     */
    public static int crc(CRC32C crc, ByteBuffer view, int record, int recordLength) {
        view.limit(record + recordLength).position(record + SUMMED_FROM);
        crc.reset();
        crc.update(view);
        return (int) crc.getValue();
    }

    public static void setCrc(MutableDirectBuffer buffer, int record, int crc) {
        buffer.putInt(record + CRC, crc, ORDER);
    }

    public static int storedCrc(DirectBuffer buffer, int record) {
        return buffer.getInt(record + CRC, ORDER);
    }

    /** Returns the length of header and body, which cannot be trusted until the checksum is verified. */
    public static long recordLength(DirectBuffer buffer, int record) {
        return HEADER + (buffer.getInt(record + BODY_LENGTH, ORDER) & 0xFFFF_FFFFL);
    }

    /** Returns the record's type, as the {@code TEMPLATE_ID} of its codec. */
    public static int templateId(DirectBuffer buffer, int record) {
        return buffer.getShort(record + TEMPLATE, ORDER) & 0xFFFF;
    }

    public static int storedTag(DirectBuffer buffer, int record) {
        return buffer.getInt(record + STORE_TAG, ORDER);
    }

    /** Returns the offset of the store tag within a record. */
    static int tagOffset() {
        return STORE_TAG;
    }

    /** Returns the record's sequence number, which counts records of every type and is no log index. */
    public static long recordSeq(DirectBuffer buffer, int record) {
        return buffer.getLong(record + RECORD_SEQ, ORDER);
    }

    /** Returns whether the record has the single-entry form. It is false for a packed run of entries. */
    public static boolean isEntry(DirectBuffer buffer, int record) {
        return templateId(buffer, record) == EntryDecoder.TEMPLATE_ID;
    }

    /** Returns the index of the record's first entry, for a single entry as for a run. */
    public static long entryIndex(DirectBuffer buffer, int record) {
        return buffer.getLong(record + INDEX, ORDER);
    }

    public static long entryTerm(DirectBuffer buffer, int record) {
        return buffer.getLong(record + TERM, ORDER);
    }

    /** Returns the first index that a truncation record removes. */
    public static long truncatedFrom(DirectBuffer buffer, int record) {
        return buffer.getLong(record + FROM_INDEX, ORDER);
    }

    /** Returns the last index that a compaction record drops. */
    public static long compactedTo(DirectBuffer buffer, int record) {
        return buffer.getLong(record + COMPACTED_TO, ORDER);
    }

    /** Returns the term of the last entry that a compaction record drops. */
    public static long compactedTerm(DirectBuffer buffer, int record) {
        return buffer.getLong(record + COMPACTED_TERM, ORDER);
    }

    /** Returns the log's last index at the time of a compaction record. */
    public static long compactedLast(DirectBuffer buffer, int record) {
        return buffer.getLong(record + COMPACTED_LAST, ORDER);
    }

    /** Returns the base index of a reset record. The log continues with the index after it. */
    public static long resetTo(DirectBuffer buffer, int record) {
        return buffer.getLong(record + RESET_TO, ORDER);
    }

    /** Returns the term at the base index of a reset record. */
    public static long resetTerm(DirectBuffer buffer, int record) {
        return buffer.getLong(record + RESET_TERM, ORDER);
    }

    /** Returns the kind of the entry. The record must have the single-entry form. */
    public static byte entryKind(DirectBuffer buffer, int record) {
        return buffer.getByte(record + KIND);
    }

    /** Returns the length of the command. The record must have the single-entry form. */
    public static int commandLength(DirectBuffer buffer, int record) {
        return buffer.getInt(record + COMMAND_LENGTH, ORDER);
    }

    /** Returns the buffer offset of the command. The record must have the single-entry form. */
    public static int commandOffset(int record) {
        return record + ENTRY_OVERHEAD;
    }
}
