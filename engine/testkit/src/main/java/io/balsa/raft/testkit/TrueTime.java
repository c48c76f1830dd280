package io.balsa.raft.testkit;

import java.util.HashMap;
import java.util.Map;

import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.checks.Violation;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks lifetimes against the simulator's own time, which no server sees. Every command counts as the start of a
 * lifetime of any length, so the time that a machine is told must not outrun true time for as long as a timer runs.
 */
final class TrueTime {
    /** A monotonic clock of the simulator is fast by this part at most. */
    static final double DRIFT = 0.01;
    private static final double NS_PER_MS = 1e6;
    /** Times are told in whole milliseconds. */
    private static final double ROUNDING_MS = 1.001;

    private final Schedule schedule;
    /** When each entry was first appended, by {@link #passedMs}: its caller had asked before. */
    private final Map<Long, Double> appendedMs = new HashMap<>();
    private long jumpedNs;
    private long jumpedAtNs;
    private long pausedNs;
    private long checkedIndex;
    /** The running lifetime that has least to spare; null while no timer runs. */
    private Start tightest;

    private record Start(long index, long toldMs, double trueMs) {
        double gainMs() {
            return toldMs - trueMs;
        }
    }

    TrueTime(Schedule schedule) {
        this.schedule = schedule;
    }

    /** A monotonic clock has jumped, which no lifetime is promised to survive. */
    void onJump(long ns) {
        jumpedNs += ns;
        jumpedAtNs = schedule.now();
    }

    /**
     * A process has paused within a cycle. An agent stamps commands with its cycle's time, so from now on a lifetime
     * may be short by that much.
     */
    void onPauseInCycle(long ns) {
        pausedNs += ns;
    }

    boolean hasJumpedWithin(long ns) {
        return jumpedNs > 0 && schedule.now() - jumpedAtNs <= ns;
    }

    /** Returns by how much monotonic clocks may have outrun true time since the run began. */
    long mostGainedMs() {
        return (long) Math.ceil((schedule.now() * DRIFT + jumpedNs + pausedNs) / NS_PER_MS);
    }

    private double passedMs() {
        return (schedule.now() * (1 + DRIFT) + jumpedNs) / NS_PER_MS;
    }

    void onAppend(LogEntry entry) {
        appendedMs.putIfAbsent(entry.chain(), passedMs());
    }

    /**
     * A machine has applied a command or a time.
     *
     * @param nowMs    its time after that
     * @param hasTimer whether a timer runs after that
     */
    void onApplied(LogEntry entry, long nowMs, boolean hasTimer) {
        if (entry.index() <= checkedIndex) {
            return;
        }
        checkedIndex = entry.index();
        final Start here = new Start(entry.index(), nowMs, appendedMs.get(entry.chain()));
        if (!isMonotonic(entry)) {
            tightest = here; // the upgrade must leave what remains of a lifetime
        } else if (entry.kind() == RaftLog.TIME) {
            requireNotEarly(here);
        } else if (tightest == null || here.gainMs() < tightest.gainMs()) {
            tightest = here;
        }
        if (!hasTimer || nowMs == 0) {
            tightest = null;
        }
    }

    private void requireNotEarly(Start end) {
        final double slackMs = ROUNDING_MS + pausedNs / NS_PER_MS;
        if (tightest != null && end.gainMs() > tightest.gainMs() + slackMs) {
            throw new Violation("Lease: a lifetime of " + (end.toldMs - tightest.toldMs) + " ms that began at index "
                + tightest.index + " ends at index " + end.index + ", after " + (long) (end.trueMs - tightest.trueMs)
                + " ms of true time");
        }
    }

    /** Tells whether the group counts monotonic time at this entry. */
    static boolean isMonotonic(LogEntry entry) {
        if (entry.configuration() == null) {
            return false;
        }
        final byte[] members = entry.configuration().command();
        return Membership.decode(new UnsafeBuffer(members), 0, members.length).level() >= Levels.MONOTONIC_TIME;
    }
}
