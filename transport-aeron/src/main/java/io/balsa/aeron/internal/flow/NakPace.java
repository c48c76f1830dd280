package io.balsa.aeron.internal.flow;

import java.util.concurrent.TimeUnit;

/**
 * Limits the rate of a receiver's NAKs between hosts. NAKs repair the losses of a sender that ignores {@link Report}s,
 * since it takes the receiver for local, as when a container's port is published on its host's loopback address.
 *
 * <p>Aeron repeats a NAK until the gap closes, and answers each one with the whole gap at once. After a narrow link has
 * dropped most of a window, NAKs then come faster than the sender's loop can answer them, and heartbeats wait for as
 * long as the peer runs. So each NAK that passes is followed by a pause in proportion to its gap. A loss within that
 * gap waits for the pause too, 200 ms at most.
 */
final class NakPace {
    /** Allows 5 MB a second for each stream. */
    private static final long NS_PER_BYTE = 200;
    private static final long SHORTEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private long opensNs;

    NakPace(long nowNs) {
        opensNs = nowNs;
    }

    /**
     * Returns whether a NAK for {@code length} bytes may pass, and if so begins the pause after it. The receiver
     * repeats a refused NAK.
     */
    boolean tryAcquire(int length, long nowNs) {
        if (nowNs - opensNs < 0) {
            return false;
        }
        opensNs = nowNs + Math.clamp(length * NS_PER_BYTE, SHORTEST_PAUSE_NS, ReceiveFlow.NAK_INTERVAL_NS);
        return true;
    }
}
