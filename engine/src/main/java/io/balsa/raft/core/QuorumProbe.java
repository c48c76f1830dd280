package io.balsa.raft.core;

/**
 * Checks that both quorums are reachable before a membership change. A joint entry counts once it is appended, so one
 * that needs a dead server stops the group for good.
 *
 * <p>A server is <i>present</i> if it has just echoed a {@linkplain Rounds round} that began after the quorum probe
 * did, holds the log as it was then, and has disk space. What a new leader assumes of its peers is no evidence.
 *
 * <p>A <i>newcomer</i> is a future voter that is not among the current voters.
 */
final class QuorumProbe {
    /**
     * Tells how a quorum probe stands: {@code OPEN} while it waits, {@code PRESENT} once both majorities are there, and
     * {@code ABSENT} if one is missing after an election timeout and a round trip.
     */
    enum Result {
        OPEN, PRESENT, ABSENT
    }

    private static final long NONE = Long.MIN_VALUE;

    private final RaftState state;
    private final LogTerms log;
    private final Rows rows;
    private final Peers peers;
    private final Rounds rounds;
    private final long timeoutNs;
    private final long heartbeatNs;
    /** The first round whose echo counts for the probe, or {@code NONE} if no probe is under way. */
    private long ticket = NONE;
    /** The leader's last index when the probe began. */
    private long neededIndex;
    private long deadlineNs;
    /** Whether {@code take} was called in this cycle. */
    private boolean wasAsked;

    QuorumProbe(RaftState state, LogTerms log, Rows rows, Peers peers, Rounds rounds, Settings settings) {
        this.state = state;
        this.log = log;
        this.rows = rows;
        this.peers = peers;
        this.rounds = rounds;
        timeoutNs = settings.electionTimeoutNs();
        heartbeatNs = settings.heartbeatNs();
    }

    void reset() {
        ticket = NONE;
    }

    /** Ends a cycle, and drops the probe if nobody polled it, so that a later change cannot use its stale answers. */
    void onTime() {
        if (!wasAsked) {
            reset();
        }
        wasAsked = false;
    }

    /**
     * Begins a quorum probe unless one is under way, and returns its state. The caller must repeat the call in every
     * cycle while the result is {@code OPEN}. A result other than {@code OPEN} is given once, and the next call begins
     * a new probe.
     *
     * @param wanted         its {@link Configuration#voters} and its {@link Configuration#next} need a majority each
     * @param needsNewcomers false while newcomers are only to be sent the log: they are then taken to be present
     */
    Result take(Configuration wanted, boolean needsNewcomers, long nowNs) {
        wasAsked = true;
        if (ticket == NONE) {
            ticket = rounds.ticket();
            neededIndex = log.lastIndex();
            deadlineNs = nowNs + timeoutNs + peers.longestRoundTripNs();
        }
        final boolean present = isMajority(wanted.voters(), wanted, needsNewcomers, nowNs)
            && isMajority(wanted.next(), wanted, needsNewcomers, nowNs);
        if (!present && nowNs - deadlineNs < 0) {
            return Result.OPEN;
        }
        reset();
        return present ? Result.PRESENT : Result.ABSENT;
    }

    private boolean isMajority(int[] servers, Configuration wanted, boolean needsNewcomers, long nowNs) {
        int present = 0;
        for (final int server : servers) {
            final boolean isNewcomer = !Configurations.contains(wanted.voters(), server);
            present += server == state.selfId || (isNewcomer && !needsNewcomers)
                || isPresent(rows.rowOf(server), isNewcomer, nowNs) ? 1 : 0;
        }
        return present > servers.length / 2;
    }

    private boolean isPresent(int row, boolean isNewcomer, long nowNs) {
        // Rounds are named by this leader's clock. An early answer does not last while the probe waits for others.
        final long oldestRound = Math.max(ticket, nowNs - 2 * (heartbeatNs + peers.roundTripNs[row]));
        return (isNewcomer || peers.counts[row]) && rounds.echoed(row) >= oldestRound
            && peers.matchIndex[row] >= neededIndex && !peers.full[row];
    }
}
