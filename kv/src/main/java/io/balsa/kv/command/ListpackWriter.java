package io.balsa.kv.command;

import java.io.ByteArrayOutputStream;

/** Writes the listpack that {@link Packing#LISTPACK} reads. */
final class ListpackWriter {
    private static final int HEADER_BYTES = Integer.BYTES + Short.BYTES;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private int count;

    ListpackWriter() {
        out.writeBytes(new byte[HEADER_BYTES]);
    }

    int length() {
        return out.size();
    }

    ListpackWriter number(long number) {
        final int start = out.size();
        if (number >= 0 && number < 0x80) {
            out.write((int) number);
        } else if (number == (short) number) {
            littleEndian(0xF1, number, Short.BYTES);
        } else {
            littleEndian(0xF4, number, Long.BYTES);
        }
        endEntry(out.size() - start);
        return this;
    }

    void string(byte[] string) {
        final int start = out.size();
        if (string.length < 0x40) {
            out.write(0x80 | string.length);
        } else {
            littleEndian(0xF0, string.length, Integer.BYTES);
        }
        out.writeBytes(string);
        endEntry(out.size() - start);
    }

    byte[] finish() {
        out.write(Packing.END);
        final byte[] packed = out.toByteArray();
        RdbPayload.littleEndian(packed).putInt(packed.length).putShort((short) Math.min(count, Packing.UNKNOWN_COUNT));
        return packed;
    }

    private void littleEndian(int encoding, long number, int width) {
        out.write(encoding);
        for (int i = 0; i < width; i++) {
            out.write((int) (number >> (Byte.SIZE * i)));
        }
    }

    /** Repeats the entry's length, seven bits to a byte. Redis takes one byte more for 2^14 - 1 and 2^21 - 1. */
    private void endEntry(int length) {
        final int width = length < 0x80 ? 1 : Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(length + 1), 7);
        for (int i = width - 1; i >= 0; i--) {
            out.write(((length >> (7 * i)) & 0x7F) | (i == width - 1 ? 0 : 0x80));
        }
        count++;
    }
}
