package io.balsa.client.internal.message;

import static io.balsa.client.internal.message.MessageReader.DATA_HEADER;
import static io.balsa.client.internal.message.MessageReader.FIELDS;
import static io.balsa.client.internal.message.MessageReader.INTS;
import static io.balsa.client.internal.message.MessageReader.LONGS;
import static io.balsa.client.internal.message.MessageReader.SHORTS;

import io.balsa.client.wire.GroupSizeEncodingEncoder;
import io.balsa.client.wire.MessageHeaderEncoder;

/**
 * Writes a message of the schema, for the messages that every call sends: a generated encoder takes three or four
 * objects. A fixed field goes to its generated offset in the current block, which is that of the message or of the last
 * {@link #entry}.
 */
final class MessageWriter {
    private final byte[] bytes;
    private int block;
    private int position;
    private int entryLength;

    /** Writes the header of a message that has {@code restLength} bytes behind its fixed fields. */
    MessageWriter(int templateId, int blockLength, int restLength) {
        bytes = new byte[FIELDS + blockLength + restLength];
        uint16(MessageHeaderEncoder.blockLengthEncodingOffset(), blockLength);
        uint16(MessageHeaderEncoder.templateIdEncodingOffset(), templateId);
        uint16(MessageHeaderEncoder.schemaIdEncodingOffset(), MessageHeaderEncoder.SCHEMA_ID);
        uint16(MessageHeaderEncoder.versionEncodingOffset(), MessageHeaderEncoder.SCHEMA_VERSION);
        position = FIELDS;
        beginBlock(blockLength);
    }

    MessageWriter uint8(int offset, int value) {
        bytes[block + offset] = (byte) value;
        return this;
    }

    MessageWriter uint16(int offset, int value) {
        SHORTS.set(bytes, block + offset, (short) value);
        return this;
    }

    MessageWriter int32(int offset, int value) {
        INTS.set(bytes, block + offset, value);
        return this;
    }

    MessageWriter int64(int offset, long value) {
        LONGS.set(bytes, block + offset, value);
        return this;
    }

    /** Begins a group, whose entries have {@code blockLength} bytes of fixed fields each. */
    MessageWriter group(int blockLength, int count) {
        entryLength = blockLength;
        return beginBlock(GroupSizeEncodingEncoder.ENCODED_LENGTH)
            .uint16(GroupSizeEncodingEncoder.blockLengthEncodingOffset(), blockLength)
            .int32(GroupSizeEncodingEncoder.numInGroupEncodingOffset(), count);
    }

    /** Begins the group's next entry. */
    MessageWriter entry() {
        return beginBlock(entryLength);
    }

    /** Appends a field of variable length. */
    MessageWriter data(byte[] value) {
        INTS.set(bytes, position, value.length);
        System.arraycopy(value, 0, bytes, position + DATA_HEADER, value.length);
        position += DATA_HEADER + value.length;
        return this;
    }

    byte[] bytes() {
        return bytes;
    }

    private MessageWriter beginBlock(int length) {
        block = position;
        position += length;
        return this;
    }
}
