package io.balsa.raft.internal.apply;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.core.Rows;
import io.balsa.raft.shared.CountsGaps;

/**
 * Measures the {@linkplain CountsGaps gap} between the last time entry and a new leader. It is the earliest bound of
 * the present date less the latest bound of that entry's date, so it is too short rather than too long while most
 * clocks are right. The leader adds it to its first time entry, which also replaces the stored bound: the gap counts
 * once, whichever leader's entry is committed.
 *
 * <p>A <i>witness</i> is a process that has applied a time entry under the leader that wrote it, and so has run through
 * all later gaps. It carries that entry's date forward by its monotonic clock. Where a voter is a witness, that count
 * limits the present date, and wall clocks that leap ahead add nothing.
 */
final class Gaps implements Rows.Table {
    private static final long NS_PER_MS = 1_000_000;
    /** A century, which keeps a gap in nanoseconds from overflowing. */
    private static final long MAX_GAP_MS = 100 * 365 * 86_400_000L;
    /** A monotonic clock may run slow by one part in so many. */
    private static final long DRIFT_PARTS = 100;

    private final RaftCore core;
    private final Clocks clocks;
    private final long timeoutNs;
    /** The term of each peer's last reading. {@code firstMs} is what its wall clock showed first in that term. */
    private final long[] termOf = new long[Rows.MAX];
    private final long[] firstMs = new long[Rows.MAX];
    /** What each peer had counted as a witness, at its last reading, or {@link Clocks#UNKNOWN}. */
    private final long[] countedMs = new long[Rows.MAX];
    private final long[] negatedMs = new long[Rows.MAX];
    private final boolean[] isHeard = new boolean[Rows.MAX];
    /** The date that this witness applied at {@code witnessedNs}, or {@link Clocks#UNKNOWN} if it is none. */
    private long witnessedMs = Clocks.UNKNOWN;
    private long witnessedNs;
    /** The last cycle in which this member did not lead. Each reading of its present term was taken later. */
    private long followedNs;
    /** The last bound that {@link Clocks#latestMs} gave, at {@code boundNs} in {@code boundTerm}. */
    private long boundMs;
    private long boundNs;
    private long boundTerm = -1;

    Gaps(RaftCore core, Clocks clocks, RaftConfig config) {
        this.core = core;
        this.clocks = clocks;
        timeoutNs = config.electionTimeout().toNanos();
        followedNs = clocks.nowNs();
        clocks.links().rows().register(this);
    }

    @Override
    public void clear(int row) {
        termOf[row] = 0;
        firstMs[row] = 0;
        countedMs[row] = 0;
    }

    /**
     * Notes whether this member leads, and whether it is a witness. Call it in every cycle.
     *
     * @param call the state machine's times, which were first seen at {@code seenNs}; they are unreadable if
     *     {@code isAway}
     */
    void poll(TimedCall<?> call, boolean isAway, long seenNs) {
        if (core.role() != Role.LEADER) {
            followedNs = clocks.nowNs();
        }
        // A replay after a start can apply entries of the current term too, long after their leader has gone.
        if (!isAway && call.timeTerm == core.currentTerm() && core.leaderId() >= 0) {
            if (witnessedMs == Clocks.UNKNOWN) {
                call.tellGapCounted();
            }
            witnessedMs = call.date;
            witnessedNs = seenNs;
        }
    }

    /** Returns the present date by this witness's monotonic clock, or {@link Clocks#UNKNOWN} if it is no witness. */
    long ownCountMs() {
        return witnessedMs == Clocks.UNKNOWN ? Clocks.UNKNOWN
            : witnessedMs + (clocks.nowNs() - witnessedNs) / NS_PER_MS;
    }

    /** Records a follower's reading of {@code term}: its wall clock, and its {@link #ownCountMs}. */
    void onReading(int row, long term, long wallMs, long countMs) {
        if (term == core.currentTerm()) {
            firstMs[row] = termOf[row] == term ? firstMs[row] : wallMs;
            termOf[row] = term;
            countedMs[row] = countMs;
        }
    }

