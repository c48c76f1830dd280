package io.balsa.client.internal;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.spi.Codec;

/**
 * Numbers a client's requests for sessions, for the ports' {@link RecentOpenings}. A request takes the number of one
 * that has failed, and so the session whose answer was lost. A number that has brought a session is used up, so each
 * session has one owner. For one thread at a time.
 */
final class SessionOpener {
    private final Requester requester;
    /** At most as many as requests were under way together. */
    private final Queue<Long> failed = new ArrayDeque<>();
    private long lastNumber;

    SessionOpener(Requester requester) {
        this.requester = requester;
    }

    /** Asks as {@link Requester#ask} does. */
    @SuppressWarnings("FutureReturnValueIgnored") // the action takes both kinds of result
    CompletableFuture<Response> ask(PortOperation operation, long timeoutNs) {
        final long number = failed.isEmpty() ? ++lastNumber : failed.remove();
        final CompletableFuture<Response> asked = requester.ask(operation, Codec.LONG.encode(number), timeoutNs);
        asked.whenComplete((response, cancelled) -> {
            if (cancelled != null || !response.isDone()) {
                failed.add(number);
            }
        });
        return asked;
    }
}
