package io.balsa.aeron.internal.flow;

/**
 * Holds the position, length and send time of one publication's datagrams, by sequence number, in a ring buffer that
 * grows with the datagrams in flight.
 */
final class SentDatagrams {
    private static final int POSITION = 0;
    private static final int SENT_NS = 1;
    private static final int LENGTH = 2;
    private static final int FIELDS = 3;

    private int capacity = 64;
    /** Holds {@code FIELDS} elements for each datagram. A length of 0 marks one that is no longer in flight. */
    private long[] ring = new long[capacity * FIELDS];
    private long firstKept = 1;
    private long oldest = 1;
    private long next = 1;

    /** Returns the sequence number that the next {@link #add} assigns. */
    long next() {
        return next;
    }

    /** Returns the lowest number in flight, or {@link #next} if there is none. */
    long oldest() {
        return oldest;
    }

    /** Returns whether no datagram is in flight. */
    boolean isEmpty() {
        return oldest == next;
    }

    /**
     * Records a datagram as in flight under the number {@code next()}. Numbers begin at 1, and {@code length} must be
     * positive.
     */
    void add(long position, int length, long nowNs) {
        if (next - oldest == capacity) {
            final long[] half = ring;
            capacity *= 2;
            ring = new long[capacity * FIELDS];
            // Each number has its slot in one of the two copies.
            System.arraycopy(half, 0, ring, 0, half.length);
            System.arraycopy(half, 0, ring, half.length, half.length);
        }
        final int at = slot(next++);
        ring[at + POSITION] = position;
        ring[at + SENT_NS] = nowNs;
        ring[at + LENGTH] = length;
        firstKept = Math.max(firstKept, next - capacity);
    }

    /**
     * Returns whether the position and send time of the datagram {@code number} are known. They stay known after
     * {@link #remove}, until a later datagram takes the slot.
     */
    boolean isKept(long number) {
        return number >= firstKept && number < next;
    }

    boolean isInFlight(long number) {
        return isKept(number) && ring[slot(number) + LENGTH] > 0;
    }

    /** Returns the stream position of the datagram {@code number}, for which {@code isKept} must hold. */
    long position(long number) {
        return ring[slot(number) + POSITION];
    }

    /** Returns the send time of the datagram {@code number}, for which {@code isKept} must hold. */
    long sentNs(long number) {
        return ring[slot(number) + SENT_NS];
    }

    /** Takes a datagram out of flight, and returns its length. The datagram must be in flight. */
    int remove(long number) {
        final int length = (int) ring[slot(number) + LENGTH];
        ring[slot(number) + LENGTH] = 0;
        while (oldest < next && !isInFlight(oldest)) {
            oldest++;
        }
        return length;
    }

    /** Returns the index in {@code ring} of the first field of the datagram {@code number}. */
    private int slot(long number) {
        return (int) (number & (capacity - 1)) * FIELDS;
    }
}
