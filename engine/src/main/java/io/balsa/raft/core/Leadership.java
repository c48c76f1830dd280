package io.balsa.raft.core;

/** What only a leader does: takes commands and reads, replicates, commits, and gives up when it is not heard. */
final class Leadership {
    private final RaftState state;
    private final LogTerms log;
    private final Peers peers;
    private final Electorate electorate;
    private final Effects effects;
    private final LeaderReplication replication;
    private final Commitment commitment;
    private final Rounds rounds;
    private final OwnDisk ownDisk;
    private final Reconfiguration reconfiguration;
    private final CatchUp catchUp;
    private final HandOver handOver;
    private final Lease lease;
    private final Priorities priorities;
    private final Settings settings;

    private long firstIndexOfTerm;
    /** Since when this leader has been removed; 0 while it is not. */
    private long removedNs;

    Leadership(RaftState state, LogTerms log, Rows rows, Peers peers, Electorate electorate, Group group,
               Commitment commitment, OwnDisk ownDisk, Effects effects, Settings settings) {
        this.state = state;
        this.log = log;
        this.peers = peers;
        this.electorate = electorate;
        this.effects = effects;
        this.commitment = commitment;
        this.ownDisk = ownDisk;
        this.settings = settings;
        replication = new LeaderReplication(state, log, peers, electorate, group, effects, settings);
        rounds = new Rounds(rows, peers, electorate, settings.electionTimeoutNs());
        catchUp = new CatchUp(log, rows, peers, settings.electionTimeoutNs());
        reconfiguration = new Reconfiguration(state, log, rows, peers, electorate, group, rounds, catchUp, effects,
            settings);
        lease = new Lease(state, log, rows, peers, electorate, group, rounds, effects);
        handOver = new HandOver(state, log, rows, peers, electorate, catchUp, lease, effects, settings);
        priorities = new Priorities(state, rows, peers, group, catchUp, settings.electionTimeoutNs());
    }

    /** This server has just been elected. */
    void begin(long nowNs) {
        peers.resetForNewTerm(log.lastIndex(), nowNs, nowNs - settings.electionTimeoutNs());
        rounds.resetForNewTerm(nowNs);
        ownDisk.lead(nowNs);
        firstIndexOfTerm = log.lastIndex() + 1;
        reconfiguration.begin(firstIndexOfTerm);
        lease.begin(firstIndexOfTerm);
        priorities.begin();
        catchUp.begin();
        handOver.reset();
        removedNs = 0;
        if (settings.noOpPerTerm()) {
            log.append(state.currentTerm, 1);
            effects.appendNoOp(log.lastIndex(), state.currentTerm);
        }
        rounds.begin(nowNs);
        replication.replicate(rounds.current(), false, nowNs); // "upon election: send initial empty AppendEntries RPCs"
    }

    /**
     * Whether to step down. CheckQuorum (thesis §6.2): no majority hears this leader, so another one may lead already.
     * Or another one should, or must, as this one has been removed and was given time to hand over.
     */
    boolean isOver(long nowNs) {
        if (settings.checkQuorum() && rounds.quorumIsLost(nowNs)) {
            effects.quorumLost(nowNs);
            return true;
        }
        return ownDisk.asksForAnotherLeader(nowNs) || isOverdue(nowNs);
    }

    private boolean isOverdue(long nowNs) {
        return removedNs != 0 && nowNs - removedNs >= 2 * settings.electionTimeoutNs();
    }

    /** The end of a cycle: what is due goes out. */
    void onTime(long nowNs) {
        reconfiguration.onTime(nowNs);
        if (removedNs == 0 && reconfiguration.isRemoved()) {
            removedNs = Math.max(1, nowNs);
            handOver.begin(RaftState.NOBODY, nowNs);
        } else if (removedNs != 0 && electorate.namesSelf()) {
            removedNs = 0; // it was added again before another server took over
        }
        handOver.onTime(nowNs);
        final int preferred = priorities.due(nowNs);
        if (handOver.target() == RaftState.NOBODY && removedNs == 0) {
            lease.recover();
            if (preferred >= 0 && reconfiguration.isPossible() && handOver.begin(peers.id(preferred), nowNs)) {
                priorities.onAttempt(preferred);
            }
        }
        final boolean roundIsWanted = rounds.isWanted();
        rounds.begin(nowNs);
        replication.replicate(rounds.current(), roundIsWanted, nowNs);
        if (rounds.advance()) {
            effects.readsConfirmed(rounds.confirmed());
        }
    }

