package io.balsa.client.internal.caller;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.LongSupplier;

/**
 * Decides how many queries of a client are under way, and keeps the others in order. A query that waits here costs the
 * path and the port nothing. Commands outside a stream are treated as queries. For one thread at a time.
 *
 * <ul>
 * <li>The window follows the number of queries that are answered within the target: the round trip, and a fifth of the
 * rest of the timeout, up to 200 ms. A timeout or a refusal for overload halves it. A repetition keeps its place.
 * <li>A query is shed when its turn comes too late for an answer.
 * <li>While no query leaves, single ones go beyond the window, ever more rarely, since those under way may be stuck.
 * </ul>
 */
final class QueryWindow {
    private static final int FIRST_SIZE = 4;
    /** A port takes no more. */
    private static final int MAX_SIZE = 4096;
    /** No further query leaves while the questions under way have so many bytes. */
    private static final int MAX_BYTES = 8 << 20;
    /** The client's other requests wait as long behind its queries. */
    private static final long MAX_QUEUEING_NS = 200_000_000;
    /**
     * While queries wait, a port may be silent for one election timeout and twice their recent delay before another
     * member is asked, but for this many election timeouts at most.
     */
    static final int MAX_SILENT_TIMEOUTS = 4;
    private static final int MAX_DOUBLINGS = 4;

    private final Timers timers;
    private final LongSupplier electionTimeoutNs;
    private final Timers.Timer stall;
    private final SequencedSet<Place> waiting = new LinkedHashSet<>();
    private double size = FIRST_SIZE;
    private int underWay;
    private long bytesUnderWay;
    /** The shortest delay since a query was last alone. */
    private long roundTripNs = Long.MAX_VALUE;
    /** The lesser delay of the last two rounds, so that one outage sheds nothing. */
    private long usualDelayNs;
    private long lastDelayNs;
    /** The longest delay of the last few queries. */
    private long peakDelayNs;
    private long roundFromNs;
    private long lastSentNs;
    private long crowdedUntilNs;
    private int stalls;
    private boolean isAdmitting;

    /** Takes the window's decision on one query. */
    interface Query {
        void start();

        void shed();
    }

    QueryWindow(Timers timers, LongSupplier electionTimeoutNs) {
        this.timers = timers;
        this.electionTimeoutNs = electionTimeoutNs;
        stall = timers.newTimer(this::onStall);
    }

    /** One query's place, first in the queue and then in the window. */
    final class Place {
        private final Query query;
        private final int bytes;
        private final long startNs;
        private final long timeoutNs;
        private long sentNs;
        /** The queries under way when this one left, with itself; 0 while it is outside the window. */
        private int rank;

        Place(Query query, int bytes, long startNs, long timeoutNs) {
            this.query = query;
            this.bytes = bytes;
            this.startNs = startNs;
            this.timeoutNs = timeoutNs;
        }

        /** Starts the query or queues it, and returns whether it waits. */
        boolean enter() {
            if (waiting.isEmpty()) {
                if (hasRoom()) {
                    send(startNs);
                    return false;
                }
                stall.setAfter(stallLeftNs());
            }
            waiting.add(this);
            crowdedUntilNs = startNs + MAX_SILENT_TIMEOUTS * electionTimeoutNs.getAsLong();
            return true;
        }

        private void send(long nowNs) {
            sentNs = nowNs;
            lastSentNs = nowNs;
            rank = ++underWay;
            bytesUnderWay += bytes;
            query.start();
        }

        /** Returns how long silence is no sign of a failure. On a full path, copies would take the answers' room. */
        long usualSilenceNs() {
            final long electionNs = electionTimeoutNs.getAsLong();
            return waiting.isEmpty() && sentNs >= crowdedUntilNs ? 0
                : Math.min(electionNs + 2 * peakDelayNs, MAX_SILENT_TIMEOUTS * electionNs);
        }

