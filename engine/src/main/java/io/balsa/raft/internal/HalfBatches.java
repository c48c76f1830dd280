package io.balsa.raft.internal;

/**
 * Tells whether the entries of a heavy load wait until they are half of it. Unlike a {@link Burst}, they also wait
 * across a pause and beside idle disks. Processors limit such a load, so fewer forces and messages shorten its tail,
 * and two halves still keep processors and disks busy at the same time.
 *
 * <p>Where a link, a disk or a state machine limits the load, each wait would cost rate. So entries wait only if some
 * recent batch was <i>quick</i>: applied sooner after its release than the longest wait. Before a state machine that
 * has just become the limit, entries queue as committed ones, which are no part of the load.
 *
 * <p>The rule holds from {@code HEAVY_LOAD} uncommitted entries on, for three or more entries, and until
 * {@code MAX_WAIT_NS} after the last batch. Each wait in vain halves the load. A memory quorum does without it.
 */
final class HalfBatches {
    private static final int HEAVY_LOAD = 256;
    /** A lone command may follow an entry with the time. It is no sign that more will come, and so never waits. */
    private static final int ENTRIES_OF_ONE = 2;
    private static final long MAX_WAIT_NS = 2_000_000;
    /** How long a quick batch counts. Busy processors make most batches slow. */
    private static final long RECENT_NS = 10_000_000_000L;
    /** Each batch takes this fraction off {@code load}. */
    private static final int DECAY = 16;

    /** The recent peak of uncommitted entries. */
    private long load;
    private long releasedNs;
    /** The last index of the batch that is being timed, or 0. */
    private long timedIndex;
    private long timedNs;
    private boolean wasQuick;
    private long quickNs;

    /** Notes the log's state in this cycle. */
    void onCycle(long uncommitted, long appliedIndex, long nowNs) {
        load = Math.max(load, uncommitted);
        if (nowNs - timedNs >= MAX_WAIT_NS) {
            timedIndex = 0;
        } else if (timedIndex != 0 && appliedIndex >= timedIndex) {
            timedIndex = 0;
            wasQuick = true;
            quickNs = nowNs;
        }
    }

    /** Returns whether the {@code waiting} entries should wait for more. */
    boolean holds(long waiting, long nowNs) {
        return load >= HEAVY_LOAD && waiting > ENTRIES_OF_ONE && 2 * waiting < load
            && nowNs - releasedNs < MAX_WAIT_NS && wasQuick && nowNs - quickNs < RECENT_NS;
    }

    void onReleased(long entries, long lastIndex, long nowNs) {
        // A flood that has ended is soon forgotten, but not one that a pause of the process has interrupted.
        final boolean wasInVain = nowNs - releasedNs >= MAX_WAIT_NS && 4 * entries < load;
        load -= Math.ceilDiv(load, wasInVain ? 2 : DECAY);
        releasedNs = nowNs;
        if (timedIndex == 0) {
            timedIndex = lastIndex;
            timedNs = nowNs;
        }
    }

    /** Returns when the wait ends unless half of the load arrives before. */
    long endNs() {
        return releasedNs + MAX_WAIT_NS;
    }
}
