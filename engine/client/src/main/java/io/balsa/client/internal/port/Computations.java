package io.balsa.client.internal.port;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;

import io.balsa.client.internal.IdleFirstPool;
import io.balsa.client.internal.message.Result;
import io.balsa.raft.shared.ThreadGuard;
import org.jspecify.annotations.Nullable;

/**
 * Queues the long queries of one group for its port's pool. The group has at most {@link #THREADS} turns in the pool,
 * and each turn runs one query, so a flooded group leaves the others their share. {@link QueryHandler} bounds the
 * queue. Any thread.
 */
@SuppressWarnings("UndefinedEquals") // futures are equal by identity
public final class Computations {
    /** The other cores are left to the members. */
    static final int THREADS = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    private static final Duration IDLE = Duration.ofSeconds(10);

    private final Executor pool;
    private final SequencedMap<CompletableFuture<Result>, Supplier<Result>> queued = new LinkedHashMap<>();
    /** A turn fails only for want of memory. The queue is whole then, and a query without a result times out. */
    private final Runnable turn = ThreadGuard.ending(this::runNext, thrown -> askForTurn());
    private int turns;
    private int running;

    Computations(Executor pool) {
        this.pool = pool;
    }

    /** Returns the pool of one port, which has threads only while it is in use. */
    public static ThreadPoolExecutor newPool() {
        return new IdleFirstPool(THREADS, Integer.MAX_VALUE, IDLE,
            Thread.ofPlatform().daemon().inheritInheritableThreadLocals(false).name("balsa-query-", 0).factory());
    }

    /** Counts the queries that are queued or running. One that runs counts even after its caller has left. */
    synchronized int size() {
        return queued.size() + running;
    }

    /** Completes {@code result} by running {@code query} on the pool, unless it is cancelled before its turn. */
    @SuppressWarnings("FutureReturnValueIgnored") // the action only tidies up
    void add(Supplier<Result> query, CompletableFuture<Result> result) {
        synchronized (this) {
            queued.put(result, query);
        }
        result.whenComplete((value, thrown) -> remove(result));
        askForTurn();
    }

    private synchronized void remove(CompletableFuture<Result> result) {
        queued.remove(result);
    }

    private void askForTurn() {
        while (reserveTurn()) {
            try {
                pool.execute(turn);
            } catch (RuntimeException | OutOfMemoryError e) { // the port is closed, or the process lacks threads
                final Map.Entry<CompletableFuture<Result>, Supplier<Result>> next;
                try {
                    next = beginTurn();
                } finally {
                    endTurn();
                }
                if (next != null) {
                    next.getKey().complete(Result.elsewhere("its port has no thread for the query: " + e));
                }
            }
        }
    }

    private void runNext() {
        try {
            final Map.Entry<CompletableFuture<Result>, Supplier<Result>> next = beginTurn();
            if (next != null) {
                compute(next.getValue(), next.getKey());
            }
        } finally {
            endTurn();
        }
        askForTurn();
    }

    private static void compute(Supplier<Result> query, CompletableFuture<Result> result) {
        try {
            result.complete(query.get());
        } catch (Throwable e) {
            result.completeExceptionally(e);
        }
    }

    private synchronized boolean reserveTurn() {
        if (turns >= Math.min(THREADS, size())) {
            return false;
        }
        turns++;
        return true;
    }

    private synchronized Map.@Nullable Entry<CompletableFuture<Result>, Supplier<Result>> beginTurn() {
        running++;
        return queued.pollFirstEntry();
    }

    private synchronized void endTurn() {
        running--;
        turns--;
    }
}
