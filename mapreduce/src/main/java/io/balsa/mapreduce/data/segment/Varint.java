package io.balsa.mapreduce.data.segment;

/** Writes and reads the length of a key or value: 7 bits a byte, the lowest first; the top bit announces another. */
public final class Varint {
    private Varint() {
    }

    /** Writes {@code length}, which is not negative, and returns the offset after it. */
    public static int put(byte[] bytes, int offset, int length) {
        int at = offset;
        int rest = length;
        while (rest > 0x7f) {
            bytes[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[at] = (byte) rest;
        return at + 1;
    }

    /** Returns the length at {@code offset}, or a negative number if it overflows or reaches beyond {@code end}. */
    public static int get(byte[] bytes, int offset, int end) {
        if (offset < end && bytes[offset] >= 0) { // spares most lengths the loop
            return bytes[offset];
        }
        int length = 0;
        for (int at = offset; at < end; at++) {
            length |= (bytes[at] & 0x7f) << (7 * (at - offset));
            if (bytes[at] >= 0) {
                return length;
            }
        }
        return -1;
    }

    /** Returns how many bytes {@link #put} writes for {@code length}. */
    public static int size(int length) {
        return length <= 0x7f ? 1 : (Integer.SIZE - Integer.numberOfLeadingZeros(length) + 6) / 7;
    }
}
