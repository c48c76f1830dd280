package io.balsa.kv.command;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.stream.IntStream;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.Element;
import io.balsa.kv.data.Limits;
import io.balsa.kv.data.SortedSetValue;
import io.balsa.kv.data.StreamValue;
import io.balsa.kv.data.TableValue;
import io.balsa.kv.data.Value;
import io.balsa.kv.data.ValueType;

/** Writes and reads what DUMP answers: one value as in an RDB file, the version of that format, and a CRC-64. */
public final class RdbPayload {
    /** Ends the error for a sound payload that unpacks to too much. */
    public static final String COPY_IN_PIECES = "copy the key with balsa import";
    public static final String FIELDS_EXPIRE = "fields that expire are not supported; HPERSIST them first";
    public static final String HAS_GROUPS = "consumer groups are not supported; XGROUP DESTROY them first";
    static final int FOOTER_BYTES = Short.BYTES + Long.BYTES;

    /** That of Redis 5. A server takes every version up to its own. */
    private static final short VERSION = 9;
    /** The Jones polynomial, with its bits reflected. */
    private static final long POLYNOMIAL = Long.reverse(0xAD93D23594C935A9L);
    private static final long[] CRC_OF_BYTE = IntStream.range(0, 256).mapToLong(RdbPayload::crcOfByte).toArray();

    private RdbPayload() {
    }

    /** Tells by its first byte whether a payload holds a hash in an encoding with expiries. */
    public static boolean hasExpiringFields(byte[] payload) {
        return payload[0] == RdbReader.HASH_EXPIRING || payload[0] == RdbReader.HASH_EXPIRING_LISTPACK
            || payload[0] == RdbReader.HASH_EXPIRING_VALKEY;
    }

    /** Writes a value in the plain encoding of its type. */
    static byte[] write(Value value, Work work) {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(switch (value.type()) {
            case STRING -> RdbReader.STRING;
            case LIST -> RdbReader.LIST;
            case SET -> RdbReader.SET;
            case HASH -> RdbReader.HASH;
            case ZSET -> RdbReader.ZSET;
            case STREAM -> RdbReader.STREAM;
        });
        if (value instanceof StreamValue stream) {
            RdbStreams.write(out, stream, work);
            return sealed(out);
        }
        if (value.type() != ValueType.STRING) {
            writeLength(out, value instanceof TableValue table ? table.size() : value.partCount());
        }
        if (value instanceof SortedSetValue sorted) {
            final ByteBuffer score = ByteBuffer.allocate(Double.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            for (final Element member : sorted.elements()) {
                writeString(out, member.name());
                out.writeBytes(score.putDouble(0, member.score()).array());
            }
        } else {
            value.parts().forEach(part -> writeString(out, part));
        }
        return sealed(out);
    }

    static byte[] withFooter(byte[] body) {
        return sealed(Arrays.copyOf(body, body.length + FOOTER_BYTES));
    }

    private static byte[] sealed(ByteArrayOutputStream body) {
        body.writeBytes(new byte[FOOTER_BYTES]);
        return sealed(body.toByteArray());
    }

    /** Fills in the footer, for which the payload has room. */
    private static byte[] sealed(byte[] payload) {
        littleEndian(payload).position(payload.length - FOOTER_BYTES).putShort(VERSION).putLong(crc(payload));
        return payload;
    }

    /** Reads a payload of any version: a new encoding has always come with a new type, and that is refused. */
    static Value read(byte[] payload, Work work) {
        final ByteBuffer in = littleEndian(payload);
        if (payload.length < FOOTER_BYTES || in.getLong(payload.length - Long.BYTES) != crc(payload)) {
            throw new CommandException("DUMP payload version or checksum are wrong");
        }
        try {
            return new RdbReader(in.limit(payload.length - FOOTER_BYTES), work).read();
        } catch (BufferUnderflowException | IllegalArgumentException endsEarlyOrIsNoValue) {
            throw damaged();
        }
    }

    static ByteBuffer littleEndian(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    static int unsignedByte(ByteBuffer in) {
        return Byte.toUnsignedInt(in.get());
    }

    /** Reads bytes, and allocates only once they are known to be there. */
    static byte[] bytes(ByteBuffer in, long length) {
        require(length >= 0 && length <= in.remaining());
        final byte[] bytes = new byte[(int) length];
        in.get(bytes);
        return bytes;
    }

    /** Reads a signed little-endian number of so many bytes, and returns the string that it stands for. */
    static byte[] number(ByteBuffer in, int width) {
        long bits = 0;
        for (int i = 0; i < width; i++) {
            bits = (bits >>> Byte.SIZE) | ((long) in.get() << (Long.SIZE - Byte.SIZE));
        }
        return Decimal.format(bits >> (Long.SIZE - Byte.SIZE * width));
    }

    static void require(boolean sound) {
        if (!sound) {
            throw damaged();
        }
    }

    static CommandException damaged() {
        return new CommandException("Bad data format");
    }

    static void requireRoom(long bytes) {
        if (bytes > Limits.REPLY_BYTES) {
            throw new CommandException("the dump would be longer than " + Limits.REPLY_BYTES
                + " bytes; read the key in pieces");
        }
    }

    static void writeString(ByteArrayOutputStream out, byte[] string) {
        requireRoom((long) out.size() + string.length);
        writeLength(out, string.length);
        out.writeBytes(string);
    }

    /** Writes an unsigned number. */
    static void writeLength(ByteArrayOutputStream out, long length) {
        if (length != (length & Integer.MAX_VALUE)) {
            out.write(RdbReader.LONG_NUMBER);
            out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(length).array());
        } else if (length < 1 << 6) {
            out.write((int) length);
        } else if (length < 1 << 14) {
            out.write(0x40 | (int) (length >> Byte.SIZE));
            out.write((int) length);
        } else {
            out.write(0x80);
            out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt((int) length).array());
        }
    }

    /** Returns the checksum of all that stands before the checksum's place. */
    private static long crc(byte[] payload) {
        long crc = 0;
        for (int i = 0; i < payload.length - Long.BYTES; i++) {
            crc = CRC_OF_BYTE[(int) (crc ^ payload[i]) & 0xFF] ^ (crc >>> Byte.SIZE);
        }
        return crc;
    }

    private static long crcOfByte(int value) {
        long crc = value;
        for (int bit = 0; bit < Byte.SIZE; bit++) {
            crc = (crc >>> 1) ^ ((crc & 1) == 0 ? 0 : POLYNOMIAL);
        }
        return crc;
    }
}
