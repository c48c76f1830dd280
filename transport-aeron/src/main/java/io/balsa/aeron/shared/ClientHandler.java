package io.balsa.aeron.shared;

import org.jspecify.annotations.NullMarked;

/** Answers the clients of a port, see {@link RequestLink#openForClients}. */
@FunctionalInterface
@NullMarked
public interface ClientHandler {
    /**
     * Handles one request, under the rules of {@link RequestHandler#onRequest}. The link has authenticated the client's
     * key; the handler must check its rights.
     *
     * @param grant what the sender's key allows at this moment
     * @param reply answers under the same key; the answer is dropped if the key was removed meanwhile
     */
    void onRequest(ClientGrant grant, byte[] request, RequestHandler.Reply reply);

    /** Lets the handler expire requests that have waited too long. The link's thread calls it every 5 to 50 ms. */
    default void onTime() {
    }

    /** Lets the handler use the room that sent answers have freed. The link's thread calls it in each of its cycles. */
    default void afterSending() {
    }

    /**
     * Returns whether {@link #afterSending} must follow the next answer promptly. Otherwise the thread that gives a
     * lone answer may send it, and the link's thread sleeps on. That thread asks before it sleeps.
     */
    default boolean awaitsSending() {
        return false;
    }

    /**
     * Lets the handler give its last answers when the port is closed. Called once, on the link's thread. Requests still
     * come while those answers are on their way.
     */
    default void onClose() {
    }
}
