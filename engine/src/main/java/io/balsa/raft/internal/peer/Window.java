package io.balsa.raft.internal.peer;

import java.util.Arrays;

/**
 * Limits the bytes in flight to one follower, which are the entries sent and not yet acknowledged as durable. The
 * window is full once the bytes in flight that the transport has delivered reach {@code limitBytes}, so one message of
 * any length can always go. The transport's congestion control bounds the undelivered bytes, so the window grows with
 * the path.
 */
public final class Window {
    /** At most this many undelivered bytes are exempt from the limit: three times what 1 Gbit/s carries in 80 ms. */
    static final int MAX_UNDELIVERED = 32 << 20;
    private static final int INITIAL_MESSAGES = 1024;

    private final int limitBytes;
    /** With {@code bytes}, a ring buffer of the last log index and the length of each message in flight. */
    private long[] lastIndex = new long[INITIAL_MESSAGES];
    private int[] bytes = new int[INITIAL_MESSAGES];
    private int first;
    private int count;
    private long inFlight;

    public Window(int limitBytes) {
        this.limitBytes = limitBytes;
    }

    /**
     * Releases the messages that the follower has acknowledged, and all messages if the leader has gone back to resend.
     * The leader has gone back if a message in flight reaches beyond {@code prevLogIndex}.
     *
     * @param matchIndex the last index that is durable on the follower
     * @param prevLogIndex the index before the first entry of the next message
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

    /** Empties the window, as a new leader must: messages of an earlier term may never be acknowledged. */
    public void clear() {
        count = 0;
        inFlight = 0;
    }

    /** Returns whether another message may be sent, if all bytes in flight count as delivered. */
    public boolean hasRoom() {
        return hasRoom(0);
    }

    /** Returns whether another message may be sent while the transport still holds {@code undeliveredBytes}. */
    public boolean hasRoom(long undeliveredBytes) {
        return inFlight - Math.min(undeliveredBytes, MAX_UNDELIVERED) < limitBytes;
    }

    /** Records a message of {@code length} bytes whose last entry is {@code lastIndexSent}. */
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

    /** Returns the position in the ring buffer of the given message, counted from the oldest. */
    private int slot(int message) {
        return (first + message) & (bytes.length - 1);
    }

    /** Doubles the ring buffer, which must be full. */
    private void grow() {
        lastIndex = Arrays.copyOf(lastIndex, 2 * count);
        bytes = Arrays.copyOf(bytes, 2 * count);
        System.arraycopy(lastIndex, 0, lastIndex, count, first);
        System.arraycopy(bytes, 0, bytes, count, first);
    }
}
