package io.balsa.kv.data;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Packs the elements of small tables. A field is the length of its name, its name and its value. A member is a negative
 * byte, its score without the trailing zero bytes, and its name; whole numbers have many of those. A member of a
 * plain set that is a whole number and not negative is a mark and that number, without the leading zero bytes.
 */
final class ElementPacker extends Packer<Element> {
    static final ElementPacker INSTANCE = new ElementPacker();

    /** Stands for the score of a plain set's members; the bytes above it count those of another score. */
    private static final int PLAIN = -2 - Double.BYTES;
    private static final int NUMBER = PLAIN - 1;

    private ElementPacker() {
    }

    static boolean isShort(Element element) {
        return element.name().length <= SHORT_BYTES
            && (element.value() == null || element.value().length <= SHORT_BYTES);
    }

    @Override
    byte[] pack(Element element) {
        final byte[] name = element.name();
        if (!isShort(element)) {
            return null;
        } else if (element.value() != null) {
            return ByteBuffer.allocate(1 + name.length + element.value().length).put((byte) name.length).put(name)
                .put(element.value()).array();
        } else if (element.score() == Element.PLAIN_SCORE) {
            return Decimal.isNumber(name) && name[0] != '-' ? packNumber(Decimal.parse(name))
                : ByteBuffer.allocate(1 + name.length).put((byte) PLAIN).put(name).array();
        }
        final int width =
            Double.BYTES - Long.numberOfTrailingZeros(Double.doubleToLongBits(element.score())) / Byte.SIZE;
        return ByteBuffer.allocate(1 + width + name.length).put((byte) (PLAIN + 1 + width))
            .put(SortedSetValue.scorePart(element.score()), 0, width).put(name).array();
    }

    private static byte[] packNumber(long number) {
        final byte[] packed = new byte[1 + Long.BYTES - Long.numberOfLeadingZeros(number) / Byte.SIZE];
        packed[0] = NUMBER;
        for (int i = 1; i < packed.length; i++) {
            packed[i] = (byte) (number >>> (Byte.SIZE * (packed.length - 1 - i)));
        }
        return packed;
    }

    @Override
    Element unpack(byte[] bytes, int from, int to) {
        final int mark = bytes[from];
        final int start = from + 1;
        if (mark >= 0) {
            return Element.field(Arrays.copyOfRange(bytes, start, start + mark),
                Arrays.copyOfRange(bytes, start + mark, to));
        } else if (mark == PLAIN) {
            return Element.member(Arrays.copyOfRange(bytes, start, to));
        } else if (mark == NUMBER) {
            long number = 0;
            for (int i = start; i < to; i++) {
                number = (number << Byte.SIZE) | Byte.toUnsignedLong(bytes[i]);
            }
            return Element.member(Decimal.format(number));
        }
        final int width = mark - PLAIN - 1;
        long bits = 0;
        for (int i = 0; i < width; i++) {
            bits |= Byte.toUnsignedLong(bytes[start + i]) << (Long.SIZE - Byte.SIZE * (i + 1));
        }
        return Element.scored(Arrays.copyOfRange(bytes, start + width, to), Double.longBitsToDouble(bits));
    }

    @Override
    long heapBytes(Element element) {
        return element.heapBytes();
    }
}
