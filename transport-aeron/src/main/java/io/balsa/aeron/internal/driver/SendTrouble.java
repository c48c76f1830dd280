package io.balsa.aeron.internal.driver;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tells the operator that this computer refuses to send to a peer, as it does for a firewall or a missing route: at
 * most once a minute. A datagram that is lost on its way is no error. Loop thread only.
 */
final class SendTrouble {
    private static final long PAUSE_NS = TimeUnit.MINUTES.toNanos(1);
    /** How Aeron begins, after the kind of error. */
    private static final String REFUSED = "failed to send datagram to ";

    private final Consumer<String> operator;
    private Optional<String> refused = Optional.empty();
    private boolean told;
    private long toldNs;

    /** @param operator takes a line without keeping the loop waiting */
    SendTrouble(Consumer<String> operator) {
        this.operator = operator;
    }

    /** Aeron has reported an error, which may be about a datagram. */
    void onError(Throwable error) {
        final String message = String.valueOf(error.getMessage());
        final int at = message.indexOf(REFUSED);
        if (at >= 0 && refused.isEmpty()) {
            refused = Optional.of(message.substring(at + REFUSED.length()));
        }
    }

    /** Called now and then. */
    void look(long nowNs) {
        if (refused.isPresent() && (!told || nowNs - toldNs >= PAUSE_NS)) {
            told = true;
            toldNs = nowNs;
            operator.accept("this machine does not send to " + refused.get()
                + "; the peer there hears nothing. Check routes and firewall");
        }
        refused = Optional.empty();
    }
}
