package io.balsa.mapreduce.wire;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.RequestLink;

/**
 * Keeps the addresses at which a client looks for the leader: the members that a leader has named, and the addresses
 * that it was given. So a worker outlives all the coordinators of its command line. Any thread may use it.
 */
final class KnownCoordinators {
    private static final Duration REFRESH = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final byte[] LINKS = GroupMessages.encode(List.of(GroupMessages.GROUP, GroupMessages.LINKS));

    private final List<Endpoint> given;
    private final AtomicLong dueNs = new AtomicLong(System.nanoTime());
    private volatile List<Endpoint> all;

    KnownCoordinators(List<Endpoint> given) {
        this.given = given;
        this.all = given;
    }

    List<Endpoint> given() {
        return given;
    }

    List<Endpoint> all() {
        return all;
    }

    /** Asks a coordinator that has just served a request for the members, if that is due. Does not wait. */
    @SuppressWarnings("FutureReturnValueIgnored") // without an answer the known addresses stay
    void refresh(RequestLink link, Endpoint serving) {
        final long nowNs = System.nanoTime();
        final long wasDueNs = dueNs.get();
        if (nowNs - wasDueNs >= 0 && dueNs.compareAndSet(wasDueNs, nowNs + REFRESH.toNanos())) {
            link.ask(serving, LINKS, TIMEOUT).thenApply(GroupMessages::decode).thenAccept(this::learn);
        }
    }

    private void learn(List<String> members) {
        if (!members.isEmpty()) {
            all = Stream.concat(members.stream().map(Endpoint::parse), given.stream()).distinct().toList();
        }
    }
}
