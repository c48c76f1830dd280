package io.balsa.kv.command;

import static io.balsa.kv.command.RdbPayload.bytes;
import static io.balsa.kv.command.RdbPayload.number;
import static io.balsa.kv.command.RdbPayload.require;
import static io.balsa.kv.command.RdbPayload.unsignedByte;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

import io.balsa.kv.data.Decimal;

/** Reads the three forms in which Redis packs a small collection into one string. */
enum Packing {
    INTSET, ZIPLIST, LISTPACK;

    static final int END = 0xFF;
    static final int UNKNOWN_COUNT = 0xFFFF;
    private static final int LONG_PREVIOUS_LENGTH = 0xFE;

    void unpack(byte[] packed, Consumer<byte[]> entries) {
        final ByteBuffer in = RdbPayload.littleEndian(packed);
        if (this == INTSET) {
            unpackNumbers(in, entries);
            return;
        }
        require(in.getInt() == packed.length);
        if (this == ZIPLIST) {
            in.getInt(); // where the last entry begins
        }
        final int declared = Short.toUnsignedInt(in.getShort());
        int count = 0;
        for (int first = unsignedByte(in); first != END; first = unsignedByte(in)) {
            entries.accept(this == ZIPLIST ? ziplistEntry(first, in) : listpackEntry(first, in));
            count++;
        }
        require(!in.hasRemaining() && (declared == count || declared == UNKNOWN_COUNT));
    }

    /** Reads a big-endian length of 6, 14 or 32 bits, as RDB and ziplists have it, after its first byte. */
    static int length(int first, ByteBuffer in) {
        final int length = switch (first >> 6) {
            case 0 -> first;
            case 1 -> ((first & 0x3F) << Byte.SIZE) | unsignedByte(in);
            default -> Integer.reverseBytes(in.getInt());
        };
        require(first <= 0x80 && length >= 0);
        return length;
    }

    private static void unpackNumbers(ByteBuffer in, Consumer<byte[]> entries) {
        final int width = in.getInt();
        final long count = in.getInt();
        require(width == Short.BYTES || width == Integer.BYTES || width == Long.BYTES);
        require(count * width == in.remaining());
        while (in.hasRemaining()) {
            entries.accept(number(in, width));
        }
    }

    private static byte[] ziplistEntry(int previousLength, ByteBuffer in) {
        if (previousLength == LONG_PREVIOUS_LENGTH) {
            in.getInt();
        }
        final int first = unsignedByte(in);
        return switch (first) {
            case 0xFE -> number(in, 1);
            case 0xC0 -> number(in, 2);
            case 0xF0 -> number(in, 3);
            case 0xD0 -> number(in, 4);
            case 0xE0 -> number(in, 8);
            default -> first > 0xF0 && first != END ? Decimal.format(first - 0xF1L) : bytes(in, length(first, in));
        };
    }

    private static byte[] listpackEntry(int first, ByteBuffer in) {
        final int start = in.position() - 1;
        final int leadingOnes = Integer.numberOfLeadingZeros(~(first << 24));
        final byte[] entry = switch (leadingOnes) {
            case 0 -> Decimal.format(first);
            case 1 -> bytes(in, first & 0x3F);
            case 2 -> Decimal.format((first << 27 >> 19) | unsignedByte(in)); // 13 bits with a sign
            case 3 -> bytes(in, ((first & 0x0F) << Byte.SIZE) | unsignedByte(in));
            default -> switch (first) {
                case 0xF0 -> bytes(in, in.getInt());
                case 0xF1 -> number(in, 2);
                case 0xF2 -> number(in, 3);
                case 0xF3 -> number(in, 4);
                case 0xF4 -> number(in, 8);
                default -> throw RdbPayload.damaged();
            };
        };
        // The entry's length follows, seven bits to a byte, with a leading zero in some versions.
        final int length = in.position() - start;
        long repeated = 0;
        while (repeated < length) {
            repeated = (repeated << 7) | (in.get() & 0x7F);
        }
        require(repeated == length);
        return entry;
    }
}
