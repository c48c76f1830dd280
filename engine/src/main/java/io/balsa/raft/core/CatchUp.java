package io.balsa.raft.core;

import java.util.Arrays;

/**
 * Decides whether a follower keeps pace with the leader. The follower catches up in rounds (unrelated to
 * {@link Rounds}), each of which lasts until it holds what the log held when the round began. It is <em>close</em> if a
 * round that was shorter than an election timeout ended at most one timeout ago (thesis §4.2.1), so whatever depends on
 * it should wait no longer than that.
 */
final class CatchUp implements Rows.Table {
    private final LogTerms log;
    private final Peers peers;
    private final long timeoutNs;
    /**
     * The leader's last index when the follower's present round began, at {@code roundNs}. It is {@code Long.MAX_VALUE}
     * before the first round.
     */
    private final long[] goalIndex = new long[Rows.MAX];
    private final long[] roundNs = new long[Rows.MAX];
    /** When the last round that was short enough ended. */
    private final long[] closeNs = new long[Rows.MAX];

    CatchUp(LogTerms log, Rows rows, Peers peers, long timeoutNs) {
        this.log = log;
        this.peers = peers;
        this.timeoutNs = timeoutNs;
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        goalIndex[row] = Long.MAX_VALUE;
        roundNs[row] = 0;
        closeNs[row] = Long.MIN_VALUE;
    }

    /** Forgets the progress of all followers when this server becomes leader. */
    void begin() {
        Arrays.fill(goalIndex, Long.MAX_VALUE);
        Arrays.fill(closeNs, Long.MIN_VALUE);
    }

    /** Measures this follower's progress. Call it in every cycle while a change or a hand-over waits for it. */
    void follow(int row, long nowNs) {
        final boolean hasEnded = peers.matchIndex[row] >= goalIndex[row] && peers.heardNs[row] > roundNs[row];
        if (hasEnded && nowNs - roundNs[row] < timeoutNs) {
            closeNs[row] = nowNs;
        }
        if (hasEnded || goalIndex[row] == Long.MAX_VALUE) {
            goalIndex[row] = log.lastIndex();
            roundNs[row] = nowNs;
        }
    }

    /** Returns whether the follower in {@code row} has completed a short round within the last election timeout. */
    boolean isClose(int row, long nowNs) {
        return closeNs[row] >= nowNs - timeoutNs;
    }
}