    long dueNs(long nowNs) {
        return reconfiguration.waitsForRoom() ? nowNs : replication.dueNs(nowNs);
    }

    void hastenHeartbeats() {
        replication.hastenHeartbeats();
    }

    boolean isHeardSince(long sinceNs) {
        return rounds.isEchoedSince(sinceNs);
    }

    /** Takes one command into the log and returns its index. */
    long propose() {
        log.append(state.currentTerm, 1);
        return log.lastIndex();
    }

    /** As {@link RaftCore#streamUpTo}. */
    void streamUpTo(long index) {
        replication.streamUpTo(index);
    }

    /** As {@link HandOver#begin}. */
    boolean handOver(int server, long nowNs) {
        return handOver.begin(server, nowNs);
    }

    /** Whether this leader takes no commands, since another one is about to lead. */
    boolean isLeaving() {
        return removedNs != 0 || handOver.isDraining();
    }

    /** As {@link HandOver#target}. */
    int successor() {
        return handOver.target();
    }

    /** Takes a configuration into the log, or says why not, see {@link Reconfiguration#change}. */
    long change(Configuration wanted, long nowNs) {
        return reconfiguration.change(wanted, nowNs);
    }

    /** As {@link Reconfiguration#onNewcomer}. */
    void onNewcomer(int row, long storeId) {
        reconfiguration.onNewcomer(row, storeId);
    }

    void onOtherDirectory(int row) {
        reconfiguration.onOtherDirectory(row);
    }

    /** Whether this leader may append a configuration now. */
    boolean mayChange() {
        return reconfiguration.isPossible();
    }

    /** As {@link Priorities#onLeaderHeard}. */
    void onLeaderHeard(long nowNs) {
        priorities.onLeaderHeard(nowNs);
    }

    Lease lease() {
        return lease;
    }

    long requestRead() {
        return rounds.ticket();
    }

    /**
     * What a read must see. Only an entry of its own term tells a leader how far its predecessors committed, so until
     * one has committed, a read waits for the first of them.
     */
    long readIndex() {
        return Math.max(state.commitIndex, firstIndexOfTerm);
    }

    /** AppendEntries RPC, results: success. */
    void onAppendSuccess(int row, long round, long matchIndex, long verifiedIndex, boolean voter, long nowNs) {
        final boolean countsAgain = onStanding(row, voter, verifiedIndex, nowNs);
        rounds.onEcho(row, round);
        lease.onSuccess(row, round, matchIndex);
        if (replication.onSuccess(row, matchIndex, verifiedIndex, nowNs) || countsAgain) {
            commitment.advanceAsLeader();
        }
    }

    /** AppendEntries RPC, results: failure of {@code prevLogIndex}. */
    void onAppendRejection(int row, long round, long prevLogIndex, long lastLogIndex, TermRuns runs, boolean voter,
                           long nowNs) {
        onStanding(row, voter, lastLogIndex, nowNs);
        rounds.onEcho(row, round); // it refused an index, not the leader
        replication.onRejection(row, prevLogIndex, lastLogIndex, runs, nowNs);
    }

    /** Returns whether this server counts from here on, and did not before. */
    private boolean onStanding(int row, boolean voter, long lastLogIndex, long nowNs) {
        if (voter) {
            return replication.onVoter(row);
        }
        replication.onNonVoter(row, lastLogIndex, firstIndexOfTerm, nowNs);
        return false;
    }

    /** InstallSnapshot RPC, results. */
    void onSnapshotResult(int row, long nowNs) {
        peers.heardNs[row] = nowNs;
    }

    /** What this peer acknowledged counts for nothing until it is a voter again. */
    void onLoss(int row, long lastLogIndex, long nowNs) {
        replication.onLoss(row, lastLogIndex, firstIndexOfTerm, nowNs);
    }
}
