package io.balsa.mmap.internal.segment;

import io.balsa.mmap.record.CloseDecoder;
import io.balsa.mmap.record.CompactionDecoder;
import io.balsa.mmap.record.EntriesDecoder;
import io.balsa.mmap.record.EntryDecoder;
import io.balsa.mmap.record.ResetDecoder;
import io.balsa.mmap.record.SegmentHeaderDecoder;
import io.balsa.mmap.record.TruncateDecoder;
import io.balsa.raft.spi.RaftLog;
import org.agrona.DirectBuffer;

/**
 * Checks the body of a record before its fields are used. A right checksum shows only that the bytes are those that
 * were written, and not that they are valid.
 */
public final class RecordBodies {
    private RecordBodies() {
    }

    /**
     * Returns whether the record holds all fields of its kind, with values in range; true for an unknown kind.
     *
     * @param buffer holds all of the record
     */
    public static boolean isWellFormed(DirectBuffer buffer, int record) {
        final long body = Records.recordLength(buffer, record) - Records.HEADER;
        return switch (Records.templateId(buffer, record)) {
            case EntryDecoder.TEMPLATE_ID -> isEntry(buffer, record);
            case EntriesDecoder.TEMPLATE_ID -> RecordEntries.isWellFormedRun(buffer, record)
                && isPosition(Records.entryIndex(buffer, record), Records.entryTerm(buffer, record));
            case SegmentHeaderDecoder.TEMPLATE_ID -> body >= SegmentHeaderDecoder.BLOCK_LENGTH;
            case CloseDecoder.TEMPLATE_ID -> body >= CloseDecoder.BLOCK_LENGTH;
            case TruncateDecoder.TEMPLATE_ID -> body >= TruncateDecoder.BLOCK_LENGTH;
            case CompactionDecoder.TEMPLATE_ID -> body >= CompactionDecoder.BLOCK_LENGTH
                && isPosition(Records.compactedTo(buffer, record), Records.compactedTerm(buffer, record));
            case ResetDecoder.TEMPLATE_ID -> body >= ResetDecoder.BLOCK_LENGTH
                && isPosition(Records.resetTo(buffer, record), Records.resetTerm(buffer, record));
            default -> true;
        };
    }

    private static boolean isEntry(DirectBuffer buffer, int record) {
        final long command = Records.recordLength(buffer, record) - Records.ENTRY_OVERHEAD;
        return command >= 0 && command == Records.commandLength(buffer, record)
            && isPosition(Records.entryIndex(buffer, record), Records.entryTerm(buffer, record))
            && Records.entryKind(buffer, record) >= RaftLog.NO_OP;
    }

    private static boolean isPosition(long index, long term) {
        return index >= 0 && index < Long.MAX_VALUE && term >= 0;
    }
}
