package io.balsa.aeron;

import org.jspecify.annotations.NullMarked;

/** Answers the clients of a port, see {@link RequestLink#openForClients}. */
@FunctionalInterface
@NullMarked
public interface ClientHandler {
    /**
     * Called as {@link RequestHandler#onRequest} is. The link has checked the key, and the handler checks the rights.
     *
     * @param grant what the sender's key allows at this moment
     * @param reply answers under the same key; the answer is dropped if the key was removed meanwhile
     */
    void onRequest(ClientGrant grant, byte[] request, RequestHandler.Reply reply);

    /** Lets the handler end what has waited too long. Called on the link's thread, every 5 to 50 ms. */
    default void onTime() {
    }

    /**
     * Lets the handler give its last answers when the port is closed. Called once, on the link's thread. Requests still
     * come while those answers are on their way.
     *
     * @hidden
     */
    default void onClose() {
    }
}
