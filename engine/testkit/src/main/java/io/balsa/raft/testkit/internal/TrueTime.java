package io.balsa.raft.testkit.internal;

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
    /** The largest fraction by which a simulated monotonic clock runs fast. */
    static final double DRIFT = 0.01;
    private static final double NS_PER_MS = 1e6;
    /** The tolerance for rounding, since machines get the time in whole milliseconds. */
    private static final double ROUNDING_MS = 1.001;

    private final Schedule schedule;
    private final Map<Long, Appended> appended = new HashMap<>();
    private long jumpedNs;
    private long jumpedAtNs;
    private long pausedNs;
    /** The pause within the cycle that runs now. */
    private long cyclePauseNs;
    private long checkedIndex;
    /** The start of the running lifetime that is closest to expiring early; null while no timer runs. */
    private Start tightest;
    /** The term of the last time entry that {@link #allowGap} has seen. */
    private long gapTerm;
    private boolean mayCountWrongGap;

    /** When an entry was first appended, by {@link #passedMs}, and for how long that cycle had paused before. */
    private record Appended(double trueMs, double pauseMs) {
    }

    private record Start(long index, long toldMs, double trueMs) {
        double gainMs() {
            return toldMs - trueMs;
        }
    }

    TrueTime(Schedule schedule) {
        this.schedule = schedule;
    }

    /** Records a jump of a monotonic clock. Lifetimes are allowed to end early by that much. */
    void onJump(long ns) {
        jumpedNs += ns;
        jumpedAtNs = schedule.now();
    }

    /**
     * Records how long the coming cycle has paused since it read the clock, mostly 0. An agent stamps commands with its
     * cycle's time, so the lifetimes that begin before {@link #afterCycle} may be short by that much.
     */
    void beforeCycle(long pauseNs) {
        pausedNs += pauseNs;
        cyclePauseNs = pauseNs;
    }

    void afterCycle() {
        cyclePauseNs = 0;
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
        appended.putIfAbsent(entry.chain(), new Appended(passedMs(), cyclePauseNs / NS_PER_MS));
    }

    /**
     * Lets the first time entry of a term count a gap by the wall clocks. Lifetimes may then end early by the skew of
     * right clocks, or by any amount if most were wrong. Call it before {@link #onApplied}.
     */
    void allowGap(LogEntry entry, boolean areClocksRight) {
        if (entry.index() <= checkedIndex || entry.kind() != RaftLog.TIME) {
            return;
        }
        mayCountWrongGap |= !areClocksRight;
        if (entry.term() != gapTerm && tightest != null) {
            tightest = mayCountWrongGap ? null
                : new Start(tightest.index, tightest.toldMs + SimNode.MAX_APART_MS, tightest.trueMs);
        }
        gapTerm = entry.term();
    }

    /** Tells whether most wall clocks have been wrong in a group that counts gaps. Its time has no bound then. */
    boolean mayCountWrongGap() {
        return mayCountWrongGap;
    }

    /**
     * Checks a command or a time entry that a machine has applied.
     *
     * @param nowMs    the machine's time after the entry
     * @param hasTimer whether a timer runs after the entry
     */
    void onApplied(LogEntry entry, long nowMs, boolean hasTimer) {
        if (entry.index() <= checkedIndex) {
            return;
        }
        checkedIndex = entry.index();
        final Appended when = appended.get(entry.chain());
        final Start here = new Start(entry.index(), nowMs, when.trueMs() - when.pauseMs());
        if (!isMonotonic(entry)) {
            tightest = here; // the upgrade to monotonic time must preserve the rest of each lifetime
        } else if (entry.kind() == RaftLog.TIME) {
            requireNotEarly(new Start(entry.index(), nowMs, when.trueMs()));
        } else if (tightest == null || here.gainMs() < tightest.gainMs()) {
            tightest = here;
        }
        if (!hasTimer || nowMs == 0) {
            tightest = null;
        }
    }

    private void requireNotEarly(Start end) {
        if (tightest != null && end.gainMs() > tightest.gainMs() + ROUNDING_MS) {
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
