package io.balsa.mapreduce.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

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
    /** The entry of a ring, and its fingerprint, that stands for unsealed datagrams. */
    public static final String NO_KEY = SealStatus.NONE.key();

    private static final Pattern FINGERPRINT = Pattern.compile("\\b\\p{XDigit}{8}(?=[,;].*dropped)");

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

    /** Asks for the fingerprints of a coordinator's keys, joined by a comma; {@link #NO_KEY} if it has none. */
    public static CompletableFuture<String> keysOf(RequestLink link, Endpoint coordinator, Duration timeout) {
        return ask(link, coordinator, timeout).thenApply(line -> FINGERPRINT.matcher(line).results()
            .map(MatchResult::group).reduce((first, second) -> first + "," + second).orElse(NO_KEY));
    }

    static CompletableFuture<String> ask(RequestLink link, Endpoint coordinator, Duration timeout) {
        return link.ask(coordinator, new byte[0], timeout).thenApply(answer -> new String(answer, UTF_8));
    }
}
