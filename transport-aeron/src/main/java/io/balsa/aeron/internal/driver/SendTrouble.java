package io.balsa.aeron.internal.driver;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tells the operator that this computer refuses to send to a peer, as it does for a firewall or a missing route: once
 * for each host and outage. A datagram that is lost on its way is no error. Only the thread that holds the
 * driver uses it: the loop, or a sender that has borrowed the driver.
 */
final class SendTrouble {
    /** The most hosts in trouble that are named at one time. */
    static final int MAX_HOSTS = 64;
    /** An outage is over after this long without a refusal. */
    private static final long OVER_NS = TimeUnit.MINUTES.toNanos(1);
    /** How Aeron begins, after the kind of error. The host, the port and {@code CAUSE} follow. */
    private static final String REFUSED = "failed to send datagram to ";
    private static final String CAUSE = ", cause: ";

    private final Consumer<String> operator;
    /** The first refusal since the last {@code look}, by host. */
    private final Map<String, String> refused = new HashMap<>();
    /** When each named host was last refused. */
    private final Map<String, Long> refusedNs = new HashMap<>();

    /** @param operator takes a line without keeping the loop waiting */
    SendTrouble(Consumer<String> operator) {
        this.operator = operator;
    }

    /** Aeron has reported an error, which may be about a datagram. */
    void onError(Throwable error) {
        final String message = String.valueOf(error.getMessage());
        final int at = message.indexOf(REFUSED);
        if (at >= 0 && refused.size() < MAX_HOSTS) {
            final String refusal = message.substring(at + REFUSED.length());
            final int port = refusal.lastIndexOf(':', refusal.indexOf(CAUSE));
            refused.putIfAbsent(refusal.substring(0, Math.max(0, port)), refusal);
        }
    }

    /** Called now and then. */
    void look(long nowNs) {
        if (refused.isEmpty()) {
            return;
        }
        refusedNs.values().removeIf(lastNs -> nowNs - lastNs >= OVER_NS);
        refused.forEach((host, refusal) -> {
            if (refusedNs.replace(host, nowNs) == null && refusedNs.size() < MAX_HOSTS) {
                refusedNs.put(host, nowNs);
                operator.accept("this machine does not send to " + refusal
                    + "; the peer there hears nothing. Check routes and firewall");
            }
        });
        refused.clear();
    }
}
