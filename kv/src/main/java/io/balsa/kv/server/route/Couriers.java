package io.balsa.kv.server.route;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

import io.balsa.kv.resp.Call;
import io.balsa.kv.server.route.Route.Attempt;
import io.balsa.kv.store.Caller;

/**
 * Takes the short rounds of many clients to the leader together. A courier sends all that wait over one connection, in
 * one write, and hands out the answers; what comes meanwhile goes with another courier or with the next trip.
 *
 * <p>Each call keeps its client's session and number, and a trip serves one user. Reads travel apart from writes, so
 * they wait for no commit. A courier repeats nothing: the client's {@link Pipeline} does, on a connection of its own.
 * For any thread.
 */
final class Couriers {
    /** Of one kind. More would shorten the wait for a trip, and make the trips smaller and dearer. */
    private static final int USUAL_COURIERS = 2;
    /** So many where trips are slow, as to a distant leader; the further ones leave some time apart. */
    private static final int MOST_COURIERS = 8;
    private static final long APART_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int PLATFORM_THREADS = 16;
    private static final long IDLE_THREAD_SECONDS = 2;
    private static final int TRIP_CALLS = 256;
    /** After so many bytes of dropped replies, the looks that are left are quicker on connections of their own. */
    private static final int MOST_DROPPED_BYTES = 256 << 10;

    /** Says which rounds may travel together. */
    private record Kind(Caller caller, boolean onlyReads) {
    }

    /** Holds the rounds of one kind that wait, and counts its couriers. */
    private static final class Line {
        private final ArrayDeque<List<Errand>> rounds = new ArrayDeque<>();
        private int couriers;
        private long departedNs;

        boolean needsCourier(long nowNs) {
            return !rounds.isEmpty()
                && (couriers < USUAL_COURIERS || (couriers < MOST_COURIERS && nowNs - departedNs > APART_NS));
        }
    }

    private final LongFunction<Optional<Route>> leader;
    /** A platform thread reads its socket without a poller between, for about half the processor time. */
    private final Executor threads = new ThreadPoolExecutor(0, PLATFORM_THREADS, IDLE_THREAD_SECONDS, TimeUnit.SECONDS,
        new SynchronousQueue<>(), Thread.ofPlatform().daemon().name("resp-courier-", 0).factory(),
        (courier, full) -> Thread.ofVirtual().name("resp-courier").start(courier));
    private final Map<Kind, Line> lines = new HashMap<>();
    private volatile boolean hasNews;
    /** The latest of the clients' deadlines; each of them minds its own. */
    private volatile long deadlineNs;

    /** Makes the couriers of a node; {@code leader} opens the way to another node that leads, by a deadline. */
    Couriers(LongFunction<Optional<Route>> leader) {
        this.leader = leader;
    }

    /** Takes a round, whose looks follow its writes. It leaves at the next {@link #dispatch}. */
    synchronized void add(Caller caller, List<Errand> round, long roundDeadlineNs) {
        lines.computeIfAbsent(new Kind(caller, round.getFirst().call instanceof Call.Look), kind -> new Line()).rounds
            .add(round);
        deadlineNs = roundDeadlineNs;
        hasNews = true;
    }

    /** Sends what waits, as far as couriers are free. Does not wait. */
    void dispatch() {
        if (hasNews) {
            startCouriers();
        }
    }

    private synchronized void startCouriers() {
        hasNews = false;
        lines.forEach((kind, line) -> {
            while (line.needsCourier(System.nanoTime())) {
                final List<Errand> trip = load(line);
                threads.execute(() -> serve(kind, line, trip));
                line.couriers++;
            }
        });
    }

    /** Puts all looks last: the leader would send a look that precedes a write through its log. */
    private static List<Errand> load(Line line) {
        final List<Errand> trip = new ArrayList<>();
        final List<Errand> looks = new ArrayList<>();
        while (!line.rounds.isEmpty() && trip.size() + looks.size() < TRIP_CALLS) {
            for (final Errand errand : line.rounds.removeFirst()) {
                (errand.call instanceof Call.Look ? looks : trip).add(errand);
            }
        }
        trip.addAll(looks);
        line.departedNs = trip.isEmpty() ? line.departedNs : System.nanoTime();
        return trip;
    }

    private void serve(Kind kind, Line line, List<Errand> first) {
        try {
            for (List<Errand> trip = first; !trip.isEmpty(); trip = next(line)) {
                travel(kind.caller, trip);
            }
        } finally {
            retire(kind, line);
        }
    }

    private synchronized List<Errand> next(Line line) {
        return load(line);
    }

    private synchronized void retire(Kind kind, Line line) {
        line.couriers--;
        if (!line.rounds.isEmpty()) {
            startCouriers();
        } else if (line.couriers == 0) {
            lines.remove(kind);
        }
    }

    private void travel(Caller caller, List<Errand> trip) {
        final long byNs = deadlineNs;
        int answered = 0;
        try (Route way = leader.apply(byNs).orElse(null)) {
            if (way == null) {
                return;
            }
            way.actFor(caller);
            final List<Attempt> attempts = new ArrayList<>(trip.size());
            for (final Errand errand : trip) {
                attempts.add(errand.submitTo(way));
            }
            way.flush();
            for (long dropped = 0; answered < trip.size(); answered++) {
                final Errand errand = trip.get(answered);
                if (dropped > MOST_DROPPED_BYTES && errand.call instanceof Call.Look) {
                    return;
                }
                dropped += errand.deliver(attempts.get(answered).await(byNs));
            }
        } finally {
            trip.subList(answered, trip.size()).forEach(Errand::abandon);
        }
    }
}
