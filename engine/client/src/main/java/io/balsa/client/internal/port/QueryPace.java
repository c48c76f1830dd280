package io.balsa.client.internal.port;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.balsa.client.internal.message.Result;

/**
 * Measures how fast a member works off the queries of its port, with the commands and other reads between them. The
 * long queries on the pool have a pace of their own. Any thread.
 */
final class QueryPace {
    /** The mean follows a change within about so many queries. */
    private static final int MEMORY = 8;

    private final LongSupplier clock;
    private volatile long meanNs;
    private volatile long begunNs;
    private final AtomicInteger running = new AtomicInteger();
    private long endedNs;

    QueryPace(LongSupplier clock) {
        this.clock = clock;
        endedNs = clock.getAsLong();
    }

    /** Returns how long a query would wait behind so many others. */
    long waitNs(long queries, long nowNs) {
        return queries * meanNs + (isRunning() ? Math.max(0, nowNs - begunNs - meanNs) : 0);
    }

    boolean isRunning() {
        return running.get() > 0;
    }

    /** Runs a query in its turn. */
    Result run(Supplier<Result> query, long arrivedNs) {
        final long ownBegunNs = clock.getAsLong();
        begunNs = ownBegunNs;
        running.incrementAndGet();
        try {
            return query.get();
        } finally {
            running.decrementAndGet();
            onEnd(arrivedNs, ownBegunNs);
        }
    }

    private synchronized void onEnd(long arrivedNs, long ownBegunNs) {
        final long nowNs = clock.getAsLong();
        // The wait of a lone query is a round trip to the leader, which many queries would share.
        final long tookNs = nowNs - (arrivedNs - endedNs < 0 ? endedNs : ownBegunNs);
        final long beforeNs = meanNs;
        meanNs = beforeNs == 0 ? tookNs : beforeNs + (tookNs - beforeNs) / MEMORY;
        endedNs = nowNs;
    }
}
