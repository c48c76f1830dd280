package io.balsa.aeron.internal.driver;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.balsa.aeron.internal.Timeouts;

/**
 * Decides when a {@link SendingSocket} needs a new socket of the system: after a refusal, and after each
 * {@link Timeouts#UNANSWERED_NS} without a reply. A connected socket keeps its source address when the host gets
 * another, and its retries keep a dead mapping alive in each NAT. Any reply counts, so a slow path keeps its socket.
 */
final class SocketRenewal {
    /** The pause after the system has refused a socket. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private Optional<String> refusal = Optional.empty();
    private long checkedNs;
    /** The time since the last reply or attempt to connect. */
    private long waitedNs;
    /** Whether a reply has come since the last {@code isDue}. */
    private boolean isHeard;
    private boolean isInOutage;

    SocketRenewal(long nowNs) {
        checkedNs = nowNs;
    }

    void onReply() {
        isHeard = true;
    }

    void onConnected() {
        refusal = Optional.empty();
        waitedNs = 0;
    }

    void onRefused(String reason) {
        refusal = Optional.of(reason);
        waitedNs = 0;
    }

    /** Returns the system's reason while it refuses a new socket. */
    Optional<String> refusal() {
        return refusal;
    }

    /** Returns whether a new socket has been due since the last reply. */
    boolean isInOutage() {
        return isInOutage;
    }

    /** Returns whether a new socket is due. The caller asks a few times a second. */
    boolean isDue(long nowNs) {
        waitedNs += Math.min(nowNs - checkedNs, Timeouts.CONNECTION_NS); // a pause of this process hardly counts
        checkedNs = nowNs;
        if (isHeard) {
            isHeard = false;
            isInOutage = false;
            onConnected();
        }
        final boolean isDue = waitedNs >= (refusal.isPresent() ? RETRY_NS : Timeouts.UNANSWERED_NS);
        isInOutage |= isDue;
        return isDue;
    }
}
