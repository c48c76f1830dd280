package io.balsa.raft.core;

import java.util.Arrays;

/**
 * Lets an answered commit notice stand for a heartbeat, so that notices add few messages to a quiet group. A notice
 * counts only once it is answered, since it may wait behind entries that a heartbeat would overtake.
 */
final class SparedHeartbeats implements Rows.Table {
    /** Notices stand for at most this many heartbeats in a row, since the transport times round trips by heartbeats. */
    private static final int MAX_IN_A_ROW = 3;

    /** The {@linkplain Rounds round} of the last notice, or 0 once it is answered. */
    private final long[] noticeRound = new long[Rows.MAX];
    /** When that notice was sent. */
    private final long[] noticeNs = new long[Rows.MAX];
    /** By how much notices have put the next heartbeat off. */
    private final long[] putOffNs = new long[Rows.MAX];

    SparedHeartbeats(Rows rows) {
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        noticeRound[row] = 0;
        noticeNs[row] = 0;
        putOffNs[row] = 0;
    }

    void resetForNewTerm() {
        Arrays.fill(noticeRound, 0);
    }

    void onNotice(int row, long round, long nowNs) {
        noticeRound[row] = round;
        noticeNs[row] = nowNs;
    }

    void onHeartbeat(int row) {
        putOffNs[row] = 0;
    }

    /** Records the echo of {@code round}, and returns whether it is the first that answers the last notice. */
    boolean onEcho(int row, long round) {
        if (noticeRound[row] == 0 || round < noticeRound[row]) {
            return false;
        }
        noticeRound[row] = 0;
        return true;
    }

    /** Moves {@code heartbeatNs}, from which the next heartbeat is timed, towards the last notice, and returns it. */
    long putOff(int row, long heartbeatNs, long intervalNs) {
        final long laterNs = Math.clamp(noticeNs[row] - heartbeatNs, 0, MAX_IN_A_ROW * intervalNs - putOffNs[row]);
        putOffNs[row] += laterNs;
        return heartbeatNs + laterNs;
    }
}
