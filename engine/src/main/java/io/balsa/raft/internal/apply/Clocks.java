package io.balsa.raft.internal.apply;

import java.util.function.LongSupplier;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.spi.Timed;

/**
 * Works out the time that the clocks of a majority have reached, and the time that they have not passed: the true date
 * lies between the two while most clocks are right. Followers tell the leader what their clocks show at each heartbeat
 * interval. A reading counts for an election timeout: an older one may be of a clock that was wrong.
 */
public final class Clocks implements Rows.Table {
    /** {@link #agreedMs}: too few clocks are known. */
    static final long UNKNOWN = Long.MIN_VALUE;
    /** {@link #latestMs}: the same. */
    static final long UNBOUNDED = Long.MAX_VALUE;
    /** Keeps the rounding of two clocks from moving the date back and forth against the time. */
    private static final long ROUNDING_MS = 5;
    private static final long NS_PER_MS = 1_000_000;

    private final RaftCore core;
    private final Links links;
    private final Outbox outbox;
    private final Timed machine;
    private final LongSupplier cycleNs;
    private final long heartbeatNs;
    private final long timeoutNs;
    /** What each peer's clock showed last, and when that came. */
    private final long[] toldMs = new long[Rows.MAX];
    private final long[] heardNs = new long[Rows.MAX];
    private final boolean[] isKnown = new boolean[Rows.MAX];
    /** What it may show now. */
    private final long[] shownMs = new long[Rows.MAX];
    /**
     * The most that it was ahead of this node's monotonic clock, in the present election timeout and in the one before.
     * A reading that was late makes a clock look slow; the greatest of many does not.
     */
    private final long[] mostAheadMs = new long[Rows.MAX];
    private final long[] wasAheadMs = new long[Rows.MAX];
    private final long[] windowNs = new long[Rows.MAX];
    /** Negated times, of which the majority's greatest is the least of the times themselves. */
    private final long[] negatedMs = new long[Rows.MAX];
    private final boolean[] isSettled = new boolean[Rows.MAX];
    private long sentNs;
    private long sentTerm;

    public Clocks(RaftCore core, Links links, Outbox outbox, Timed machine, LongSupplier cycleNs, RaftConfig config) {
        this.core = core;
        this.links = links;
        this.outbox = outbox;
        this.machine = machine;
        this.cycleNs = cycleNs;
        heartbeatNs = config.heartbeatInterval().toNanos();
        timeoutNs = config.electionTimeout().toNanos();
        links.rows().register(this);
    }

    @Override
    public void clear(int row) {
        isKnown[row] = false;
        toldMs[row] = 0;
        heardNs[row] = 0;
        shownMs[row] = 0;
    }

    Links links() {
        return links;
    }

    long ownMs() {
        return machine.ownClock();
    }

    /** The time of the present cycle, by this node's monotonic clock. */
    long nowNs() {
        return cycleNs.getAsLong();
    }

    /** Sends this follower's reading when it is due; to a new leader at once, since commands wait for it. */
    void tellLeader() {
        final int leader = leaderRow();
        if (leader >= 0 && (sentTerm != core.currentTerm() || nowNs() - sentNs >= heartbeatNs)) {
            sentNs = nowNs();
            sentTerm = core.currentTerm();
            outbox.clock(leader, machine.ownClock());
        }
    }

    /** When {@link #tellLeader} sends the next reading. */
    long readingDueNs() {
        return leaderRow() < 0 ? Long.MAX_VALUE : sentNs + heartbeatNs;
    }

    /** Negative once the leader is silent, so that a removed server falls silent too. */
    private int leaderRow() {
        final int leader = core.belonging().leaderHeard();
        return leader < 0 ? -1 : links.rowOf(leader);
    }

    /** Takes a follower's reading. */
    void onClock(int row, long millis) {
        final long aheadMs = millis - nowNs() / NS_PER_MS;
        if (!isFresh(row) || nowNs() - windowNs[row] >= timeoutNs) {
            wasAheadMs[row] = isFresh(row) ? mostAheadMs[row] : UNKNOWN;
            mostAheadMs[row] = aheadMs;
            windowNs[row] = nowNs();
        }
        mostAheadMs[row] = Math.max(mostAheadMs[row], aheadMs);
        toldMs[row] = millis;
        heardNs[row] = nowNs();
        isKnown[row] = true;
    }

    /**
     * Returns the greatest time that the clocks of a majority have reached, or {@link #UNKNOWN}. A peer's clock is
     * taken to go on after its reading, but not for long: the clock that measures this may jump.
     */
    long agreedMs() {
        for (int row = 0; row < links.rows().count(); row++) {
            final long ageNs = nowNs() - heardNs[row];
            isKnown[row] &= ageNs < timeoutNs;
            shownMs[row] = toldMs[row] + Math.min(ageNs, 2 * heartbeatNs) / NS_PER_MS;
        }
        return core.reached(shownMs, isKnown, machine.ownClock());
    }

    private boolean isFresh(int row) {
        return isKnown[row] && nowNs() - heardNs[row] < timeoutNs;
    }

    /** Returns the most that a peer's clock shows, or {@link #UNKNOWN} before it was heard for an election timeout. */
    private long mostMs(int row) {
        return !isFresh(row) || wasAheadMs[row] == UNKNOWN ? UNKNOWN
            : Math.max(wasAheadMs[row], mostAheadMs[row]) + nowNs() / NS_PER_MS;
    }

    /** Returns how far a peer's clock is ahead of this node's, or {@link #UNKNOWN}. */
    long aheadMs(int row) {
        final long mostMs = mostMs(row);
        return mostMs == UNKNOWN ? UNKNOWN : mostMs - ownMs();
    }

    /** Returns the least time that the clocks of a majority have not passed, or {@link #UNBOUNDED}. */
    long latestMs() {
        for (int row = 0; row < links.rows().count(); row++) {
            final long mostMs = mostMs(row);
            isSettled[row] = mostMs != UNKNOWN;
            negatedMs[row] = -mostMs;
        }
        final long negated = core.reached(negatedMs, isSettled, -ownMs());
        return negated == UNKNOWN ? UNBOUNDED : ROUNDING_MS - negated;
    }

    /** Tells whether the true date may be over an election timeout ahead of both this and the agreed time. */
    boolean lags(long writtenMs) {
        final long timeMs = Math.max(writtenMs, agreedMs());
        for (int row = 0; row < links.rows().count(); row++) {
            negatedMs[row] = -shownMs[row];
        }
        final long negated = core.reached(negatedMs, isKnown, -ownMs());
        return negated == UNKNOWN || -negated - timeMs > timeoutNs / NS_PER_MS;
    }

    /** Whether this result of {@link #agreedMs} is far behind the leader's clock, and a voter's reading is missing. */
    boolean mayLag(long agreedMs) {
        for (long rest = core.voterRows(); rest != 0; rest &= rest - 1) {
            if (!isKnown[Long.numberOfTrailingZeros(rest)]) {
                return agreedMs < machine.ownClock() - timeoutNs / NS_PER_MS;
            }
        }
        return false;
    }

    /** When to check again whether {@link #agreedMs} has reached this time; within a heartbeat interval. */
    long dueNs(long millis) {
        final long agreedMs = agreedMs();
        final long longestMs = heartbeatNs / NS_PER_MS;
        // The millisecond that the clocks show may be nearly over.
        final long leftMs = agreedMs == UNKNOWN ? longestMs : Math.clamp(millis - agreedMs - 1, 0, longestMs);
        return nowNs() + leftMs * NS_PER_MS;
    }
}
