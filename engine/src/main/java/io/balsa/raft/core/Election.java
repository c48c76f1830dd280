package io.balsa.raft.core;

import java.util.random.RandomGenerator;

/**
 * Runs the election timer, requests votes and counts them (§5.2), with Pre-Vote and leader stickiness (thesis §9.6 and
 * §4.2.3).
 */
final class Election implements Rows.Table {
    private final RaftState state;
    private final LogTerms log;
    private final Rows rows;
    private final Electorate electorate;
    private final Effects effects;
    private final RandomGenerator random;
    private final long timeoutNs;
    private final long diskStallNs;

    private long deadlineNs;
    private long heardFromLeaderNs;
    /** The term of the latest {@code requestVotes}; 0 before the first, and after {@code end}. */
    private long candidacyTerm;
    /** The {@linkplain Rows mask} of the servers that have granted a vote in {@code candidacyTerm}. */
    private long grantedRows;
    /** The term of the latest {@code requestPreVotes}; 0 once a leader is heard or the election has ended. */
    private long askedTerm;
    /** The mask of the servers that have granted a pre-vote for {@code askedTerm}. */
    private long agreedRows;
    /** The mask of the servers that have campaigned with an older log than this one, since a leader was heard. */
    private long outdatedRows;
    /** When this cycle began. {@code cycleTerm} and {@code cycleVote} are the term and the vote at that time. */
    private long cycleNs;
    private long cycleTerm;
    private int cycleVote;

    Election(RaftState state, LogTerms log, Rows rows, Electorate electorate, Effects effects,
             RandomGenerator random, Settings settings, long nowNs) {
        this.state = state;
        this.log = log;
        this.rows = rows;
        this.electorate = electorate;
        this.effects = effects;
        this.random = random;
        this.timeoutNs = settings.electionTimeoutNs();
        this.diskStallNs = settings.diskStallNs();
        this.heardFromLeaderNs = nowNs - timeoutNs;
        restartTimer(nowNs);
        beginCycle(nowNs);
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        grantedRows &= ~(1L << row);
        agreedRows &= ~(1L << row);
        outdatedRows &= ~(1L << row);
    }

    /**
     * Begins a cycle. If the last cycle forced a new term or vote to disk, the timers are extended by its duration,
     * since this server could neither receive nor send. A candidate adds that time again, up to {@code diskStallNs},
     * for the voters' disks. Otherwise disks that are slower than the timeout would prevent every election.
     */
    void onCycle(long nowNs) {
        if (hasForced()) {
            final long tookNs = nowNs - cycleNs;
            heardFromLeaderNs += tookNs;
            deadlineNs += tookNs + (state.is(Role.CANDIDATE) ? Math.min(tookNs, diskStallNs) : 0);
        }
        beginCycle(nowNs);
    }

    /** Returns whether the term or the vote has changed in this cycle, which forces them to disk. */
    boolean hasForced() {
        return state.currentTerm != cycleTerm || state.votedFor != cycleVote;
    }

    private void beginCycle(long nowNs) {
        cycleNs = nowNs;
        cycleTerm = state.currentTerm;
        cycleVote = state.votedFor;
    }

    boolean isDue(long nowNs) {
        return nowNs - deadlineNs >= 0;
    }

    long deadlineNs() {
        return deadlineNs;
    }

    /**
     * Draws a new election timeout from [T, 2T), so that split votes are rare (§5.2). T is {@code timeoutNs}. The timer
     * of a sole voter expires at once.
     */
    void restartTimer(long nowNs) {
        deadlineNs = electorate.isMajority(Electorate.SELF) ? nowNs : nowNs + timeoutNs + random.nextLong(timeoutNs);
    }

    /** Moves a deadline that has passed to a random time within the next {@code spreadNs}. */
    void spreadIfDue(long spreadNs, long nowNs) {
        if (isDue(nowNs)) {
            deadlineNs = nowNs + random.nextLong(spreadNs);
        }
    }

    /** Records a message of the leader, which makes the pre-votes collected so far obsolete. */
    void heardFromLeader(long nowNs) {
        heardFromLeaderNs = nowNs;
        outdatedRows = 0;
        askedTerm = 0;
        restartTimer(nowNs);
    }

