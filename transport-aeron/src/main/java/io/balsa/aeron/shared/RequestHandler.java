package io.balsa.aeron.shared;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.NullMarked;

/** Answers what other links ask, see {@link RequestLink}. */
@FunctionalInterface
@NullMarked
public interface RequestHandler {
    /** Answers nothing. */
    RequestHandler NONE = (request, reply) -> {};

    /**
     * Handles one request. It runs on the link's thread, so it must neither block nor compute for long. An exception
     * from it stops the link.
     *
     * @param request the request's bytes, which the handler may keep and change
     * @param reply sends the answer, now or later and from any thread; the handler may also leave a request unanswered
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
         * Sends the answer, and lets the handler cancel it through {@code departure}. That may complete on the
         * calling thread while it has borrowed the link's driver, so its dependent actions must not block.
         *
         * @param departure the link completes it once the answer is sent or lost. If the handler completes it first,
         *                  the link drops what it still holds of the answer. A link that stops may leave it incomplete
         */
        default void send(byte[] answer, CompletableFuture<?> departure) {
            send(answer);
            departure.complete(null);
        }

        /**
         * Returns a value that is equal for all requests whose answers share a queue, or empty if there is no queue.
         */
        default Optional<?> connection() {
            return Optional.empty();
        }

        /**
         * Returns a reply to the same request with higher limits, for an answer that cannot be made again. A client
         * port then queues up to a quarter of the heap, within 64 to 256 MiB, and half of that for one client.
         */
        default Reply withReserve() {
            return this;
        }
    }
}
