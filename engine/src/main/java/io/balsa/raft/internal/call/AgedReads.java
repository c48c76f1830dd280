package io.balsa.raft.internal.call;

import java.util.function.LongSupplier;

import io.balsa.raft.Outcome;

/**
 * Serves reads with bounded staleness. A read can arrive at any time in a cycle, even after a long pause in it, so the
 * state's age is judged by the time of the next cycle.
 */
final class AgedReads {
    private final Freshness freshness;
    private final Callers callers;
    private int[] slot = new int[1];
    private long[] maxAgeNs = new long[1];
    private int mask;
    private long head;
    private long tail;
    /** This is null unless {@code compareWith} has set a wall clock. */
    private Standstill standstill;

    AgedReads(Freshness freshness, Callers callers) {
        this.freshness = freshness;
        this.callers = callers;
    }

    /** Sets the wall clock by which to detect a monotonic clock that stood still. */
    void compareWith(LongSupplier wallClockMillis) {
        standstill = new Standstill(wallClockMillis);
    }

    /** Grows the ring buffer to hold {@code capacity} reads, which must be a power of two. */
    void widen(int capacity) {
        final int[] widerSlot = RingBuffers.widen(slot, capacity);
        maxAgeNs = RingBuffers.widen(maxAgeNs, capacity);
        slot = widerSlot;
        mask = slot.length - 1;
    }

    /** Queues the read in {@code aSlot}, which accepts a state younger than {@code anAgeNs}. */
    void ask(int aSlot, long anAgeNs) {
        final int at = (int) tail++ & mask;
        slot[at] = aSlot;
        maxAgeNs[at] = anAgeNs;
    }

    /**
     * Completes the reads for which the state is fresh enough, and passes the others to {@code requests}. It is called
     * at the start of a cycle.
     */
    void poll(long nowNs, long appliedIndex, ReadIndexRequests requests) {
        if (standstill != null) {
            standstill.begin(nowNs);
        }
        final long ageNs = head == tail ? 0 : ageNs(nowNs);
        while (head != tail) {
            final int at = (int) head++ & mask;
            if (ageNs < maxAgeNs[at]) {
                callers.readable(slot[at], appliedIndex);
            } else {
                requests.ask(slot[at], nowNs);
            }
        }
    }

    /** Returns an upper bound on the state's age, including any time that the monotonic clock has missed. */
    private long ageNs(long nowNs) {
        final long ageNs = freshness.ageNs(nowNs);
        final long missedNs = standstill == null ? 0 : standstill.sinceNs(freshness.reachedNs(), nowNs);
        return ageNs + Math.min(missedNs, Long.MAX_VALUE - Math.max(0, ageNs));
    }

    void stop() {
        while (head != tail) {
            callers.notReadable(slot[(int) head++ & mask], Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER);
        }
    }
}
