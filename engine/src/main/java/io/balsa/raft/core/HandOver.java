package io.balsa.raft.core;

/**
 * Transfers leadership with only a short pause for callers (thesis §3.10). Commands go on until the successor keeps
 * pace ({@code CatchUp.isClose}) and has applied what was committed when the transfer began. Then they are refused
 * until the successor has the whole log and this server has committed and applied all of it. Each of these two waits
 * has an election timeout. The successor is then told to campaign. If it fails to win within another timeout, plus the
 * time that its disk needs for a vote, this leader takes commands again. A hand-over ends with the leadership.
 *
 * <p>A saturated group keeps about an election timeout of work in its log. So each wait has up to two timeouts of
 * <em>overtime</em>, while the successor's state machine {@linkplain ApplyPace keeps up} with this server's, at a pace
 * that will finish the work by then.
 *
 * <p>A leader that may choose takes the {@linkplain Successors best} voter. Once a lesser one could take over, the best
 * has two more heartbeat intervals to get that far.
 *
 * <p>The wait for this server's state machine only lets its callers have their replies. So the successor is also called
 * at the end of that timeout, if this machine has been half a timeout behind the successor's. Where both are too
 * slow, the transfer is abandoned: it would cost those callers their replies, and help nobody.
 */
final class HandOver {
    /** A follower learns a commit from one heartbeat, and reports it as applied in its answer to the next. */
    private static final int HEARTBEATS_FOR_BEST = 2;
    private static final long MIN_QUESTION_GAP_NS = 1_000_000;
    private static final int OVERTIME_TIMEOUTS = 2;

    /**
     * The phases of a transfer. While {@code WAITING} for the successor to keep pace, the leader accepts commands. It
     * refuses them while {@code DRAINING} the log, and after TimeoutNow was {@code SENT}.
     */
    private enum Step {
        NONE, WAITING, DRAINING, SENT
    }

    private final RaftState state;
    private final LogTerms log;
    private final Rows rows;
    private final Peers peers;
    private final Electorate electorate;
    private final Successors successors;
    private final CatchUp catchUp;
    private final ApplyPace pace;
    private final Lease lease;
    private final Effects effects;
    private final long timeoutNs;
    private final long heartbeatNs;
    private final long stallNs;
    private Step step = Step.NONE;
    /** The {@linkplain Rows row} of the successor. */
    private int target;
    /** Whether this leader chooses {@code target}, and may choose again while it waits. */
    private boolean choosesTarget;
    /** Whether the transfer ends if {@code target} is passed over. */
    private boolean isOffer;
    private long begunNs;
    /** When the followers are next asked how far they are, or {@code Long.MAX_VALUE}; see {@link #takeQuestion}. */
    private long questionNs;
    /** What was committed when the hand-over began. */
    private long neededIndex;
    /** When a leader that chooses stops waiting for the best voter, and takes any that can take over. */
    private long settlesNs;
    /** When the present step times out, unless it earns overtime. */
    private long deadlineNs;
    private boolean allowsOvertime;
    /** Whether this server's state machine took over half a timeout to reach {@code neededIndex}. */
    private boolean isSaturated;
    /** The successor's applied index at {@code sampledNs}. The next sample is taken once it is applied here too. */
    private long sampledIndex;
    private long sampledNs;
    /** Whether a sample of this transfer has waited for half a timeout. */
    private boolean hasLagged;
    /** When TimeoutNow is next sent. */
    private long repeatNs;
    /** When TimeoutNow was last sent, in any transfer. */
    private long calledNs = Long.MIN_VALUE;

    HandOver(RaftState state, LogTerms log, Rows rows, Peers peers, Electorate electorate, Successors successors,
             CatchUp catchUp, Lease lease, Effects effects, Settings settings) {
        this.lease = lease;
        this.state = state;
        this.log = log;
        this.rows = rows;
        this.peers = peers;
        this.electorate = electorate;
        this.successors = successors;
        this.catchUp = catchUp;
        this.effects = effects;
        pace = new ApplyPace(rows, peers, effects, settings.electionTimeoutNs());
        timeoutNs = settings.electionTimeoutNs();
        heartbeatNs = settings.heartbeatNs();
        stallNs = settings.diskStallNs();
    }

    /** Abandons any transfer that is left from an earlier term. */
    void reset() {
        step = Step.NONE;
    }

