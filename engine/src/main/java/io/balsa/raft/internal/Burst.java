package io.balsa.raft.internal;

/**
 * Tells whether more commands are about to follow a leader's newest ones. Callers that were answered together return
 * one by one, and a message for every few of them costs each member a system call and a wake-up.
 *
 * <p>Only a share of the recent load is worth waiting for. If all callers waited in one batch, processors and disks
 * would take turns in place of working at the same time. So a few callers never wait for each other.
 *
 * <p>That share is a quarter, and it waits for {@code MAX_WAIT_NS} at most. If the loop sleeps meanwhile, that can add
 * another millisecond, the resolution of its timers.
 */
final class Burst {
    /** A pause of this length between two commands ends a burst. */
    private static final long PAUSE_NS = 120_000;
    /** The longest that a steady trickle of commands can keep the first of them waiting. */
    private static final long MAX_WAIT_NS = 1_000_000;
    private static final int BATCHES_PER_LOAD = 4;
    /** Each batch takes this fraction off {@code load}. */
    private static final int DECAY = 16;

    /** The recent peak of uncommitted entries. */
    private long load;
    private long lastIndex;
    private long arrivedNs;
    private long releasedNs;

    /** Notes the log's state in this cycle, and returns whether the {@code waiting} entries should wait for more. */
    boolean goesOn(long newLastIndex, long commitIndex, long waiting, long nowNs) {
        // The pause is measured before this cycle's arrival counts, so that a command after a pause leaves at once.
        final boolean hasPaused = nowNs - arrivedNs >= PAUSE_NS;
        if (newLastIndex != lastIndex) {
            lastIndex = newLastIndex;
            arrivedNs = nowNs;
            load = Math.max(load, lastIndex - commitIndex);
        }
        return !hasPaused && waiting * BATCHES_PER_LOAD < load && nowNs - releasedNs < MAX_WAIT_NS;
    }

    void onReleased(long nowNs) {
        releasedNs = nowNs;
        load -= Math.ceilDiv(load, DECAY);
    }

    /** Returns when the burst ends unless another command arrives. */
    long endNs() {
        return Math.min(arrivedNs + PAUSE_NS, releasedNs + MAX_WAIT_NS);
    }
}
