package io.balsa.kv.data;

import static java.nio.charset.StandardCharsets.US_ASCII;

/** Names an entry of a stream. Both numbers are unsigned. */
public record StreamId(long millis, long sequence) implements Comparable<StreamId> {
    public static final StreamId LOWEST = new StreamId(0, 0);
    public static final StreamId HIGHEST = new StreamId(-1, -1);

    /** Returns the next higher id; {@link #HIGHEST} has none. */
    public StreamId next() {
        return new StreamId(sequence == -1 ? millis + 1 : millis, sequence + 1);
    }

    /** Returns the next lower id; {@link #LOWEST} has none. */
    public StreamId previous() {
        return new StreamId(sequence == 0 ? millis - 1 : millis, sequence - 1);
    }

    public boolean isAbove(StreamId other) {
        return compareTo(other) > 0;
    }

    /** Returns the id as clients read and write it. */
    public byte[] text() {
        return (Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence)).getBytes(US_ASCII);
    }

    @Override
    public int compareTo(StreamId other) {
        return millis == other.millis ? Long.compareUnsigned(sequence, other.sequence)
            : Long.compareUnsigned(millis, other.millis);
    }
}