    /**
     * Starts a transfer, and returns whether one to {@code server} is now under way. A transfer that is under way
     * already stays as it is, and {@code NOBODY} matches any successor.
     *
     * @param server the id of the successor, or {@link RaftState#NOBODY} to choose the best voter
     * @return false if there is no such voter, or a transfer to another one is under way
     */
    boolean begin(int server, long nowNs) {
        if (step == Step.NONE) {
            choosesTarget = server == RaftState.NOBODY;
            isOffer = false;
            begunNs = nowNs;
            questionNs = nowNs;
            neededIndex = state.commitIndex;
            target = choosesTarget ? bestOf(candidateRows(nowNs), nowNs) : rows.rowOf(server);
            if (target < 0 || !mayLead(target)) {
                return false;
            }
            step = Step.WAITING;
            deadlineNs = nowNs + timeoutNs;
            settlesNs = Long.MAX_VALUE;
            allowsOvertime = true;
            isSaturated = false;
            pace.begin(state.commitIndex, nowNs);
        }
        return server == RaftState.NOBODY || server == rows.id(target);
    }

    /** Works as {@link #begin}, but gives up if {@code server} is {@linkplain Successors#isPassedOver passed over}. */
    boolean offer(int server, long nowNs) {
        final boolean isNew = step == Step.NONE;
        final boolean isUnderWay = begin(server, nowNs);
        isOffer |= isNew;
        return isUnderWay;
    }

    /** Holds each wait of the transfer under way to one election timeout. */
    void forbidOvertime() {
        allowsOvertime = false;
    }

    /**
     * Returns the mask of the voters to choose from. They need only have been heard within an election timeout, since a
     * shorter time would leave nobody after a pause of the leader.
     */
    private long candidateRows(long nowNs) {
        long candidates = 0;
        for (long rest = electorate.others(); rest != 0; rest &= rest - 1) {
            final int row = Long.numberOfTrailingZeros(rest);
            candidates |= mayLead(row) && nowNs - peers.heardNs[row] < timeoutNs && !peers.full[row] ? 1L << row : 0;
        }
        return candidates;
    }

    /** Returns the row of the best voter in the mask {@code candidates}, or -1 if it is empty. */
    private int bestOf(long candidates, long nowNs) {
        int best = -1;
        for (long rest = candidates; rest != 0; rest &= rest - 1) {
            final int row = Long.numberOfTrailingZeros(rest);
            best = best < 0 || isBetter(row, best, nowNs) ? row : best;
        }
        return best;
    }

    private boolean isBetter(int row, int other, long nowNs) {
        final int order = successors.compare(row, other);
        if (order != 0) {
            return order > 0;
        }
        final boolean isAble = canTakeOver(row, nowNs);
        return isAble == canTakeOver(other, nowNs) ? peers.matchIndex[row] > peers.matchIndex[other] : isAble;
    }

    private void chooseAgain(long nowNs) {
        final long candidates = candidateRows(nowNs);
        final boolean isLate = nowNs - deadlineNs >= 0;
        long able = 0;
        long awaited = 0;
        for (long rest = candidates; rest != 0; rest &= rest - 1) {
            final int row = Long.numberOfTrailingZeros(rest);
            catchUp.follow(row, nowNs);
            able |= canTakeOver(row, nowNs) ? 1L << row : 0;
            awaited |= !isLate || isWorthAwaiting(row, nowNs) ? 1L << row : 0;
        }
        if (able != 0) {
            settlesNs = Math.min(settlesNs, nowNs + HEARTBEATS_FOR_BEST * heartbeatNs);
        }
        if ((able | awaited) != 0) {
            target = bestOf(able != 0 && nowNs >= settlesNs ? able : able | awaited, nowNs);
        }
    }

    private boolean canTakeOver(int row, long nowNs) {
        return peers.heardNs[row] > begunNs && !peers.full[row] && peers.matchIndex[row] >= neededIndex
            && peers.appliedIndex[row] >= neededIndex && catchUp.isClose(row, nowNs);
    }

    private boolean earnsOvertime(long nowNs) {
        return step == Step.WAITING ? isWorthAwaiting(target, nowNs) : step == Step.DRAINING && isWorthDraining(nowNs);
    }

    /** Lets the successor's state machine be a timeout behind this server's, as it may be without a backlog. */
    private boolean isWorthAwaiting(int row, long nowNs) {
        return isSaturated && !peers.full[row] && peers.matchIndex[row] >= neededIndex && catchUp.isClose(row, nowNs)
            && pace.keepsUp(row, 0, nowNs) && finishesInOvertime(row, neededIndex, nowNs)
            && !effects.hasApplied(pace.indexAfter(row, timeoutNs, nowNs) + 1);
    }

    /** Allows for older reports, since only heartbeats bring them now. This server must keep up too. */
    private boolean isWorthDraining(long nowNs) {
        return isDrained() && pace.keepsUp(target, heartbeatNs, nowNs)
            && finishesInOvertime(target, log.lastIndex(), nowNs)
            && effects.hasApplied(pace.indexAfter(target, -(timeoutNs / 2 + heartbeatNs), nowNs));
    }

