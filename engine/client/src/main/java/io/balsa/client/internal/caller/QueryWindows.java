package io.balsa.client.internal.caller;

import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.balsa.aeron.Endpoint;
import io.balsa.client.internal.message.Result;
import io.balsa.raft.Reading;
import io.balsa.raft.shared.call.ReadAges;
import org.jspecify.annotations.Nullable;

/**
 * Holds a client's windows: one for each kind of reading and one for commands, since a group may serve only some of
 * them. It also keeps the latest answers to their calls, which tell a waiting call why it has had no turn.
 */
final class QueryWindows {
    private final List<QueryWindow> all;
    private long servedNs = -1;
    private @Nullable Response refusal;
    private long refusalNs = -1;

    QueryWindows(Timers timers, LongSupplier electionTimeoutNs) {
        all = Stream.generate(() -> new QueryWindow(timers, electionTimeoutNs)).limit(5).toList();
    }

    QueryWindow of(Reading reading) {
        return all.get(reading.equals(Reading.STALE) ? 3 : 1 + Long.signum(ReadAges.of(reading)));
    }

    QueryWindow ofCommands() {
        return all.getLast();
    }

    /** Returns when a port last ended a call of a window or refused it for overload, or -1 before that. */
    long servedNs() {
        return servedNs;
    }

    /** Returns the latest refusal that sent a call elsewhere, unless it came before {@code sinceNs}. */
    Optional<Response> refusalSince(long sinceNs) {
        return refusalNs >= sinceNs ? Optional.ofNullable(refusal) : Optional.empty();
    }

    void onAnswer(QueryWindow.Place place, Endpoint member, Result result, long nowNs) {
        if (result.status() == Result.Status.DONE || result.status() == Result.Status.REFUSED) {
            onFinalAnswer(place, nowNs);
        } else if (result.isOverloaded()) {
            place.onOverloaded();
            servedNs = nowNs;
        } else if (result.status() == Result.Status.ELSEWHERE) {
            refusal = new Response(member, result);
            refusalNs = nowNs;
        }
    }

    /** Opens the window, also for a final refusal: the calls behind it would otherwise never learn the reason. */
    void onFinalAnswer(QueryWindow.Place place, long nowNs) {
        place.onAnswered(nowNs);
        servedNs = nowNs;
    }

    /** Starts none of the waiting calls any more. */
    void clear() {
        all.forEach(QueryWindow::clear);
    }
}