    /** Returns whether this leader, or a voter that it has heard in its term, is a witness. */
    boolean hasWitness() {
        return greatestCountMs() != Clocks.UNKNOWN;
    }

    private long greatestCountMs() {
        long greatestMs = ownCountMs();
        for (long rest = core.voterRows(); rest != 0; rest &= rest - 1) {
            final int row = Long.numberOfTrailingZeros(rest);
            greatestMs = termOf[row] == core.currentTerm() ? Math.max(greatestMs, countedMs[row]) : greatestMs;
        }
        return greatestMs;
    }

    /**
     * Returns the gap in milliseconds, or {@link Clocks#UNKNOWN} while this leader must wait for readings. It needs
     * those of a majority. Without a witness it also waits up to an election timeout for the other voters, since one of
     * them may be a witness, or may outvote a slow clock.
     *
     * @param storedMs the latest bound of the last time entry's date; without one, the gap is 0
     */
    long measureMs(long storedMs) {
        final long agreedMs = clocks.agreedMs();
        if (agreedMs == Clocks.UNKNOWN || latestByFirstReadings(clocks.nowNs()) == Clocks.UNBOUNDED
            || (!hasWitness() && lacksAVoter() && !hasLedForATimeout())) {
            return Clocks.UNKNOWN;
        }
        final long earliestMs = hasWitness() ? Math.min(agreedMs, greatestCountMs()) : agreedMs;
        return earliestMs <= storedMs ? 0 : Math.min(earliestMs - storedMs, MAX_GAP_MS);
    }

    boolean hasLedForATimeout() {
        return clocks.nowNs() - followedNs >= timeoutNs;
    }

    private boolean lacksAVoter() {
        for (long rest = core.voterRows(); rest != 0; rest &= rest - 1) {
            if (termOf[Long.numberOfTrailingZeros(rest)] != core.currentTerm()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns a date that the true one has not passed at {@code nowNs}, or {@link Clocks#UNBOUNDED} until a majority is
     * heard in this term. An entry without a bound would lose the next gap, so this also covers the times in which
     * {@link Clocks#latestMs} has none: the first election timeout of a term, and the silence at its end.
     */
    long latestMs(long nowNs) {
        final long estimateMs = clocks.latestMs();
        if (estimateMs != Clocks.UNBOUNDED) {
            boundMs = estimateMs + longestRoundTripMs(); // even the quickest reading was on its way for a while
            boundNs = clocks.nowNs();
            boundTerm = core.currentTerm();
        }
        final long latestMs =
            boundTerm == core.currentTerm() ? boundMs + atMostMs(nowNs - boundNs) : latestByFirstReadings(nowNs);
        return Math.max(latestMs, clocks.agreedMs());
    }

    /** Takes each reading to be as old as it can be, which is as old as this leader's term. */
    private long latestByFirstReadings(long nowNs) {
        for (int row = 0; row < clocks.links().rows().count(); row++) {
            isHeard[row] = termOf[row] == core.currentTerm();
            negatedMs[row] = -(firstMs[row] + atMostMs(nowNs - followedNs));
        }
        return clocks.leastNotPassedMs(negatedMs, isHeard);
    }

    private long longestRoundTripMs() {
        long longestNs = 0;
        for (long rest = core.voterRows(); rest != 0; rest &= rest - 1) {
            longestNs = Math.max(longestNs, clocks.links().roundTripNs(Long.numberOfTrailingZeros(rest)));
        }
        return longestNs / NS_PER_MS;
    }

    /** Returns the most true time that can have passed while the monotonic clock counted {@code spanNs}. */
    private static long atMostMs(long spanNs) {
        return (spanNs + spanNs / DRIFT_PARTS) / NS_PER_MS;
    }
}
