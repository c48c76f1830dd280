package io.balsa.mapreduce.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.SealStatus;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.aeron.shared.RequestLink;
import org.jspecify.annotations.NullMarked;

/**
 * Asks one coordinator which cluster key it uses and what it has dropped. This concerns the process, whether or not it
 * leads, so it is no {@link Request}: the question is the empty message, and the answer is a line of text.
 */
@NullMarked
public final class KeyReport {
    private KeyReport() {
    }

    /** Returns a handler that answers this question and passes all others on. */
    public static RequestHandler answering(Supplier<SealStatus> status, RequestHandler others) {
        return (question, reply) -> {
            if (question.length == 0) {
                reply.send(status.get().describe().getBytes(UTF_8));
            } else {
                others.onRequest(question, reply);
            }
        };
    }

    static CompletableFuture<String> ask(RequestLink link, Endpoint coordinator, Duration timeout) {
        return link.ask(coordinator, new byte[0], timeout).thenApply(answer -> new String(answer, UTF_8));
    }
}
