package io.balsa.mapreduce.wire;

import java.nio.ByteOrder;
import java.util.List;

import org.agrona.DirectBuffer;

/**
 * Checks the lengths and counts of a message against its end, since the generated decoders allocate by them on trust.
 * A message of mapreduce.xml, and each element of a group, is a block of fixed fields, then groups, then data.
 *
 * @param block the least length of the block
 * @param data  how many fields of variable length follow the groups
 */
record Layout(int block, List<Layout> groups, int data) {
    private static final int NO_DATA = 0;
    private static final Layout TEXT = layout(0, 1);
    private static final Layout COUNTER = layout(MapDoneDecoder.CountersDecoder.sbeBlockLength(), 1);
    private static final Layout ATTEMPT = layout(RenewDecoder.RunningDecoder.sbeBlockLength(), NO_DATA);

    /**
     * Returns the header of a message that is safe to decode.
     *
     * @throws IllegalArgumentException when it is cut off, damaged, or of an unknown kind
     */
    static MessageHeaderDecoder checkedHeader(DirectBuffer buffer, int offset, int length) {
        require(length >= MessageHeaderDecoder.ENCODED_LENGTH);
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
        of(header.templateId()).skip(buffer, offset + header.encodedLength(), header.blockLength(), offset + length);
        return header;
    }

    private static Layout of(int templateId) {
        return switch (templateId) {
            case SubmitDecoder.TEMPLATE_ID ->
                layout(SubmitDecoder.BLOCK_LENGTH, 1, layout(SubmitDecoder.SplitsDecoder.sbeBlockLength(), 1));
            case ClaimDecoder.TEMPLATE_ID -> layout(ClaimDecoder.levelEncodingOffset(), NO_DATA);
            case ClaimBackupDecoder.TEMPLATE_ID -> layout(ClaimBackupDecoder.BLOCK_LENGTH, NO_DATA);
            case MapDoneDecoder.TEMPLATE_ID -> layout(MapDoneDecoder.BLOCK_LENGTH, NO_DATA,
                layout(MapDoneDecoder.RunsDecoder.sbeBlockLength(), NO_DATA), COUNTER, TEXT);
            case ReduceDoneDecoder.TEMPLATE_ID -> layout(ReduceDoneDecoder.BLOCK_LENGTH, NO_DATA,
                layout(ReduceDoneDecoder.OutputsDecoder.sbeBlockLength(), 2), COUNTER);
            case TaskFailedDecoder.TEMPLATE_ID -> layout(TaskFailedDecoder.BLOCK_LENGTH, 1);
            case RunLostDecoder.TEMPLATE_ID -> layout(RunLostDecoder.BLOCK_LENGTH, 1);
            case CancelDecoder.TEMPLATE_ID -> layout(CancelDecoder.BLOCK_LENGTH, NO_DATA);
            case ExpireDecoder.TEMPLATE_ID -> layout(ExpireDecoder.BLOCK_LENGTH, NO_DATA);
            case PublishedDecoder.TEMPLATE_ID -> layout(PublishedDecoder.BLOCK_LENGTH, 1);
            case ForgetDecoder.TEMPLATE_ID -> layout(ForgetDecoder.BLOCK_LENGTH, NO_DATA);
            case RenewDecoder.TEMPLATE_ID -> layout(RenewDecoder.BLOCK_LENGTH, NO_DATA, ATTEMPT);
            case LookDecoder.TEMPLATE_ID -> layout(LookDecoder.BLOCK_LENGTH, NO_DATA);
            case RunMapDecoder.TEMPLATE_ID -> layout(RunMapDecoder.BLOCK_LENGTH, 2);
            case RunReduceDecoder.TEMPLATE_ID -> layout(RunReduceDecoder.BLOCK_LENGTH, 1,
                layout(RunReduceDecoder.RunsDecoder.sbeBlockLength(), NO_DATA));
            case NothingDecoder.TEMPLATE_ID -> layout(NothingDecoder.BLOCK_LENGTH, NO_DATA);
            case HeardDecoder.TEMPLATE_ID -> layout(HeardDecoder.BLOCK_LENGTH, NO_DATA);
            case RefusedDecoder.TEMPLATE_ID, NotLeaderDecoder.TEMPLATE_ID -> TEXT;
            case RenewedDecoder.TEMPLATE_ID -> layout(RenewedDecoder.BLOCK_LENGTH, NO_DATA, ATTEMPT);
            case SeenDecoder.TEMPLATE_ID -> layout(SeenDecoder.BLOCK_LENGTH, NO_DATA,
                layout(SeenDecoder.JobsDecoder.sbeBlockLength(), 2,
                    layout(SeenDecoder.JobsDecoder.PhasesDecoder.sbeBlockLength(), NO_DATA), COUNTER, TEXT));
            default -> throw new IllegalArgumentException("a message of kind " + templateId
                + ", which this version does not know; upgrade this process");
        };
    }

    private static Layout layout(int block, int data, Layout... groups) {
        return new Layout(block, List.of(groups), data);
    }

    /** Returns where the message or element ends that begins at {@code from}. */
    private int skip(DirectBuffer buffer, int from, int actualBlock, int end) {
        require(actualBlock >= block);
        int at = behind(from, actualBlock, end);
        for (final Layout element : groups) {
            final GroupSizeEncodingDecoder size = new GroupSizeEncodingDecoder().wrap(buffer, at);
            at = behind(at, size.encodedLength(), end);
            require(size.numInGroup() <= GroupSizeEncodingDecoder.numInGroupMaxValue());
            for (int left = size.numInGroup(); left > 0; left--) {
                at = element.skip(buffer, at, size.blockLength(), end);
            }
        }
        for (int left = data; left > 0; left--) {
            final int bytes = behind(at, Integer.BYTES, end);
            at = behind(bytes, buffer.getInt(at, ByteOrder.LITTLE_ENDIAN), end);
        }
        return at;
    }

    private static int behind(int at, int length, int end) {
        require(length >= 0 && length <= end - at);
        return at + length;
    }

    /** Refuses the message unless this holds. */
    static void require(boolean holds) {
        if (!holds) {
            throw new IllegalArgumentException("a message that is cut off or damaged; check that its sender is Balsa");
        }
    }
}
