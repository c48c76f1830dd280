package io.balsa.client.internal.message;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

import io.balsa.client.wire.GroupSizeEncodingDecoder;
import io.balsa.client.wire.MessageHeaderDecoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Walks through a message of the schema, and checks each length before it is used. The generated decoders trust their
 * input, so they read only the fixed fields. The messages of every call spare those objects, and read a fixed field at
 * its generated offset in the current block: that of the message, or of the last {@link #entry}. Every method throws
 * {@link MalformedException}.
 */
public final class MessageReader {
    /** Where the fixed fields begin. */
    public static final int FIELDS = MessageHeaderDecoder.ENCODED_LENGTH;
    /** The bytes before a field of variable length. */
    public static final int DATA_HEADER = Integer.BYTES;

    static final VarHandle SHORTS = MethodHandles.byteArrayViewVarHandle(short[].class, LITTLE_ENDIAN);
    static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, LITTLE_ENDIAN);
    static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, LITTLE_ENDIAN);

    private final byte[] bytes;
    private int block;
    private int position;
    private int entryLength;

    /** Checks the header. A later version may have more than {@code blockLength} bytes of fixed fields. */
    public MessageReader(byte[] bytes, int templateId, int blockLength) {
        this.bytes = bytes;
        block = take(FIELDS);
        final int sentLength = uint16(MessageHeaderDecoder.blockLengthEncodingOffset());
        require(uint16(MessageHeaderDecoder.schemaIdEncodingOffset()) == MessageHeaderDecoder.SCHEMA_ID
            && uint16(MessageHeaderDecoder.templateIdEncodingOffset()) == templateId && sentLength >= blockLength,
            "header");
        block = take(sentLength);
    }

    /** Throws unless the named part is sound. */
    public static void require(boolean sound, String part) {
        if (!sound) {
            throw new MalformedException(part);
        }
    }

    /** Returns the whole message, for the generated decoder of its fixed fields. */
    public DirectBuffer buffer() {
        return new UnsafeBuffer(bytes);
    }

    /** Returns the length of the message's fixed fields. It must be called before anything behind them is read. */
    int blockLength() {
        return position - block;
    }

    int uint8(int offset) {
        return Byte.toUnsignedInt(bytes[block + offset]);
    }

    int uint16(int offset) {
        return Short.toUnsignedInt((short) SHORTS.get(bytes, block + offset));
    }

    int int32(int offset) {
        return (int) INTS.get(bytes, block + offset);
    }

    long int64(int offset) {
        return (long) LONGS.get(bytes, block + offset);
    }

    /** Begins a group whose entries have one field of variable length each, and returns their number. */
    public int group(int blockLength) {
        final int size = take(GroupSizeEncodingDecoder.ENCODED_LENGTH) - block;
        final long count = Integer.toUnsignedLong(int32(size + GroupSizeEncodingDecoder.numInGroupEncodingOffset()));
        entryLength = uint16(size + GroupSizeEncodingDecoder.blockLengthEncodingOffset());
        require(entryLength >= blockLength && count * (entryLength + DATA_HEADER) <= bytes.length - position,
            "size of a group");
        return (int) count;
    }

    /** Begins the group's next entry. */
    public void entry() {
        block = take(entryLength);
    }

    /** Returns a copy of the next field of variable length. */
    public byte[] data() {
        final int from = takeData();
        return Arrays.copyOfRange(bytes, from, position);
    }

    /** As {@link #data}, and no bytes where the message has ended. */
    public byte[] optionalData() {
        return position == bytes.length ? new byte[0] : data();
    }

    /** Returns the next field of variable length as a text. */
    public String text(int maxBytes) {
        final int from = takeData();
        require(position - from <= maxBytes, "length of a text");
        return position == from ? "" : new String(bytes, from, position - from, UTF_8);
    }

    private int takeData() {
        return take((int) INTS.get(bytes, take(DATA_HEADER)));
    }

    private int take(int length) {
        require(length >= 0 && length <= bytes.length - position, "length");
        position += length;
        return position - length;
    }
}