    private boolean finishesInOvertime(int row, long index, long nowNs) {
        final long leftNs = deadlineNs + OVERTIME_TIMEOUTS * timeoutNs - nowNs;
        return allowsOvertime && leftNs > 0 && pace.indexAfter(row, leftNs, nowNs) >= index;
    }

    private boolean mayLead(int row) {
        return peers.counts[row] && (electorate.others() >>> row & 1) != 0;
    }

    /**
     * Returns whether the leader refuses new commands, so that the successor can catch up with the whole log. It stays
     * true after the successor was told to campaign.
     */
    boolean isDraining() {
        return step == Step.DRAINING || step == Step.SENT;
    }

    /** Returns whether the successor was told to campaign. A further entry would cost it this server's vote. */
    boolean isCalling() {
        return step == Step.SENT;
    }

    /** Returns the id of the successor, or {@link RaftState#NOBODY} if no transfer is under way. */
    int target() {
        return step == Step.NONE ? RaftState.NOBODY : rows.id(target);
    }

    /** Advances the transfer at the end of a cycle. */
    void onTime(long nowNs) {
        if (step == Step.NONE) {
            return;
        }
        pace.follow(nowNs);
        if (step == Step.DRAINING && nowNs - deadlineNs >= 0 && isDrained() && hasLagged) {
            beginCalling(nowNs);
        }
        if (step == Step.WAITING) {
            awaitSuccessor(nowNs);
        }
        if (!mayLead(target) || (nowNs - deadlineNs >= 0 && !earnsOvertime(nowNs))) {
            step = Step.NONE;
        }
        if (step == Step.DRAINING) {
            compareMachines(nowNs);
        }
        if (step == Step.DRAINING && isDrained() && effects.hasApplied(log.lastIndex())) {
            beginCalling(nowNs);
        }
        if (step == Step.SENT && nowNs - repeatNs >= 0) { // it may be lost on the way
            repeatNs = nowNs + heartbeatNs + peers.roundTripNs[target];
            calledNs = nowNs;
            lease.onTimeoutNow();
            effects.sendTimeoutNow(rows.id(target), state.currentTerm, log.lastIndex(), log.lastTerm());
        }
    }

    private void awaitSuccessor(long nowNs) {
        isSaturated |= nowNs - begunNs >= timeoutNs / 2 && !effects.hasApplied(neededIndex);
        if (choosesTarget) {
            chooseAgain(nowNs);
        } else {
            catchUp.follow(target, nowNs);
        }
        if (isOffer && successors.isPassedOver(target)) {
            step = Step.NONE;
        } else if (canTakeOver(target, nowNs)) {
            step = Step.DRAINING;
            deadlineNs = nowNs + timeoutNs;
            sampledIndex = 0;
            hasLagged = false;
            pace.begin(state.commitIndex, nowNs);
        }
    }

    /**
     * Returns whether heartbeats should leave now, since only an answer shows that a successor can take over. The gaps
     * between these questions double, until the usual heartbeats are as quick.
     */
    boolean takeQuestion(long nowNs) {
        if (step != Step.WAITING || nowNs < questionNs) {
            return false;
        }
        final long gapNs = Math.max(MIN_QUESTION_GAP_NS, nowNs - begunNs);
        questionNs = gapNs < heartbeatNs ? nowNs + gapNs : Long.MAX_VALUE;
        return true;
    }

    /** Returns when this leader next asks, or stops waiting for the best successor; else {@code Long.MAX_VALUE}. */
    long dueNs(long nowNs) {
        if (step != Step.WAITING) {
            return Long.MAX_VALUE;
        }
        final long choiceNs = nowNs < deadlineNs ? Math.min(settlesNs, deadlineNs) : settlesNs;
        return choosesTarget && choiceNs > nowNs ? Math.min(choiceNs, questionNs) : questionNs;
    }

    boolean hasCalledSince(long sinceNs) {
        return calledNs >= sinceNs;
    }

    private boolean isDrained() {
        return peers.matchIndex[target] == log.lastIndex() && state.commitIndex == log.lastIndex();
    }

    private void compareMachines(long nowNs) {
        if (effects.hasApplied(sampledIndex)) {
            sampledIndex = peers.appliedIndex[target];
            sampledNs = nowNs;
        }
        hasLagged |= nowNs - sampledNs >= timeoutNs / 2;
    }

    private void beginCalling(long nowNs) {
        step = Step.SENT;
        // Commands that came before the successor's request for votes would outdate its log, and cost a second term.
        // A disk that has stalled is not worth that wait.
        final long lagNs = peers.diskLagNs[target];
        deadlineNs = nowNs + timeoutNs + (lagNs < stallNs ? Math.min(lagNs, stallNs / 2) : 0);
        repeatNs = nowNs;
    }
}
