package io.balsa.aeron.internal.driver;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.balsa.aeron.internal.Timeouts;

/** Decides when a {@link SendingSocket} needs a new socket of the system. */
final class SocketRenewal {
    /** The pause after the system has refused a socket. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private Optional<String> refusal = Optional.empty();
    private long checkedNs;
    private long waitedNs;

    SocketRenewal(long nowNs) {
        checkedNs = nowNs;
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

    /** Returns whether a new socket is due. The caller asks a few times a second. */
    boolean isDue(long nowNs) {
        waitedNs += Math.min(nowNs - checkedNs, Timeouts.CONNECTION_NS); // a pause of this process hardly counts
        checkedNs = nowNs;
        return refusal.isPresent() && waitedNs >= RETRY_NS;
    }
}
