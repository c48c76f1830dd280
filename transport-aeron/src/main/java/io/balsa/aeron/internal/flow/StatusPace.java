package io.balsa.aeron.internal.flow;

import java.util.concurrent.TimeUnit;

import io.balsa.aeron.internal.Streams;
import io.balsa.aeron.internal.Timeouts;

/**
 * Thins out the repeated status messages of an idle image between members. Aeron repeats the last one every 50 ms, in
 * case it was lost. After {@link #SETTLING_NS} without traffic or trouble, a repeat only keeps the connection. A
 * message with news always leaves.
 *
 * <p>The sender's heartbeats keep their pace, since they find a lost last datagram, a closed port and a NAT's new
 * mapping.
 */
final class StatusPace {
    static final long SETTLING_NS = Timeouts.CONNECTION_NS;
    /** A loop's longest sleep adds 100 ms. The sum stays below the silence after which a sealed sender handshakes. */
    private static final long CONTROL_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(75);
    /** The control stream answers for the shared socket, so only {@link Timeouts#CONNECTION_NS} bounds this. */
    private static final long APPEND_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(175);
    /** A few of Raft's heartbeats, and far less than the smallest window. */
    private static final int CONTROL_IDLE_BYTES = 1024;
    /** A live sender's heartbeats are at most 200 ms apart, so a longer silence suggests loss. */
    private static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final long pauseNs;
    /** The bytes that may arrive between two status messages of an idle image. */
    private final int idleBytes;
    /** Whether there was traffic or trouble since the last {@code tryAcquire}. */
    private boolean isActive = true;
    /** Whether a datagram has arrived since the last {@code tryAcquire}. */
    private boolean isHeard;
    private long activeNs;
    private long heardNs;
    private long sentNs;
    private int sentOffset;
    private long consumed;
    private long consumedWhenSent;

    StatusPace(int streamId, long nowNs) {
        pauseNs = switch (streamId) {
            case Streams.CONTROL -> CONTROL_PAUSE_NS;
            case Streams.APPEND -> APPEND_PAUSE_NS;
            default -> 0; // snapshots and links close their idle connections
        };
        idleBytes = streamId == Streams.CONTROL ? CONTROL_IDLE_BYTES : 0;
        heardNs = nowNs;
    }

    /** Notes any datagram of the sender, heartbeats included. */
    void onHeard(boolean isFromNewAddress) {
        isHeard = true;
        isActive |= isFromNewAddress;
    }

    /** Notes the positions up to which the image is read, is whole, and is known to have been sent. */
    void onPositions(long read, long rebuilt, long highest) {
        consumed = read;
        isActive |= rebuilt < highest || highest - consumedWhenSent > idleBytes;
    }

    /** Returns whether a status message whose window begins at {@code termOffset} leaves, and if so counts it. */
    boolean tryAcquire(int termOffset, boolean hasNews, long nowNs) {
        if (isActive || nowNs - heardNs > SILENCE_NS) {
            activeNs = nowNs;
        }
        if (isHeard) {
            heardNs = nowNs;
        }
        isActive = false;
        isHeard = false;
        final boolean isRepeat = !hasNews && termOffset == sentOffset;
        if (isRepeat && nowNs - activeNs >= SETTLING_NS && nowNs - sentNs < pauseNs) {
            return false;
        }
        sentNs = nowNs;
        sentOffset = termOffset;
        consumedWhenSent = consumed;
        return true;
    }
}
