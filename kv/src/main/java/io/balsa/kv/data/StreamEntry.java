package io.balsa.kv.data;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds an entry of a stream, and converts it to the one string in which memory and snapshots keep it: the two numbers
 * of the id, then each word after its length. A number has seven bits to a byte, the lowest first.
 *
 * @param words fields and values in turn
 */
public record StreamEntry(StreamId id, List<byte[]> words) {
    private static final int BITS = 7;
    private static final int MORE = 1 << BITS;

    /**
     * Reads an entry.
     *
     * @throws IllegalArgumentException when the bytes end early
     */
    public static StreamEntry of(byte[] encoded) {
        final ByteBuffer in = ByteBuffer.wrap(encoded);
        try {
            final StreamId id = new StreamId(number(in), number(in));
            final List<byte[]> words = new ArrayList<>();
            while (in.hasRemaining()) {
                final long length = number(in);
                if (length < 0 || length > in.remaining()) {
                    throw new BufferUnderflowException();
                }
                words.add(new byte[(int) length]);
                in.get(words.getLast());
            }
            return new StreamEntry(id, words);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("an entry of a stream ends early", e);
        }
    }

    static StreamId idOf(byte[] encoded) {
        final ByteBuffer in = ByteBuffer.wrap(encoded);
        return new StreamId(number(in), number(in));
    }

    /** Returns the length of {@link #encoded}. */
    public long length() {
        long length = width(id.millis()) + width(id.sequence());
        for (final byte[] word : words) {
            length += width(word.length) + word.length;
        }
        return length;
    }

    public byte[] encoded() {
        final ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(length()));
        put(out, id.millis());
        put(out, id.sequence());
        for (final byte[] word : words) {
            put(out, word.length);
            out.put(word);
        }
        return out.array();
    }

    private static long width(long number) {
        return (Long.SIZE - Long.numberOfLeadingZeros(number | 1) + BITS - 1L) / BITS;
    }

    private static void put(ByteBuffer out, long number) {
        long rest = number;
        while (rest >>> BITS != 0) {
            out.put((byte) (rest | MORE));
            rest >>>= BITS;
        }
        out.put((byte) rest);
    }

    private static long number(ByteBuffer in) {
        long number = 0;
        byte part = -1;
        for (int shift = 0; part < 0; shift += BITS) {
            part = in.get();
            number |= (part & (MORE - 1L)) << shift;
        }
        return number;
    }
}
