package io.balsa.raft.core;

/**
 * Measures how quickly the followers' state machines work off a backlog, during one wait of a {@link HandOver}. A
 * follower's <em>pace</em> is its average since the wait began, by the applied indexes that it reports.
 */
final class ApplyPace implements Rows.Table {
    /** Equal state machines differ by up to this factor over a short time, where processors are busy. */
    private static final double PACE_TOLERANCE = 1.5;

    private final Peers peers;
    private final Effects effects;
    private final long timeoutNs;
    private final long[] startIndex = new long[Rows.MAX];
    /** Each follower's applied index, which last changed at {@code movedNs}. */
    private final long[] seenIndex = new long[Rows.MAX];
    private final long[] movedNs = new long[Rows.MAX];
    private long leaderStartIndex;
    private long startNs;

    ApplyPace(Rows rows, Peers peers, Effects effects, long timeoutNs) {
        this.peers = peers;
        this.effects = effects;
        this.timeoutNs = timeoutNs;
        rows.register(this);
    }

    /** A peer that gets its row amid a wait has no known pace, and so never keeps up. */
    @Override
    public void clear(int row) {
        startIndex[row] = Long.MAX_VALUE;
        seenIndex[row] = 0;
        movedNs[row] = 0;
    }

    void begin(long commitIndex, long nowNs) {
        leaderStartIndex = findLeaderIndex(commitIndex);
        startNs = nowNs;
        System.arraycopy(peers.appliedIndex, 0, startIndex, 0, Rows.MAX);
        System.arraycopy(peers.appliedIndex, 0, seenIndex, 0, Rows.MAX);
    }

    /** Finds the leader's applied index bit by bit, since {@link Effects} only compares it. */
    private long findLeaderIndex(long commitIndex) {
        long index = 0;
        for (long bit = Long.highestOneBit(commitIndex); bit != 0; bit >>>= 1) {
            index |= effects.hasApplied(index | bit) ? bit : 0;
        }
        return index;
    }

    /** Reads the followers' reports. Call it in every cycle of the wait. */
    void follow(long nowNs) {
        for (int row = 0; row < peers.count(); row++) {
            if (peers.appliedIndex[row] != seenIndex[row]) {
                seenIndex[row] = peers.appliedIndex[row];
                movedNs[row] = nowNs;
            }
        }
    }

    /**
     * Returns whether the follower has advanced within half an election timeout, and has about the leader's pace or
     * more.
     *
     * @param reportAgeNs how old the follower's report may be
     */
    boolean keepsUp(int row, long reportAgeNs, long nowNs) {
        final long entries = indexAfter(row, reportAgeNs, nowNs) - startIndex[row];
        // The match index voids the report of an earlier term, and the value that stands for no report.
        return seenIndex[row] > startIndex[row] && seenIndex[row] <= peers.matchIndex[row]
            && nowNs - movedNs[row] < timeoutNs / 2 + reportAgeNs
            && !effects.hasApplied(leaderStartIndex + (long) (PACE_TOLERANCE * entries) + 1);
    }

    /** Returns the follower's applied index after {@code lengthNs} at its pace. A negative length looks back. */
    long indexAfter(int row, long lengthNs, long nowNs) {
        return seenIndex[row] + (long) ((double) (seenIndex[row] - startIndex[row]) * lengthNs / (nowNs - startNs));
    }
}
