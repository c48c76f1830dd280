package io.balsa.client.internal.caller;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.balsa.aeron.Endpoint;
import io.balsa.client.internal.message.PortOperation;

/**
 * Carries a client's requests to ports. A request or its answer may be lost or late. Each sending arrives once at most,
 * so the refusal of a {@link PortOperation#SUBMIT_ONCE} proves that this copy has no effect.
 */
public interface Wire {
    /** One request that was given to the wire. */
    @FunctionalInterface
    interface Attempt {
        /** Gives up the wait for the answer, and drops the request if it is still queued. */
        void giveUp();

        /** Returns whether the request is queued or, if long, on its way, or its answer is arriving in parts. */
        default boolean isInTransit() {
            return false;
        }
    }

    /**
     * Sends a request.
     *
     * @param onAnswer called later, in turn with all other calls of the client's core
     */
    Attempt send(Endpoint port, byte[] request, Consumer<byte[]> onAnswer);

    /** Returns the port at each address of its host, without waiting; the port itself while none is known. */
    default List<Endpoint> addressesOf(Endpoint port) {
        return List.of(port);
    }

    /** Returns whether a long message is on its way to or from this port, so that its answers may be late. */
    boolean isTransferring(Endpoint port);

    /** Returns whether the client has no key, so that every port with keys ignores it. */
    default boolean lacksKey() {
        return false;
    }

    /** Says why the answers of this port cannot arrive and what to do, where that is known. */
    default Optional<String> unreachableReason(Endpoint port) {
        return Optional.empty();
    }
}
