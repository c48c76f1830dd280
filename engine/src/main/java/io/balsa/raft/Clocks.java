package io.balsa.raft;

import java.util.function.LongSupplier;

import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Rows;
import io.balsa.raft.spi.Timed;

/**
 * Works out the time that the clocks of a majority have reached. Followers tell the leader what their clocks show at
 * each heartbeat interval. A reading counts for an election timeout: an older one may be of a clock that was wrong.
 */
final class Clocks implements Rows.Table {
    /** {@link #agreedMs}: too few clocks are known. */
    private static final long UNKNOWN = Long.MIN_VALUE;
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
    private long sentNs;
    private long sentTerm;

    Clocks(RaftCore core, Links links, Outbox outbox, Timed machine, LongSupplier cycleNs, RaftConfig config) {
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

    /** Whether this result of {@link #agreedMs} is far behind the leader's clock, and a voter's reading is missing. */
    boolean mayLag(long agreedMs) {
        for (long rest = core.voterRows(); rest != 0; rest &= rest - 1) {
            if (!isKnown[Long.numberOfTrailingZeros(rest)]) {
                return agreedMs < machine.ownClock() - timeoutNs / NS_PER_MS;
            }
        }
        return false;
    }

    /** When to look again whether {@link #agreedMs} has reached this time; within a heartbeat interval. */
    long dueNs(long millis) {
        final long agreedMs = agreedMs();
        final long longestMs = heartbeatNs / NS_PER_MS;
        // The millisecond that the clocks show may be nearly over.
        final long leftMs = agreedMs == UNKNOWN ? longestMs : Math.clamp(millis - agreedMs - 1, 0, longestMs);
        return nowNs() + leftMs * NS_PER_MS;
    }
}