    /** Records the end of the log of a server that asks for a vote or a pre-vote. */
    void onCandidate(int from, long lastLogIndex, long lastLogTerm) {
        outdatedRows |= log.isCoveredBy(lastLogIndex, lastLogTerm) ? 0 : bitOf(from);
    }

    /**
     * Returns whether only this server can win, as a sole voter can. That is so once all other voters have campaigned
     * with older logs, but for one, which is taken for the lost leader.
     */
    boolean hasNoRival() {
        return Long.bitCount(electorate.others() & ~outdatedRows) <= 1
            && electorate.isMajority(Electorate.SELF | outdatedRows);
    }

    long heardFromLeaderNs() {
        return heardFromLeaderNs;
    }

    /**
     * Returns whether this server leads, or has heard a leader within the shortest election timeout. Such a server does
     * not help to depose the leader (thesis §4.2.3).
     */
    boolean leaderIsAlive(long nowNs) {
        return state.is(Role.LEADER) || nowNs - heardFromLeaderNs < timeoutNs;
    }

    /** Returns when a server that cannot campaign forgets a silent leader: after the longest election timeout. */
    long leaderIsGoneNs() {
        return heardFromLeaderNs + 2 * timeoutNs;
    }

    /**
     * Returns {@link #leaderIsAlive} for the time at which this cycle began. The role and the leader's last message are
     * the current ones.
     */
    boolean leaderIsAliveNow() {
        return leaderIsAlive(cycleNs);
    }

    /**
     * Asks the voters whether they would vote for this server in {@code term}. Grants accumulate over repeated requests
     * for one term until a leader is heard, so answers that take longer than a timeout still count.
     */
    void requestPreVotes(long term, long nowNs) {
        if (term != askedTerm) {
            askedTerm = term;
            agreedRows = Electorate.SELF;
        }
        sendRequests(term, true, false, nowNs);
    }

    /**
     * Asks for votes in {@code term}, which has just begun here.
     *
     * @param handOver whether the leader before has asked this server to campaign
     */
    void requestVotes(long term, boolean handOver, long nowNs) {
        candidacyTerm = term;
        grantedRows = Electorate.SELF;
        sendRequests(term, false, handOver, nowNs);
    }

    private void sendRequests(long term, boolean preVote, boolean handOver, long nowNs) {
        restartTimer(nowNs);
        for (long rest = electorate.others(); rest != 0; rest &= rest - 1) {
            effects.sendRequestVote(rows.id(Long.numberOfTrailingZeros(rest)), term, log.lastIndex(), log.lastTerm(),
                preVote, handOver);
        }
    }

    /**
     * Counts the pre-vote of {@code from}, once. Returns whether a majority has now granted pre-votes. The caller must
     * check the term of the pre-vote.
     */
    boolean countPreVote(int from) {
        agreedRows |= bitOf(from);
        return isPreWon();
    }

    /** Returns whether a majority has granted pre-votes, counting this server's own. */
    boolean isPreWon() {
        return electorate.isMajority(agreedRows);
    }

    /**
     * Counts the vote of {@code from} in {@code term}, once. Returns whether a majority has now granted votes. A vote
     * holds for its whole term, so it also counts while this server collects pre-votes for the next.
     */
    boolean countVote(int from, long term) {
        if (term != candidacyTerm) {
            return false;
        }
        grantedRows |= bitOf(from);
        return isWon();
    }

    /** Returns whether the votes of the latest candidacy form a majority, even after {@code end}. */
    boolean isWon() {
        return electorate.isMajority(grantedRows);
    }

    /** Closes an election that was won, so that late votes cannot elect this server again after it steps down. */
    void end() {
        candidacyTerm = 0;
        askedTerm = 0;
        outdatedRows = 0;
    }

    /** Returns the mask of the peer with the id {@code from}, or 0 if it has no row. */
    long bitOf(int from) {
        final int row = rows.rowOf(from);
        return row >= 0 ? 1L << row : 0;
    }
}
