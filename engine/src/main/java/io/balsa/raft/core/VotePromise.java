package io.balsa.raft.core;

/**
 * Keeps a server from voting and campaigning while a leader may hold a {@link Lease} that rests on this server's
 * answer. The promise ends only when its length has passed, whatever the term, role or election timer. Only a hand-over
 * overrides it.
 *
 * <p>An input carries the time at which its cycle began, and a pause can put that before the frame was even sent. So a
 * promise holds at once, and its length counts from the next cycle with a later time: a driver that repeats a time may
 * have read it before the pause.
 */
final class VotePromise {
    private long cycleNs;
    private long endNs;
    /** The length of the longest promise made since {@code cycleNs} last advanced. */
    private long pendingLengthNs;

    VotePromise(long nowNs) {
        cycleNs = nowNs;
    }

    /** Makes a promise that lasts {@code lengthNs}. An earlier promise that lasts longer stays. */
    void make(long lengthNs) {
        pendingLengthNs = Math.max(pendingLengthNs, lengthNs);
    }

    /** Begins a cycle. If the time has advanced, the promises made since the last advance count from {@code nowNs}. */
    void onCycle(long nowNs) {
        if (nowNs > cycleNs) {
            cycleNs = nowNs;
            endNs = endNs();
            pendingLengthNs = 0;
        }
    }

    /**
     * Returns whether a promise forbids voting and campaigning in this cycle. A leadership transfer does not change the
     * answer; the caller skips this check for one.
     */
    boolean holds() {
        return cycleNs < endNs();
    }

    /** Returns the earliest time at which the promise may be over. */
    long endNs() {
        return pendingLengthNs == 0 ? endNs : Math.max(endNs, cycleNs + pendingLengthNs);
    }
}
