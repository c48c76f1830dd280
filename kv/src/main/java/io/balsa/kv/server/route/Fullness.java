package io.balsa.kv.server.route;

import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

import io.balsa.kv.store.HeapShare;

/**
 * Decides whether the store counts as full, and logs the changes. A store at its limit takes a write after each delete,
 * so it stays full until a twentieth of the limit was freed. Any thread.
 */
final class Fullness {
    /** Followers, and a leader that was just started or elected, have refused nothing. */
    private static final double FULL = 0.99;
    /** Below this fill, a refusal says that the write is too large. */
    private static final double FULL_ON_REFUSAL = 0.9;
    private static final double FREED = 0.05;
    /** Room must last this long to be logged, so that a queue that fills and drains makes one line. */
    static final long CALM_NS = TimeUnit.SECONDS.toNanos(10);

    private final BiConsumer<System.Logger.Level, String> log;
    private boolean full;
    private double highestFill;
    private long lastFullNs;
    private boolean warned;

    /** @param log does not wait */
    Fullness(BiConsumer<System.Logger.Level, String> log) {
        this.log = log;
    }

    /**
     * Takes a reading, and returns whether the store is full.
     *
     * @param refused whether a write was just refused
     */
    synchronized boolean update(long bytes, long limit, boolean refused, long nowNs) {
        final double fill = (double) bytes / limit;
        final boolean wasFull = full;
        full = fill >= (refused ? FULL_ON_REFUSAL : FULL) || (full && fill > highestFill - FREED);
        highestFill = full ? Math.max(highestFill, Math.min(1, fill)) : 0;
        if (full || wasFull) {
            lastFullNs = nowNs;
        }
        if (full && !warned) {
            warned = true;
            log.accept(System.Logger.Level.WARNING, "the store is full: " + size(bytes, limit) + ". Writes that add "
                + "data get -OOM; reads and deletes go on. Delete keys, or start the nodes with more heap (-Xmx)");
        } else if (!full && warned && nowNs - lastFullNs >= CALM_NS) {
            warned = false;
            log.accept(System.Logger.Level.INFO, "the store has room again: " + size(bytes, limit));
        }
        return full;
    }

    private static String size(long bytes, long limit) {
        return "its state takes " + HeapShare.mebibytes(bytes) + " of " + HeapShare.mebibytes(limit);
    }
}
