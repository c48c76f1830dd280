package io.balsa.client.internal.port;

import java.util.concurrent.atomic.LongAdder;

import io.balsa.client.ClientException.Kind;
import io.balsa.client.internal.message.Result;
import io.balsa.raft.PortMetrics;

/** Counts the requests of one group at a port, and their refusals. Any thread. */
final class RequestCounts {
    private final LongAdder requests = new LongAdder();
    private final LongAdder overloaded = new LongAdder();
    private final LongAdder forbidden = new LongAdder();
    private final LongAdder invalid = new LongAdder();
    private final LongAdder unavailable = new LongAdder();

    void onRequest() {
        requests.increment();
    }

    /** Counts a result if it is a refusal, and returns it. */
    Result counted(Result result) {
        if (result.status() == Result.Status.ELSEWHERE) {
            (result.isOverloaded() ? overloaded : unavailable).increment();
        } else if (result.status() != Result.Status.DONE) {
            (result.kind() == Kind.FORBIDDEN ? forbidden : invalid).increment();
        }
        return result;
    }

    long requests() {
        return requests.sum();
    }

    PortMetrics read(int clients, long queuedBytes, long strayRequests, long requestBytes) {
        return new PortMetrics(clients, queuedBytes, strayRequests, requests.sum(), requestBytes, overloaded.sum(),
            forbidden.sum(), invalid.sum(), unavailable.sum());
    }
}
