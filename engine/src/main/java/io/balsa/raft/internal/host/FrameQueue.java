package io.balsa.raft.internal.host;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableRingBuffer;

/**
 * Carries received frames from the host's loop to one member, in order. The member reads one buffer while the loop
 * fills the other, so a handler that waits holds no lock.
 */
final class FrameQueue {
    /** Further frames are lost. Only a member that stands still gets so far behind. */
    static final int MOST_BYTES = 4 << 20;

    private static final int FIRST_BYTES = 1 << 10;
    /** A buffer that has grown is given back after so many short fillings in a row. */
    private static final int SHORT_FILLINGS = 64;

    private ExpandableRingBuffer filled = newBuffer();
    private ExpandableRingBuffer read = newBuffer();
    private volatile boolean isFilled;
    private int shortFillings;

    /** Returns a buffer that grows as needed; its user bounds it. */
    static ExpandableRingBuffer newBuffer() {
        return new ExpandableRingBuffer(FIRST_BYTES, ExpandableRingBuffer.MAX_CAPACITY, false);
    }

    synchronized void add(DirectBuffer buffer, int offset, int length) {
        if (filled.size() + length + 2 * ExpandableRingBuffer.HEADER_LENGTH <= MOST_BYTES) {
            filled.append(buffer, offset, length);
            isFilled = true;
        }
    }

    /** Hands over at most {@code limit} frames. For the member. */
    void poll(ExpandableRingBuffer.MessageConsumer consumer, int limit) {
        if (read.isEmpty() && isFilled) {
            swap();
        }
        read.consume(consumer, limit);
    }

    private synchronized void swap() {
        shortFillings = filled.size() > FIRST_BYTES ? 0 : Math.min(shortFillings + 1, SHORT_FILLINGS);
        final ExpandableRingBuffer empty = read;
        empty.reset(shortFillings == SHORT_FILLINGS ? FIRST_BYTES : empty.capacity());
        read = filled;
        filled = empty;
        isFilled = false;
    }
}
