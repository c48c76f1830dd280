package io.balsa.client.internal.caller;

import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

/** Describes what a caller asks of a {@link ClientAgent}. */
@FunctionalInterface
public interface AgentCall<T extends @Nullable Object> {
    CompletableFuture<T> begin(ClientAgent agent);

    /**
     * Returns the result for a client that an error has stopped, or null if the call is to fail with the reason.
     *
     * @param hasBegun whether the request may have been sent
     */
    default @Nullable T ifStopped(boolean hasBegun) {
        return null;
    }
}
