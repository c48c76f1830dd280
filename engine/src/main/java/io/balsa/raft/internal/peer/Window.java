package io.balsa.raft.internal.peer;

import java.util.Arrays;

/**
 * What is on its way to one follower: the bytes of entries sent and not yet durable over there. Full when those that
 * the transport has delivered reach the limit, so that one message always goes, however long. The transport's
 * congestion control bounds the others, and so the window grows with the path.
 */
public final class Window {
    /** The most that a path adds to the limit: three times what 1 Gbit/s carries in 80 ms. */
    static final int MAX_UNDELIVERED = 32 << 20;
    private static final int INITIAL_MESSAGES = 1024;

    private final int limitBytes;
    private long[] lastIndex = new long[INITIAL_MESSAGES];
    private int[] bytes = new int[INITIAL_MESSAGES];
    private int first;
    private int count;
    private long inFlight;

    public Window(int limitBytes) {
        this.limitBytes = limitBytes;
    }

    /**
     * Takes out what the follower holds, and everything if the leader went back to send it again.
     *
     * @param matchIndex   durable over there
     * @param prevLogIndex what the next message follows
     * @return the bytes that the follower has newly acknowledged
     */
    public long advance(long matchIndex, long prevLogIndex) {
        final long before = inFlight;
        while (count > 0 && lastIndex[first] <= matchIndex) {
            inFlight -= bytes[first];
            first = slot(1);
            count--;
        }
        final long acknowledged = before - inFlight;
        if (count > 0 && lastIndex[slot(count - 1)] > prevLogIndex) {
            clear();
        }
        return acknowledged;
    }

    /** Forgets all: what an earlier leadership sent is none of this one's concern, and may never be acknowledged. */
    public void clear() {
        count = 0;
        inFlight = 0;
    }

    public boolean hasRoom() {
        return hasRoom(0);
    }

    /** Whether there is room while the transport still holds so many bytes. */
    public boolean hasRoom(long undeliveredBytes) {
        return inFlight - Math.min(undeliveredBytes, MAX_UNDELIVERED) < limitBytes;
    }

    public void sent(long lastIndexSent, int length) {
        if (count == bytes.length) {
            grow();
        }
        final int slot = slot(count);
        lastIndex[slot] = lastIndexSent;
        bytes[slot] = length;
        count++;
        inFlight += length;
    }

    private int slot(int message) {
        return (first + message) & (bytes.length - 1);
    }

    private void grow() {
        lastIndex = Arrays.copyOf(lastIndex, 2 * count);
        bytes = Arrays.copyOf(bytes, 2 * count);
        System.arraycopy(lastIndex, 0, lastIndex, count, first);
        System.arraycopy(bytes, 0, bytes, count, first);
    }
}
