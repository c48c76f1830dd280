package io.balsa.client.internal.message;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

import io.balsa.client.wire.GroupSizeEncodingDecoder;
import io.balsa.client.wire.MessageHeaderDecoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Walks through a message of the schema, and checks each length before it is used. The generated decoders trust their
 * input, so they read only the fixed fields. Every method throws {@link MalformedException}.
 */
public final class MessageReader {
    /** Where the fixed fields begin. */
    public static final int FIELDS = MessageHeaderDecoder.ENCODED_LENGTH;
    /** The bytes before a field of variable length. */
    public static final int DATA_HEADER = Integer.BYTES;

    private final byte[] bytes;
    private final DirectBuffer buffer;
    private int position;
    private int entryLength;

    /** Checks the header. A later version may have more than {@code blockLength} bytes of fixed fields. */
    public MessageReader(byte[] bytes, int templateId, int blockLength) {
        this.bytes = bytes;
        buffer = new UnsafeBuffer(bytes);
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, take(FIELDS));
        require(header.schemaId() == MessageHeaderDecoder.SCHEMA_ID && header.templateId() == templateId
            && header.blockLength() >= blockLength, "header");
        take(header.blockLength());
    }

    /** Throws unless the named part is sound. */
    public static void require(boolean sound, String part) {
        if (!sound) {
            throw new MalformedException(part);
        }
    }

    /** Returns the whole message, for the generated decoder of its fixed fields. */
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Begins a group whose entries have one field of variable length each, and returns their number. */
    public int group(int blockLength) {
        final GroupSizeEncodingDecoder size =
            new GroupSizeEncodingDecoder().wrap(buffer, take(GroupSizeEncodingDecoder.ENCODED_LENGTH));
        entryLength = size.blockLength();
        require(entryLength >= blockLength
            && size.numInGroup() * (entryLength + DATA_HEADER) <= bytes.length - position, "size of a group");
        return (int) size.numInGroup();
    }

    /** Returns where the fixed fields of the group's next entry begin. */
    public int entry() {
        return take(entryLength);
    }

    /** Returns a copy of the next field of variable length. */
    public byte[] data() {
        final int from = take(buffer.getInt(take(DATA_HEADER), LITTLE_ENDIAN));
        return Arrays.copyOfRange(bytes, from, position);
    }

    /** As {@link #data}, and no bytes where the message has ended. */
    public byte[] optionalData() {
        return position == bytes.length ? new byte[0] : data();
    }

    /** Returns the next field of variable length as a text. */
    public String text(int maxBytes) {
        final byte[] text = data();
        require(text.length <= maxBytes, "length of a text");
        return new String(text, UTF_8);
    }

    private int take(int length) {
        require(length >= 0 && length <= bytes.length - position, "length");
        position += length;
        return position - length;
    }
}
