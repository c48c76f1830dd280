package io.balsa.raft.internal.call;

import java.util.function.LongSupplier;

import io.balsa.raft.Outcome;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import org.agrona.collections.IntArrayQueue;

/**
 * Answers reads by the leader's read lease. A read can arrive after a long pause within a cycle, so it is judged by the
 * time of the next cycle. If that cycle's time is no later than an earlier cycle's, it may be from before the pause.
 * The read then waits for a round of heartbeats (see {@code Rounds}), as it does without a valid lease.
 */
final class LeaseReads {
    private static final long MILLISECOND_NS = 1_000_000;

    private final RaftCore core;
    private final Callers callers;
    private final IntArrayQueue asked = new IntArrayQueue();
    /** Reads that the lease has confirmed. They have their own queue, so they never wait behind a round. */
    private final LeaderReads confirmed;
    /** This is null unless {@code compareWith} has set a wall clock. */
    private LongSupplier wallMillis;
    /** The range of the wall clock's lead over the monotonic one, since the lease was last dropped. */
    private long leastLeadMs = Long.MAX_VALUE;
    private long mostLeadMs = Long.MIN_VALUE;
    private long latestNs = Long.MIN_VALUE;
    private long byLease;
    private long fellBack;
    private long drops;

    LeaseReads(RaftCore core, Callers callers, LongSupplier leastIndex) {
        this.core = core;
        this.callers = callers;
        confirmed = new LeaderReads(core, callers, leastIndex);
    }

    /** Sets the wall clock by which to detect a monotonic clock that stood still. */
    void compareWith(LongSupplier wallClockMillis) {
        wallMillis = wallClockMillis;
    }

    /** Grows {@code confirmed} to hold {@code capacity} reads, which must be a power of two. */
    void widen(int capacity) {
        confirmed.widen(capacity);
    }

    void ask(int slot) {
        asked.addInt(slot);
    }

    /**
     * Serves the queued reads by the lease, or passes them to {@code byRound}. It is called at the start of a cycle.
     */
    void poll(long nowNs, long appliedIndex, LeaderReads byRound) {
        if (wallMillis != null && core.leaseNs() > 0) {
            compareClocks(nowNs);
        }
        final boolean isLater = nowNs > latestNs;
        latestNs = Math.max(latestNs, nowNs);
        if (asked.isEmpty()) {
            return;
        }
        final boolean isValid = isLater && nowNs < core.leaseEndNs();
        if (isValid) {
            byLease += asked.size();
        } else if (core.role() == Role.LEADER) {
            fellBack += asked.size();
        }
        while (!asked.isEmpty()) {
            if (isValid) {
                confirmed.admit(asked.pollInt());
            } else {
                byRound.ask(asked.pollInt());
            }
        }
        confirmed.serve(appliedIndex);
    }

    /** Drops the lease if the two clocks have drifted apart, as they do when a computer was suspended. */
    private void compareClocks(long nowNs) {
        final long leadMs = wallMillis.getAsLong() - nowNs / MILLISECOND_NS;
        leastLeadMs = Math.min(leastLeadMs, leadMs);
        mostLeadMs = Math.max(mostLeadMs, leadMs);
        if (mostLeadMs - leastLeadMs > Math.max(2, core.leaseNs() / MILLISECOND_NS / 10)) { // 2 ms may be rounding
            drops += nowNs < core.leaseEndNs() ? 1 : 0;
            core.dropLease();
            leastLeadMs = leadMs;
            mostLeadMs = leadMs;
        }
    }

    /**
     * Returns how many reads the lease has confirmed, how many found no valid lease at a leader, and how often a valid
     * lease was dropped.
     */
    RaftMetrics.Leases counts() {
        return new RaftMetrics.Leases(byLease, fellBack, drops);
    }

    /** Completes the confirmed reads whose read index is at most {@code appliedIndex}, and returns their number. */
    int serve(long appliedIndex) {
        return confirmed.serve(appliedIndex);
    }

    /** Refuses the confirmed reads. The reads in {@code asked} stay for the next {@code poll}. */
    void refuseConfirmed(Outcome.Reason reason, int leaderHint) {
        confirmed.refuse(reason, leaderHint);
    }

    void stop() {
        while (!asked.isEmpty()) {
            callers.notReadable(asked.pollInt(), Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER);
        }
        confirmed.stop();
    }
}
