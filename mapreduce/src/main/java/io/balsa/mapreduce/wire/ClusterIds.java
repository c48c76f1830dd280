package io.balsa.mapreduce.wire;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.RequestLink;

/** Asks coordinators for their cluster ids, and keeps each answer briefly. Any thread may use it. */
@SuppressWarnings("FutureReturnValueIgnored") // failures are told through the id
final class ClusterIds {
    /** Another process needs about this long to take over an address. */
    private static final long KEPT_NS = TimeUnit.SECONDS.toNanos(1);

    private final RequestLink link;
    private final AttemptTimer timer;
    /** Each new entry drops those whose time is over. */
    private final Map<Endpoint, Told> recent = new ConcurrentHashMap<>();

    /** Holds the id that a coordinator has told, and until when that counts. */
    private record Told(long id, long untilNs) {
    }

    ClusterIds(RequestLink link, AttemptTimer timer) {
        this.link = link;
        this.timer = timer;
    }

    /** Returns the coordinator's id. The future fails, and can be cancelled, as that of a link's question. */
    CompletableFuture<Long> of(Endpoint address, Duration timeout) {
        final Told known = recent.get(address);
        if (known != null && timer.nanoTime() - known.untilNs < 0) {
            return CompletableFuture.completedFuture(known.id);
        }
        final CompletableFuture<byte[]> answer = link.ask(address, ClusterEnvelope.QUESTION, timeout);
        final CompletableFuture<Long> id = answer.thenApply(bytes -> keep(address, bytes));
        id.whenComplete((told, failure) -> answer.cancel(false));
        return id;
    }

    private long keep(Endpoint address, byte[] answer) {
        final long id = ClusterEnvelope.clusterOf(answer).orElseThrow(() -> new CoordinatorUnavailable(
            address + " tells no cluster id; check that it is the address of a coordinator"));
        final long nowNs = timer.nanoTime();
        recent.values().removeIf(old -> nowNs - old.untilNs >= 0);
        recent.put(address, new Told(id, nowNs + KEPT_NS));
        return id;
    }
}
