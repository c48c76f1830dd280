package io.balsa.raft.core;

import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * Raft, as a function from inputs to {@link Effects}: the same inputs in the same order always cause the same effects
 * in the same order. This class decides <em>which</em> rules apply, and in what order. Read it next to Figure 2.
 *
 * <p>One thread at a time. Every input carries the time, in nanoseconds of one monotonic clock that starts at 0 or
 * above: rounds are named by it. A driver passes all inputs of a cycle and then calls {@link #onTime} once: answers and
 * entries leave there, so that one message stands for everything that arrived together.
 */
public final class RaftCore {
    /** {@link #propose} and {@link #requestRead}: only a leader does that. */
    public static final long NOT_LEADER = -1;

    private final RaftState state;
    private final LogTerms log;
    private final Rows rows;
    private final Peers peers;
    private final Electorate electorate;
    private final Configuration founders;
    private final Group group;
    private final Effects effects;
    private final Election election;
    private final VotingRights rights;
    private final FollowerReplication follower;
    private final Commitment commitment;
    private final OwnDisk ownDisk;
    private final Leadership leadership;
    private final Roles roles;
    private final Voting voting;
    private final Invariants invariants;
    private final Administration administration;
    private final Belonging belonging;
    private final VotePromise promise;
    private final Readiness readiness;

    /** Creates the core of a group whose members are those in the settings, for ever. */
    public RaftCore(Settings settings, long currentTerm, int votedFor, LogTerms log, long snapshotIndex,
                    Effects effects, RandomGenerator random, long nowNs) {
        this(settings, new Rows(settings.peerIds()), new Configurations(0, founders(settings)), currentTerm, votedFor,
            log, snapshotIndex, effects, random, nowNs);
    }

    private static Configuration founders(Settings settings) {
        final int[] ids = Arrays.copyOf(settings.peerIds(), settings.peerIds().length + 1);
        ids[ids.length - 1] = settings.selfId();
        Arrays.sort(ids);
        return new Founders(ids);
    }

    /**
     * @param rows                 the core clears its tables with the caller's, and gives rows to whom it meets
     * @param configurations       as the log and the snapshot before it say them; the core goes on with it
     * @param currentTerm,votedFor as they were last persisted
     * @param log                  as it was recovered
     * @param snapshotIndex        the last entry known to be committed, at least that of the newest durable snapshot
     */
    public RaftCore(Settings settings, Rows rows, Configurations configurations, long currentTerm, int votedFor,
                    LogTerms log, long snapshotIndex, Effects effects, RandomGenerator random, long nowNs) {
        if (nowNs < 0) {
            throw new IllegalArgumentException("nowNs " + nowNs + ": give the core a clock that is never negative");
        }
        if (log.lastTerm() > currentTerm) {
            throw new SafetyViolation("the log ends in term " + log.lastTerm() + " but the last persisted term is "
                + currentTerm + ": vote and log are not of one history");
        }
        this.log = log;
        this.effects = effects;
        state = new RaftState(settings.selfId(), currentTerm, votedFor, snapshotIndex, settings.voter());
        this.rows = rows;
        peers = new Peers(rows);
        electorate = new Electorate();
        founders = founders(settings);
        promise = new VotePromise(nowNs);
        group = new Group(state, rows, peers, electorate, configurations, promise, effects, settings.storeId());
        election = new Election(state, log, rows, electorate, effects, random, settings, nowNs);
        rights = new VotingRights(state, log, rows, electorate, group, effects, settings);
        follower = new FollowerReplication(state, log, group, effects);
        commitment = new Commitment(state, log, peers, electorate, effects);
        ownDisk = new OwnDisk(log, peers, electorate, settings.diskStallNs(), settings.electionTimeoutNs(), nowNs);
        leadership =
            new Leadership(state, log, rows, peers, electorate, group, commitment, ownDisk, effects, settings);
        roles =
            new Roles(state, effects, election, rights, group, follower, leadership, promise, settings.preVote());
        voting = new Voting(state, log, effects, election, rights, roles, promise, settings.preVote());
        readiness = new Readiness(state, ownDisk, effects, settings.electionTimeoutNs());
        invariants = new Invariants(state, log, peers);
        administration = new Administration(state, leadership, invariants);
        belonging = new Belonging(state, rows, group, rights, leadership, election);
    }

    // ---- time, disk, clients ---------------------------------------------------------------------------------------

    /** The beginning of a cycle, before its inputs. Without this call, the promises of a lease never end. */
    public void onCycle(long nowNs) {
        promise.onCycle(nowNs);
        election.onCycle(nowNs);
    }

    /** Whether this cycle has forced a new term or vote: then the next one follows at once. */
    public boolean hasForced() {
        return election.hasForced();
    }

    /** The end of a cycle: what is due goes out. */
    public void onTime(long nowNs) {
        begin();
        ownDisk.poll(nowNs);
        rights.poll();
        if (group.wasRemoved() && !state.is(Role.FOLLOWER) && (electorate.namesSelf() || !group.isCommitted())) {
            roles.stepDown(nowNs); // a leader that has committed its own removal hands over first
        }
        if (state.is(Role.LEADER) && leadership.isOver(nowNs)) {
            roles.stepDown(nowNs);
        }
        if (state.is(Role.LEADER)) {
            leadership.onTime(nowNs);
        } else {
            if (state.leaderId != RaftState.NOBODY) {
                follower.acknowledge();
            }
            if (mayLead() && election.isDue(nowNs - ownDisk.handicapNs(nowNs))) {
                roles.campaign(nowNs);
            }
            if (nowNs >= forgetsLeaderNs()) {
                roles.forgetLeader();
            }
        }
        end();
    }

    /** When {@link #onTime} has something to do again although nothing has come; it may be past. */
    public long dueNs(long nowNs) {
        if (state.is(Role.LEADER)) {
            return leadership.dueNs(nowNs);
        }
        return Math.min(campaignsNs(nowNs), forgetsLeaderNs());
    }

    private long campaignsNs(long nowNs) {
        return mayLead() ? Math.max(election.deadlineNs() + ownDisk.handicapNs(nowNs), promise.endNs())
            : Long.MAX_VALUE;
    }

    private long forgetsLeaderNs() {
        return state.is(Role.FOLLOWER) && state.leaderId != RaftState.NOBODY && (!mayLead() || group.awaitsNaming())
            ? election.leaderIsGoneNs() : Long.MAX_VALUE;
    }

    private boolean mayLead() {
        return state.voter && group.mayLead();
    }

    /** In this server's log the entry {@code (index, term)} counts from now on, and everything before it. */
    public void onPersisted(long index, long term) {
        begin();
        log.onPersisted(index, term);
        if (state.is(Role.LEADER)) {
            commitment.advanceAsLeader();
        }
        end();
    }

    /** Where entries count before they are forced: whether the log takes no more until the disk has got on. */
    public void onDiskBehind(boolean behind) {
        ownDisk.fallBehind(behind);
    }

    /** Whether this server's disk takes no more entries. */
    public void onDiskFull(boolean full, long nowNs) {
        ownDisk.fill(full, nowNs);
    }

    /** Takes whether a peer's disk is full, as its newest answer says. */
    public void onPeerDiskFull(int from, boolean full) {
        final int row = rows.rowOf(from);
        if (row >= 0) {
            peers.full[row] = full;
        }
    }

    /** Takes how far the peer in this row of {@link Rows} has applied; {@link Long#MAX_VALUE} if it does not tell. */
    public void onPeerApplied(int row, long appliedIndex) {
        peers.appliedIndex[row] = appliedIndex;
    }

    /** Takes whether the peer in this row of {@link Rows} says {@link #isReadyToLead}. */
    public void onPeerReady(int row, boolean ready) {
        peers.ready[row] = ready;
    }

    /** Whether this server has a priority, a working disk and a state machine that keeps up. Ask in every cycle. */
    public boolean isReadyToLead(long nowNs) {
        return group.hasPriority() && readiness.isReady(nowNs);
    }

    /** Takes the measured round trip to the peer in this row of {@link Rows}. A leader's timers allow for it. */
    public void onRoundTrip(int row, long roundTripNs) {
        peers.roundTripNs[row] = roundTripNs;
    }

    /** The log has dropped its front; the first entry it holds now is the one after {@code baseIndex}. */
    public void onCompacted(long baseIndex) {
        begin();
        if (baseIndex > state.commitIndex) {
            throw new SafetyViolation("the log has dropped entries up to " + baseIndex + ", committed are those up to "
                + state.commitIndex);
        }
        log.compactTo(baseIndex);
        group.compactTo(baseIndex);
        end();
    }

    /**
     * Takes one command into the leader's log; the caller appends its bytes under the index returned.
     *
     * @return its index, or {@link #NOT_LEADER}
     */
    public long propose() {
        return state.is(Role.LEADER) ? leadership.propose() : NOT_LEADER;
    }

    /** Has this follower told at once when the entry that was proposed last is committed. */
    public void announceCommitTo(int server) {
        final int row = rows.rowOf(server);
        if (row >= 0) {
            peers.awaitCommit(row, log.lastIndex());
        }
    }

    /** Whether this server leads and takes commands; not while another one is about to lead. */
    public boolean takesCommands() {
        return state.is(Role.LEADER) && !leadership.isLeaving();
    }

    /** Keeps later entries from the followers, except in probes; {@link Long#MAX_VALUE} lifts the limit. */
    public void streamUpTo(long index) {
        leadership.streamUpTo(index);
    }

    /** Who leads, or is about to, as far as known here; -1 if nobody. */
    public int leaderHint() {
        return state.is(Role.LEADER) && leadership.isLeaving() ? leadership.successor() : state.leaderId;
    }

    /**
     * Asks to read what is committed now (ReadIndex, thesis §6.4). Once {@link Effects#readsConfirmed} names a round
     * that reaches the ticket, and {@link #readIndex()} as of now is applied, the read is linearizable.
     *
     * @return the ticket, or {@link #NOT_LEADER}
     */
    public long requestRead() {
        return state.is(Role.LEADER) ? leadership.requestRead() : NOT_LEADER;
    }

    /**
     * What a leader's read must see. Only an entry of its own term tells a leader how far its predecessors committed,
     * so until one has committed, a read waits for the first of them.
     */
    public long readIndex() {
        return leadership.readIndex();
    }

    /** Returns the length of the group's lease by the newest configuration; 0 without one. */
    public long leaseNs() {
        return group.leaseNs();
    }

    /**
     * Returns until when no later term can have a leader, or {@link Long#MIN_VALUE}. A read that was asked before a
     * moment at which the lease is valid is linearizable once {@link #readIndex()} as of that moment is applied.
     */
    public long leaseEndNs() {
        return state.is(Role.LEADER) ? leadership.lease().endNs() : Lease.NONE;
    }

    /** Ends the lease until a majority has echoed a new round, for a driver that doubts its clock. */
    public void dropLease() {
        leadership.lease().drop();
    }

    // ---- RPCs (Figure 2) -------------------------------------------------------------------------------------------

    /** Handles a RequestVote RPC from a candidate that lists no storage ids. */
    public void onRequestVote(int from, long term, long lastLogIndex, long lastLogTerm, boolean preVote, long nowNs) {
        onRequestVote(from, term, lastLogIndex, lastLogTerm, preVote, false, false, nowNs);
    }

    /**
     * RequestVote RPC, and the question of thesis §9.6 whether one would be granted.
     *
     * @param admitted whether the candidate's configuration lists this server's storage id as a voter's
     * @param handOver whether the leader has asked the candidate to take its place
     */
    public void onRequestVote(int from, long term, long lastLogIndex, long lastLogTerm, boolean preVote,
                              boolean admitted, boolean handOver, long nowNs) {
        begin();
        voting.onRequestVote(from, term, lastLogIndex, lastLogTerm, preVote, admitted, handOver, nowNs);
        end();
    }

    /** The leader whose log ends so, as this server's does, asks it to campaign at once (thesis §3.10). */
    public void onTimeoutNow(int from, long term, long lastLogIndex, long lastLogTerm, long nowNs) {
        begin();
        if (term == state.currentTerm && from == state.leaderId && mayLead() && group.isVoter()
            && lastLogIndex == log.lastIndex() // a late call must not override the promises of a later lease
            && log.holds(lastLogIndex, lastLogTerm)) {
            roles.becomeCandidate(true, nowNs);
        }
        end();
    }

    /** RequestVote RPC, results. */
    public void onVote(int from, long term, boolean granted, boolean preVote, long nowNs) {
        begin();
        if (isMember(from)) {
            voting.onVote(from, term, granted, preVote, nowNs);
        }
        end();
    }

    /** AppendEntries RPC; without entries, a heartbeat. */
    public void onAppendEntries(int from, long term, long round, long prevLogIndex, long prevLogTerm,
                                long leaderCommit, EntryBatch entries, long nowNs) {
        if (isOfAnotherFounding(term)) {
            return;
        }
        begin();
        roles.adoptTermIfNewer(term, nowNs);
        if (term < state.currentTerm) {
            effects.sendAppendRejection(from, state.currentTerm, round, prevLogIndex, log.lastIndex(),
                log.newestRuns(0, 0)); // step 1
        } else {
            roles.becomeFollowerOf(from, nowNs);
            if (follower.accept(prevLogIndex, prevLogTerm, entries, round)) {
                commitment.advanceAsFollower(leaderCommit, follower.verifiedIndex());
            } else {
                follower.reject(prevLogIndex, round);
            }
        }
        end();
    }

    /**
     * Returns whether this leader belongs to another founding: within one, no leader follows the sole voter without its
     * vote. A founding that has never grown assumes that it is the later one.
     */
    private boolean isOfAnotherFounding(long leadersTerm) {
        final boolean isForeign = state.is(Role.LEADER) && leadersTerm >= state.currentTerm && electorate.others() == 0;
        if (isForeign && !group.mayHaveGrown()) {
            group.onSecondFounding();
        }
        return isForeign || group.isSecondFounding();
    }

    /** AppendEntries RPC, results: success. */
    public void onAppendSuccess(int from, long term, long round, long matchIndex, long verifiedIndex, boolean voter,
                                long nowNs) {
        begin();
        final int row = rowOfFollower(from, term, nowNs);
        if (row >= 0) {
            leadership.onAppendSuccess(row, round, matchIndex, verifiedIndex, voter, nowNs);
        }
        end();
    }

    /** AppendEntries RPC, results: failure, of the term (then theirs is newer) or of {@code prevLogIndex}. */
    public void onAppendRejection(int from, long term, long round, long prevLogIndex, long lastLogIndex, TermRuns runs,
                                  boolean voter, long nowNs) {
        begin();
        final int row = rowOfFollower(from, term, nowNs);
        if (row >= 0) {
            leadership.onAppendRejection(row, round, prevLogIndex, lastLogIndex, runs, voter, nowNs);
        }
        end();
    }

    /**
     * InstallSnapshot RPC (Figure 13): a message of some snapshot has come. What it carries is the caller's business.
     *
     * @return whether its sender leads the present term; the bytes of any other are not to be touched
     */
    public boolean onInstallSnapshot(int from, long term, long nowNs) {
        if (isOfAnotherFounding(term)) {
            return false;
        }
        begin();
        roles.adoptTermIfNewer(term, nowNs);
        final boolean leads = term == state.currentTerm; // step 1
        if (leads) {
            roles.becomeFollowerOf(from, nowNs);
        }
        end();
        return leads;
    }

    /** Takes an installed snapshot in a group whose members are fixed. */
    public void onSnapshotInstalled(long lastIncludedIndex, long lastIncludedTerm) {
        onSnapshotInstalled(lastIncludedIndex, lastIncludedTerm, 0, founders);
    }

    /**
     * InstallSnapshot RPC, the end of it: a snapshot that ends at this entry is here, whole and durable, whoever sent
     * it. Also for one that was announced and that this server has no need of. Whether the state machine must take its
     * state from it is for those to say who know how far it has come.
     *
     * @param configuration who belonged to the group then, by the entry {@code configurationIndex}
     */
    public void onSnapshotInstalled(long lastIncludedIndex, long lastIncludedTerm, long configurationIndex,
                                    Configuration configuration) {
        begin();
        if (follower.install(lastIncludedIndex, lastIncludedTerm, configurationIndex, configuration)) {
            commitment.advanceToSnapshot(lastIncludedIndex);
        }
        end();
    }

    /** InstallSnapshot RPC, results: of a term that may be newer than ours. How far it got is the caller's business. */
    public void onSnapshotResult(int from, long term, long nowNs) {
        begin();
        final int row = rowOfFollower(from, term, nowNs);
        if (row >= 0) {
            leadership.onSnapshotResult(row, nowNs);
        }
        end();
    }

    /**
     * Discounts a peer that has lost promises, until {@link Readmission} makes it a voter again. A rejection cannot
     * show the loss, since it may be a late one from the incarnation that acknowledged.
     *
     * @param lastLogIndex where its log ends now
     */
    public void onLoss(int from, long lastLogIndex, long nowNs) {
        begin();
        final int row = rows.rowOf(from);
        if (state.is(Role.LEADER) && row >= 0) {
            leadership.onLoss(row, lastLogIndex, nowNs);
        }
        end();
    }

    /**
     * Checks the term of an answer. That of a server which is no member changes nothing here: it may have been removed
     * and not know it.
     *
     * @return the row of who sent it to the leader that this server still is; -1 if the answer is of no use
     */
    private int rowOfFollower(int from, long term, long nowNs) {
        final int row = rows.rowOf(from);
        if (term > state.currentTerm && row >= 0 && group.isMember(row)) {
            roles.adoptTermIfNewer(term, nowNs);
        }
        return state.is(Role.LEADER) && term == state.currentTerm ? row : -1;
    }

    private boolean isMember(int server) {
        final int row = rows.rowOf(server);
        return row >= 0 && group.isMember(row);
    }

    /** Takes the term of a member that knows this server's present incarnation. */
    public void onTermOf(int from, long term) {
        rights.onTermOf(from, term);
    }

    /** Takes a member's last entry, whether it votes, and whether it waits for {@link UnsafeRecovery}. */
    public void onMember(int from, long lastLogIndex, long lastLogTerm, boolean votes, boolean recovers) {
        begin();
        rights.onMember(from, lastLogIndex, lastLogTerm, votes, recovers);
        end();
    }

    /** Whether this server needs that member's handshake before it votes again. */
    public boolean awaitsWordOf(int member) {
        return rights.awaitsWordOf(member);
    }

    /** The leader says how far a server that is being rebuilt must have come to be a voter again. */
    public void onReadmission(int from, long term, long confirmedIndex, long nowNs) {
        begin();
        if (!roles.adoptTermIfNewer(term, nowNs) && term == state.currentTerm && from == state.leaderId) {
            rights.onReadmission(confirmedIndex, Math.min(follower.verifiedIndex(), log.persistedIndex()));
        }
        end();
    }

    private void begin() {
        invariants.beginInput();
    }

    private void end() {
        invariants.endInput();
    }

    /** Returns the part that takes membership changes and hand-overs. */
    public Administration administration() {
        return administration;
    }

    /** Returns the part that tells whether this server belongs to the group, and takes the peers' handshakes. */
    public Belonging belonging() {
        return belonging;
    }

    // ---- what can be seen from outside -----------------------------------------------------------------------------

    public Role role() {
        return state.role;
    }

    public long currentTerm() {
        return state.currentTerm;
    }

    public boolean isVoter() {
        return state.voter;
    }

    public int votedFor() {
        return state.votedFor;
    }

    /** The leader of the current term as far as known, or -1. */
    public int leaderId() {
        return state.leaderId;
    }

    public long commitIndex() {
        return state.commitIndex;
    }

    public long lastIndex() {
        return log.lastIndex();
    }

    /** The term of the last entry, or of the one that a snapshot stands for; 0 when there never was one. */
    public long lastTerm() {
        return log.lastTerm();
    }

    /** The last entry that counts here. */
    public long persistedIndex() {
        return log.persistedIndex();
    }

    public long termAt(long index) {
        return log.termAt(index);
    }

    /** The rows of the other servers that decide, alone or with others. */
    public long voterRows() {
        return electorate.others();
    }

    /** Whether this server is one of those that decide. */
    public boolean isNamedVoter() {
        return group.isVoter();
    }

    /**
     * Whether these servers decide for the group.
     *
     * @param rows bit {@code i} is the peer in row {@code i} of {@link Rows}, bit 63 this server
     */
    public boolean isMajority(long rows) {
        return electorate.isMajority(rows);
    }

    /**
     * Returns the greatest value that a majority has reached.
     *
     * @param values,counts by rows of {@link Rows}; one that does not count has reached nothing
     * @param own           this server's value
     */
    public long reached(long[] values, boolean[] counts, long own) {
        return electorate.reached(values, counts, own);
    }

    /** A leader's view of the peer in row {@code row} of {@link Rows}. */
    public long matchIndex(int row) {
        return peers.matchIndex[row];
    }

    public long nextIndex(int row) {
        return peers.nextIndex[row];
    }

    public boolean isStreaming(int row) {
        return peers.streaming[row];
    }
}
