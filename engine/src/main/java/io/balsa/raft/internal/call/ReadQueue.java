package io.balsa.raft.internal.call;

/**
 * Queues reads whose state is fresh enough, until their completions may run. Each read keeps its
 * {@linkplain Slots slot}, so the number of slots bounds the queue.
 */
final class ReadQueue {
    private int[] slot = new int[1];
    private long[] readIndex = new long[1];
    private int mask;
    private long head;
    private long tail;

    /** Grows the ring buffer to hold {@code capacity} reads, which must be a power of two. */
    void widen(int capacity) {
        final long[] widerReadIndex = RingBuffers.widen(readIndex, capacity);
        slot = RingBuffers.widen(slot, capacity);
        readIndex = widerReadIndex;
        mask = slot.length - 1;
    }

    void add(int aSlot, long aReadIndex) {
        final int at = (int) tail++ & mask;
        slot[at] = aSlot;
        readIndex[at] = aReadIndex;
    }

    boolean isEmpty() {
        return head == tail;
    }

    /** Returns the read index of the oldest read. */
    long readIndex() {
        return readIndex[(int) head & mask];
    }

    /** Removes the oldest read, and returns its slot. */
    int poll() {
        return slot[(int) head++ & mask];
    }
}
