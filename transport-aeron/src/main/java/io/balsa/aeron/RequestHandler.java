package io.balsa.aeron;

import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.NullMarked;

/** Answers what other links ask, see {@link RequestLink}. */
@FunctionalInterface
@NullMarked
public interface RequestHandler {
    /** Answers nothing. */
    RequestHandler NONE = (request, reply) -> {};

    /**
     * Called on the link's thread, so it must neither block nor compute for long; what it throws ends the link.
     *
     * @param request the handler's own from here on
     * @param reply   answers it, now or later, from any thread; not at all where nothing can be said
     */
    void onRequest(byte[] request, Reply reply);

    /** Sends the answer to one request. */
    @FunctionalInterface
    interface Reply {
        /**
         * Sends the answer, once. Its bytes must stay unchanged.
         *
         * @throws IllegalArgumentException when it is longer than {@link RequestLink#MAX_MESSAGE}
         */
        void send(byte[] answer);

        /**
         * Sends the answer while it is wanted.
         *
         * @param departure the link completes it once the answer is sent or lost. If the handler completes it first,
         *                  the link drops what it still holds of the answer
         * @hidden
         */
        default void send(byte[] answer, CompletableFuture<?> departure) {
            send(answer);
            departure.complete(null);
        }
    }
}