        void onAnswered(long nowNs) {
            final long delayNs = measure(nowNs);
            roundTripNs = rank == 1 ? delayNs : Math.min(roundTripNs, delayNs);
            stalls = 0;
            // The backlog of other clients looks like a long round trip, so the timeout bounds it.
            final long tripNs = Math.min(roundTripNs, timeoutNs / 2);
            final long targetNs = tripNs + Math.min((timeoutNs - tripNs) / 5, MAX_QUEUEING_NS);
            final double fitting = (double) rank * targetNs / delayNs;
            if (delayNs > targetNs) {
                shrinkTowards(fitting * 3 / 4);
            } else if (!waiting.isEmpty()) { // a quarter of a place in each round evens out the shares of clients
                final double grown = Math.min(fitting, Math.max(size, rank) + 2);
                size = Math.min(Math.max(grown, size + 0.25 / size), MAX_SIZE);
            }
        }

        void onOverloaded() {
            shrinkTowards(rank / 2.0);
        }

        void onTimedOut(long nowNs) {
            if (rank > 0) {
                measure(nowNs);
                onOverloaded();
            }
        }

        private long measure(long nowNs) {
            final long delayNs = Math.max(1, nowNs - sentNs);
            if (sentNs >= roundFromNs) {
                roundFromNs = nowNs;
                usualDelayNs = Math.min(lastDelayNs, delayNs);
                lastDelayNs = delayNs;
            }
            peakDelayNs = Math.max(delayNs, peakDelayNs - peakDelayNs / 4);
            return delayNs;
        }

        /** A port refuses a query that would wait for half of its time, so the queueing counts more than twice. */
        private boolean isTooLate(long nowNs) {
            final long neededNs = usualDelayNs + Math.max(0, usualDelayNs - roundTripNs) * 3 / 2;
            final boolean hasRival = !waiting.isEmpty() && waiting.getLast().startNs - startNs > timeoutNs / 8;
            return nowNs - startNs >= Math.max(timeoutNs / 8, timeoutNs - neededNs - (hasRival ? timeoutNs / 3 : 0));
        }

        /** Gives the place to the next query. Idempotent. */
        void leave() {
            if (rank > 0) {
                rank = 0;
                underWay--;
                bytesUnderWay -= bytes;
                admit(false);
            } else if (waiting.remove(this) && waiting.isEmpty()) {
                stall.cancel();
            }
        }
    }

    /** Starts none of the waiting queries any more. */
    void clear() {
        waiting.clear();
        stall.cancel();
    }

    private boolean hasRoom() {
        return underWay + 1 <= size && bytesUnderWay < MAX_BYTES;
    }

    /** Gives up the unused places and one more, so a single slow query costs a busy window little. */
    private void shrinkTowards(double fitting) {
        size = Math.clamp(Math.max(fitting, Math.min(size, Math.max(underWay, FIRST_SIZE)) - 1), 1, size);
    }

    private void admit(boolean isStalled) {
        if (isAdmitting || waiting.isEmpty()) { // the caller of a query that is shed may end another
            return;
        }
        isAdmitting = true;
        final long nowNs = timers.nowNs();
        for (boolean isOwed = isStalled; !waiting.isEmpty() && (isOwed || hasRoom());) {
            final Place next = waiting.removeFirst();
            if (next.isTooLate(nowNs)) {
                next.query.shed();
            } else {
                isOwed = false;
                next.send(nowNs);
            }
        }
        isAdmitting = false;
        if (waiting.isEmpty()) {
            stall.cancel();
        }
    }

    private long stallLeftNs() {
        return (Math.max(electionTimeoutNs.getAsLong(), 2 * usualDelayNs) << stalls) - (timers.nowNs() - lastSentNs);
    }

    private void onStall() {
        if (stallLeftNs() <= 0) {
            stalls = Math.min(stalls + 1, MAX_DOUBLINGS);
            admit(true);
        }
        if (!waiting.isEmpty()) {
            stall.setAfter(stallLeftNs());
        }
    }
}
