package io.balsa.kv.cli;

import java.time.Duration;
import java.util.List;

import io.balsa.admin.StatusAnswer;
import io.balsa.cli.StatusPoller;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvException;

/** Asks nodes of a store for their status. */
final class StatusRequests {
    private StatusRequests() {
    }

    /** Asks all at once, and returns the answers in the order of the addresses. */
    static List<StatusAnswer> ask(List<String> addresses, Duration timeout, Credentials credentials)
        throws InterruptedException {
        return poller(timeout, credentials).ask(addresses);
    }

    static StatusPoller<KvException> poller(Duration timeout, Credentials credentials) {
        return new StatusPoller<>(address -> KvClient.status(address, timeout, credentials), KvException.class,
            KvException.Refused.class::isInstance);
    }
}
