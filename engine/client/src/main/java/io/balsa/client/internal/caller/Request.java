package io.balsa.client.internal.caller;

import java.util.Optional;

import io.balsa.aeron.Endpoint;
import io.balsa.client.internal.message.PortOperation;

/**
 * Holds what a caller asks, which stays the same throughout its {@link Call}.
 *
 * @param only   the one port to ask, or empty for any member
 * @param number rises with each request of the client
 */
record Request(PortOperation operation, CallPolicy policy, byte[] body, Optional<Endpoint> only, long number,
               long startNs, long timeoutNs) {
    boolean isForAnyMember() {
        return only.isEmpty();
    }

    int countedBytes() {
        return policy.countedBytes(body);
    }

    /** Returns the rest of the caller's time; zero or less once it is over. */
    long leftNs(long nowNs) {
        return timeoutNs - (nowNs - startNs);
    }
}
