package io.balsa.raft.core;

import java.util.Arrays;

/**
 * Chooses the voter that a leader hands over to by itself: the one of highest priority above its own that has been
 * ready for ten election timeouts. Votes ignore priorities, so an election is no slower while that voter is down.
 *
 * <p>Each attempt doubles the wait for that voter, up to five minutes, until this server has seen it lead for ten
 * timeouts. So a voter that cannot win, or fails as soon as it leads, pauses the group less and less often.
 */
final class Priorities implements Rows.Table {
    private static final int FIRST_WAIT_TIMEOUTS = 10;
    private static final long MAX_WAIT_NS = 300_000_000_000L;
    private static final long NOT_READY = Long.MAX_VALUE;

    private final RaftState state;
    private final Rows rows;
    private final Peers peers;
    private final Group group;
    private final Successors successors;
    private final CatchUp catchUp;
    private final long firstWaitNs;
    private final long[] readySinceNs = new long[Rows.MAX];
    /** How long each voter must have been ready without a break before a transfer to it is due. */
    private final long[] waitNs = new long[Rows.MAX];
    /** The preferred voters at the last call of {@code due}: those whose priority is above this server's. */
    private long watchedRows;
    /** The last term in which a leader was heard; {@code followedSinceNs} is when it was first heard. */
    private long followedTerm;
    private long followedSinceNs;

    Priorities(RaftState state, Rows rows, Peers peers, Group group, Successors successors, CatchUp catchUp,
               long timeoutNs) {
        this.state = state;
        this.rows = rows;
        this.peers = peers;
        this.group = group;
        this.successors = successors;
        this.catchUp = catchUp;
        firstWaitNs = FIRST_WAIT_TIMEOUTS * timeoutNs;
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        watchedRows &= ~(1L << row);
        readySinceNs[row] = NOT_READY;
        waitNs[row] = firstWaitNs;
    }

    /** Forgets since when each voter has been ready, after an election or a change of the preferred voters. */
    void begin() {
        Arrays.fill(readySinceNs, NOT_READY);
    }

    /**
     * Returns the {@linkplain Rows row} of the voter that should lead now, or -1. A leader asks in every cycle, since
     * the call also samples the voters' readiness.
     */
    int due(long nowNs) {
        if (watchedRows != group.preferredRows()) {
            watchedRows = group.preferredRows();
            begin();
        }
        int best = -1;
        for (long rest = watchedRows; rest != 0; rest &= rest - 1) {
            final int row = Long.numberOfTrailingZeros(rest);
            catchUp.follow(row, nowNs);
            final boolean isReady = peers.ready[row] && peers.counts[row] && catchUp.isClose(row, nowNs)
                && !successors.isPassedOver(row);
            readySinceNs[row] = isReady ? Math.min(readySinceNs[row], nowNs) : NOT_READY;
            if (readySinceNs[row] <= nowNs - waitNs[row]
                && (best < 0 || successors.priorityOf(row) > successors.priorityOf(best))) {
                best = row;
            }
        }
        return best;
    }

    /**
     * Records that a transfer to the voter in {@code row} has begun, and doubles the wait before the next. That wait
     * begins when {@code due} next finds the voter ready.
     */
    void onAttempt(int row) {
        readySinceNs[row] = NOT_READY;
        waitNs[row] = Math.max(firstWaitNs, Math.min(2 * waitNs[row], MAX_WAIT_NS));
    }

    /** Records a message of the leader. One that has led for {@code firstWaitNs} has its back-off reset. */
    void onLeaderHeard(long nowNs) {
        if (followedTerm != state.currentTerm) {
            followedTerm = state.currentTerm;
            followedSinceNs = nowNs;
        } else if (group.preferredRows() != 0 && nowNs - followedSinceNs >= firstWaitNs) {
            final int row = rows.rowOf(state.leaderId);
            if (row >= 0) {
                waitNs[row] = firstWaitNs;
            }
        }
    }
}
