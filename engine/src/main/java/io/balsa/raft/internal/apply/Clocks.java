package io.balsa.raft.internal.apply;

import java.util.function.LongSupplier;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.spi.Timed;

/**
 * Computes two bounds of the true date from the members' wall clocks: the greatest time that a majority has reached,
 * and the least time that a majority has not passed. The bounds hold while most clocks are right. Followers tell the
 * leader what their clocks show at each heartbeat interval. A reading counts for an election timeout: an older one may
 * be of a clock that was wrong.
 */
public final class Clocks implements Rows.Table {
    /** Stands for an unknown time. {@link #agreedMs} returns it if too few clocks are known. */
    static final long UNKNOWN = Long.MIN_VALUE;
    /** {@link #latestMs} returns this if too few clocks are known. */
    static final long UNBOUNDED = Long.MAX_VALUE;
    /** The margin that {@code latestMs} adds, so that the rounding of clocks does not move the date back and forth. */
    private static final long ROUNDING_MS = 5;
    private static final long NS_PER_MS = 1_000_000;

    private final RaftCore core;
    private final Links links;
    private final Outbox outbox;
    private final Timed machine;
    private final LongSupplier cycleNs;
    private final long heartbeatNs;
    /** How much sooner or later than a heartbeat interval a reading may follow the last. */
    private final long slackNs;
    private final long timeoutNs;
    /** Each peer's last reading, which arrived at {@code heardNs}. */
    private final long[] toldMs = new long[Rows.MAX];
    private final long[] heardNs = new long[Rows.MAX];
    private final boolean[] isKnown = new boolean[Rows.MAX];
    /** Each peer's last reading, extrapolated to the present by {@link #agreedMs}. */
    private final long[] shownMs = new long[Rows.MAX];
    /**
     * The greatest lead of each peer's clock over this node's monotonic clock in the present window, which lasts about
     * an election timeout. The maximum filters out late readings, which make a clock look slow.
     */
    private final long[] maxAheadMs = new long[Rows.MAX];
    /** The {@code maxAheadMs} of the previous window, or {@code UNKNOWN} during a peer's first window. */
    private final long[] previousMaxAheadMs = new long[Rows.MAX];
    private final long[] windowStartNs = new long[Rows.MAX];
    /** Holds negated times, so that {@link RaftCore#reached} yields the least time that a majority has not passed. */
    private final long[] negatedMs = new long[Rows.MAX];
    private final boolean[] hasEstimate = new boolean[Rows.MAX];
    private long sentNs;
    private long sentTerm;

