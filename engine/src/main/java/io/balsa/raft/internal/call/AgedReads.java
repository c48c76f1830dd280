package io.balsa.raft.internal.call;

import java.util.function.LongSupplier;

import io.balsa.raft.Outcome;

/**
 * Reads that may see an older state. A read can come at any time in a cycle, also after a long pause in it, so only the
 * next cycle knows a time by which it was asked for sure.
 */
final class AgedReads {
    private final Freshness freshness;
    private final Callers callers;
    private int[] slot = new int[1];
    private long[] maxAgeNs = new long[1];
    private int mask;
    private long head;
    private long tail;
    /** Null where the driver has no wall clock. */
    private Standstill standstill;

    AgedReads(Freshness freshness, Callers callers) {
        this.freshness = freshness;
        this.callers = callers;
    }

    void compareWith(LongSupplier wallClockMillis) {
        standstill = new Standstill(wallClockMillis);
    }

    /** Makes room for so many reads, a power of two. */
    void widen(int capacity) {
        final int[] widerSlot = RingBuffers.widen(slot, capacity);
        maxAgeNs = RingBuffers.widen(maxAgeNs, capacity);
        slot = widerSlot;
        mask = slot.length - 1;
    }

    void ask(int aSlot, long anAgeNs) {
        final int at = (int) tail++ & mask;
        slot[at] = aSlot;
        maxAgeNs[at] = anAgeNs;
    }

    /** Called at the beginning of a cycle: lets those read for whom the state is new enough, the others must ask. */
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
