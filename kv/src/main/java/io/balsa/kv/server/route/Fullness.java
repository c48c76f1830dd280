package io.balsa.kv.server.route;

import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

import io.balsa.kv.store.HeapShare;

/**
 * Decides whether the store counts as full, and logs the changes. The <i>fill</i> is the state's size divided by its
 * limit. A store at its limit accepts a write after each delete, so it stays full until the fill has fallen by
 * {@code FREED} from its peak. The class is thread-safe.
 */
final class Fullness {
    /**
     * The fill from which the store is full even without a refused write. Followers, and a leader that was just started
     * or elected, have refused none.
     */
    private static final double FULL = 0.99;
    /** The fill from which a refused write shows a full store. Below it, the write was merely too large. */
    private static final double FULL_ON_REFUSAL = 0.9;
    private static final double FREED = 0.05;
    /** Room must last this long to be logged, so that a queue that fills and drains makes one line. */
    static final long CALM_NS = TimeUnit.SECONDS.toNanos(10);

    private final BiConsumer<System.Logger.Level, String> log;
    private boolean full;
    /** The peak of the fill, at most 1, since the store became full; 0 while it is not full. */
    private double highestFill;
    private long lastFullNs;
    private boolean warned;

    /** Starts as not full. {@code log} is called under the monitor, and must not block. */
    Fullness(BiConsumer<System.Logger.Level, String> log) {
        this.log = log;
    }

    /**
     * Records that the state takes {@code bytes} of {@code limit}, and returns whether the store is full. It warns once
     * when the store becomes full. It logs the recovery, and may warn again, only after {@code CALM_NS} with room.
     *
     * @param refused whether a write was just refused, in which case {@code FULL_ON_REFUSAL} replaces {@code FULL}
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

    /** Formats the state's size and its limit in MiB, for a log line. */
    private static String size(long bytes, long limit) {
        return "its state takes " + HeapShare.mebibytes(bytes) + " of " + HeapShare.mebibytes(limit);
    }
}
