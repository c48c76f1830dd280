package io.balsa.raft.core;

import java.util.random.RandomGenerator;

/** Leader election: §5.2, the up-to-date check of §5.4.1, Pre-Vote and leader stickiness of thesis §9.6 and §4.2.3. */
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
    private long candidacyTerm;
    private long grantedRows;
    private long askedTerm;
    private long agreedRows;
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
    }

    /**
     * Lets the timers stand still for as long as the last cycle took over a new term or vote: this server neither heard
     * nor spoke while its disk forced it. A candidate then waits for the disks of the others as long as for its own. If
     * it gave up before they can answer, no disk slower than a timeout would ever let anybody be elected.
     */
    void onCycle(long nowNs) {
        if (hasForced()) {
            final long tookNs = nowNs - cycleNs;
            heardFromLeaderNs += tookNs;
            deadlineNs += tookNs + (state.is(Role.CANDIDATE) ? Math.min(tookNs, diskStallNs) : 0);
        }
        beginCycle(nowNs);
    }

    /** Whether this cycle has forced a new term or vote. */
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

    /** Timeouts are drawn from [T, 2T) afresh each time, so that split votes are rare (§5.2). Alone, nobody waits. */
    void restartTimer(long nowNs) {
        deadlineNs = electorate.isMajority(Electorate.SELF) ? nowNs : nowNs + timeoutNs + random.nextLong(timeoutNs);
    }

    void heardFromLeader(long nowNs) {
        heardFromLeaderNs = nowNs;
        askedTerm = 0;
        restartTimer(nowNs);
    }

    /** A server that can hear its leader does not help to depose it (thesis §4.2.3). */
    boolean leaderIsAlive(long nowNs) {
        return state.is(Role.LEADER) || nowNs - heardFromLeaderNs < timeoutNs;
    }

    /** When a server that does not campaign gives up on a silent leader: no voter waits longer. */
    long leaderIsGoneNs() {
        return heardFromLeaderNs + 2 * timeoutNs;
    }

    /** As of the beginning of this cycle. */
    boolean leaderIsAliveNow() {
        return leaderIsAlive(cycleNs);
    }

    /**
     * Asks who would vote for this server in {@code term}. Until it hears a leader again it asks the same again and
     * again, and each yes holds: answers that take longer than a timeout add up.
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

    /** Counts a pre-vote, each voter once; true when a majority, with this server, would vote for it. */
    boolean isPreWonWith(int from) {
        agreedRows |= bitOf(from);
        return isPreWon();
    }

    boolean isPreWon() {
        return electorate.isMajority(agreedRows);
    }

    /**
     * Counts a vote granted in {@code term}, each voter once; true when a majority, with our own, has granted. A vote
     * holds for its whole term, so it may come when this server already asks about the next one.
     */
    boolean isWonWith(int from, long term) {
        if (term != candidacyTerm) {
            return false;
        }
        grantedRows |= bitOf(from);
        return isWon();
    }

    boolean isWon() {
        return electorate.isMajority(grantedRows);
    }

    /** The election is won, once: what still comes in for it does not make a leader of one that stepped down. */
    void end() {
        candidacyTerm = 0;
        askedTerm = 0;
    }

    private long bitOf(int from) {
        final int row = rows.rowOf(from);
        return row >= 0 ? 1L << row : 0;
    }
}
