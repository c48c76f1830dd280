package io.balsa.raft.internal;

/**
 * Decides when a follower's loop yields its processor once, so that the log thread can begin a force. Under load, one
 * message brings new entries and the commit of earlier ones. Where no core is free, the woken log thread would wait
 * while the loop applies those, and the disk would idle although the next commit waits for it.
 */
final class HeadStart {
    /** Fewer entries are applied in about the time of a change of threads. */
    private static final int MIN_UNAPPLIED = 64;
    /** A member that is further behind needs all the processor time that it can get. */
    private static final int MAX_UNAPPLIED = 2048;

    private long seenIndex;

    /** Returns true at most once for each batch that has yet to be forced. */
    boolean isDue(long lastIndex, long persistedIndex, long unapplied) {
        final boolean hasNewBatch = lastIndex != seenIndex && lastIndex > persistedIndex;
        seenIndex = lastIndex;
        return hasNewBatch && unapplied >= MIN_UNAPPLIED && unapplied <= MAX_UNAPPLIED;
    }
}
