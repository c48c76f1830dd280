package io.balsa.mapreduce.streaming;

import java.util.List;

import io.balsa.mapreduce.ByteBuilder;
import io.balsa.mapreduce.hadoop.KeyPart;

/**
 * Encodes a key so that the order of its bytes is the order of Hadoop's comparator. No encoded part begins another one,
 * so parts can follow each other, and inverting a part's bytes reverses its order.
 */
final class SortKeys {
    private static final int MISSING = 0;
    private static final int NEGATIVE = 1;
    private static final int ZERO = 2;
    private static final int PRESENT = 3;

    private SortKeys() {
    }

    static void append(List<KeyPart> order, byte[] key, int from, int to, ByteBuilder out) {
        if (order.isEmpty()) {
            out.append(key, from, to - from);
        }
        for (final KeyPart part : order) {
            final int start = out.length();
            final int first = part.from(key, from, to);
            if (first == KeyPart.MISSING) {
                out.append(MISSING);
            } else if (part.numeric()) {
                appendNumber(key, first, part.to(key, from, to), out);
            } else {
                appendText(key, first, part.to(key, from, to), out);
            }
            if (part.reverse()) {
                invert(out, start);
            }
        }
    }

    /** Hadoop puts a part that ends before it starts ahead of all texts, in the order of its negative length. */
    private static void appendText(byte[] key, int from, int to, ByteBuilder out) {
        if (to < from) {
            out.append(NEGATIVE);
            appendLength(to - from, out);
            return;
        }
        out.append(PRESENT);
        for (int at = from; at < to; at++) {
            out.append(key[at]);
            if (key[at] == 0) {
                out.append(1);
            }
        }
        out.append(0);
        out.append(0);
    }

    /** A number is an optional minus, digits, and a fraction behind a point. Any other byte ends it. */
    private static void appendNumber(byte[] key, int from, int to, ByteBuilder out) {
        final boolean negative = from < to && key[from] == '-';
        int whole = negative ? from + 1 : from;
        while (whole < to && key[whole] == '0') {
            whole++;
        }
        final int point = endOfDigits(key, whole, to);
        final int fraction = point < to && key[point] == '.' ? point + 1 : point;
        int end = endOfDigits(key, fraction, to);
        while (end > fraction && key[end - 1] == '0') {
            end--;
        }
        if (point == whole && end == fraction) {
            out.append(ZERO);
            return;
        }
        out.append(negative ? NEGATIVE : PRESENT);
        final int magnitude = out.length();
        appendLength(point - whole, out);
        out.append(key, whole, point - whole);
        out.append(key, fraction, end - fraction);
        out.append(0);
        if (negative) {
            invert(out, magnitude);
        }
    }

    private static void appendLength(int length, ByteBuilder out) {
        for (int shift = Integer.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            out.append(length >>> shift);
        }
    }

    private static int endOfDigits(byte[] key, int from, int to) {
        int at = from;
        while (at < to && key[at] >= '0' && key[at] <= '9') {
            at++;
        }
        return at;
    }

    private static void invert(ByteBuilder out, int from) {
        final byte[] bytes = out.array();
        for (int at = from; at < out.length(); at++) {
            bytes[at] = (byte) ~bytes[at];
        }
    }
}