    public Clocks(RaftCore core, Links links, Outbox outbox, Timed machine, LongSupplier cycleNs, RaftConfig config) {
        this.core = core;
        this.links = links;
        this.outbox = outbox;
        this.machine = machine;
        this.cycleNs = cycleNs;
        heartbeatNs = config.heartbeatInterval().toNanos();
        slackNs = heartbeatNs / 4;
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

    /** Returns this node's wall clock, in milliseconds since 1970. */
    long ownMs() {
        return machine.ownClock();
    }

    /** Returns the time of the present cycle, by this node's monotonic clock. */
    long nowNs() {
        return cycleNs.getAsLong();
    }

    /**
     * Sends this follower's wall-clock time to its leader, about once in a heartbeat interval. The leader of a new
     * term gets it at once, since commands wait for it.
     *
     * @param countsGaps whether the reading also names its term, and {@code countMs}: see {@link Gaps#ownCountMs}
     */
    void tellLeader(boolean countsGaps, long countMs) {
        final int leader = leaderRow();
        if (leader >= 0 && (sentTerm != core.currentTerm() || isReadingDue(leader))) {
            sentNs = nowNs();
            sentTerm = core.currentTerm();
            if (countsGaps) {
                outbox.termClock(leader, sentTerm, machine.ownClock(), countMs);
            } else {
                outbox.clock(leader, machine.ownClock());
            }
        }
    }

    /**
     * Prefers a cycle that has heard the leader, so that the reading shares the datagram of the answer. A timer of its
     * own would wake both members, and the transport's acknowledgement would wake this one again.
     */
    private boolean isReadingDue(int leader) {
        final boolean isJustHeard = !links.isSilent(leader, 1, nowNs());
        return nowNs() - sentNs >= (isJustHeard ? heartbeatNs - slackNs : heartbeatNs + slackNs);
    }

    /** Returns by when {@link #tellLeader} sends the next reading, or {@code Long.MAX_VALUE} without a leader. */
    long readingDueNs() {
        return leaderRow() < 0 ? Long.MAX_VALUE : sentNs + heartbeatNs + slackNs;
    }

    /**
     * Returns the leader's {@linkplain Rows row}, or -1 unless a leader was heard within an election timeout. A removed
     * server therefore stops sending.
     */
    private int leaderRow() {
        final int leader = core.belonging().leaderHeard();
        return leader < 0 ? -1 : links.rowOf(leader);
    }

    /** Records that the wall clock of the follower in {@code row} shows {@code millis}. */
    void onClock(int row, long millis) {
        final long aheadMs = millis - nowNs() / NS_PER_MS;
        if (!isFresh(row) || nowNs() - windowStartNs[row] >= timeoutNs) {
            previousMaxAheadMs[row] = isFresh(row) ? maxAheadMs[row] : UNKNOWN;
            maxAheadMs[row] = aheadMs;
            windowStartNs[row] = nowNs();
        }
        maxAheadMs[row] = Math.max(maxAheadMs[row], aheadMs);
        toldMs[row] = millis;
        heardNs[row] = nowNs();
        isKnown[row] = true;
    }

    /**
     * Returns the <i>agreed time</i>, the greatest that the clocks of a majority have reached, or {@code UNKNOWN}. A
     * peer's reading is extrapolated by its age, but by two heartbeat intervals at most, since the clock that measures
     * the age may jump. The call also expires old readings and refreshes {@code shownMs}.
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

    /**
     * Returns the highest estimate of what the peer's clock shows now. Returns {@code UNKNOWN} until the peer has been
     * heard for an election timeout, and once its last reading has expired.
     */
    private long maxEstimateMs(int row) {
        return !isFresh(row) || previousMaxAheadMs[row] == UNKNOWN ? UNKNOWN
            : Math.max(previousMaxAheadMs[row], maxAheadMs[row]) + nowNs() / NS_PER_MS;
    }

    /**
     * Returns by how many milliseconds {@code maxEstimateMs} of a peer is ahead of this node's wall clock, or
     * {@link #UNKNOWN} without an estimate.
     */
    long aheadMs(int row) {
        final long maxEstimateMs = maxEstimateMs(row);
        return maxEstimateMs == UNKNOWN ? UNKNOWN : maxEstimateMs - ownMs();
    }

    /** Returns the least time that the clocks of a majority have not passed, or {@link #UNBOUNDED}. */
    long latestMs() {
        for (int row = 0; row < links.rows().count(); row++) {
            final long maxEstimateMs = maxEstimateMs(row);
            hasEstimate[row] = maxEstimateMs != UNKNOWN;
            negatedMs[row] = -maxEstimateMs;
        }
        return leastNotPassedMs(negatedMs, hasEstimate);
    }

    /** Returns the same as {@link #latestMs}, for the negated estimates of the peers that count. */
    long leastNotPassedMs(long[] negatedEstimatesMs, boolean[] counts) {
        final long negated = core.reached(negatedEstimatesMs, counts, -ownMs());
        return negated == UNKNOWN ? UNBOUNDED : ROUNDING_MS - negated;
    }

    /**
     * Returns whether the true date may be over an election timeout ahead of both {@code writtenMs} and
     * {@link #agreedMs}. It is also true if too few clocks are known. {@code writtenMs} is the latest time written to
     * the log.
     */
    boolean lags(long writtenMs) {
        final long timeMs = Math.max(writtenMs, agreedMs());
        for (int row = 0; row < links.rows().count(); row++) {
            negatedMs[row] = -shownMs[row];
        }
        final long negated = core.reached(negatedMs, isKnown, -ownMs());
        return negated == UNKNOWN || -negated - timeMs > timeoutNs / NS_PER_MS;
    }

    /**
     * Returns whether a voter's reading is missing, and {@code agreedMs} is over an election timeout behind this node's
     * clock.
     */
    boolean mayLag(long agreedMs) {
        for (long rest = core.voterRows(); rest != 0; rest &= rest - 1) {
            if (!isKnown[Long.numberOfTrailingZeros(rest)]) {
                return agreedMs < machine.ownClock() - timeoutNs / NS_PER_MS;
            }
        }
        return false;
    }

    /**
     * Returns when to check again whether {@link #agreedMs} has reached {@code millis}: at most a heartbeat interval
     * from now.
     */
    long dueNs(long millis) {
        final long agreedMs = agreedMs();
        final long longestMs = heartbeatNs / NS_PER_MS;
        // The millisecond that the clocks show may be nearly over.
        final long leftMs = agreedMs == UNKNOWN ? longestMs : Math.clamp(millis - agreedMs - 1, 0, longestMs);
        return nowNs() + leftMs * NS_PER_MS;
    }
}
