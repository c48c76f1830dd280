package io.balsa.raft.core;

import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * Raft, as a function from inputs to {@link Effects}: the same inputs in the same order always cause the same effects
 * in the same order. This class decides <em>which</em> rules apply, and in what order. Read it next to Figure 2.
 *
 * <p>One thread at a time. The parameter {@code nowNs} is the time, in nanoseconds of one monotonic clock that starts
 * at 0 or above: {@linkplain Rounds rounds} are named by it. A driver calls {@code onCycle}, passes all inputs of the
 * cycle and then calls {@link #onTime} once: acknowledgements and entries leave there, so that one message stands for
 * everything that arrived together.
 *
 * <p>The parameters {@code from} and {@code server} are ids, as opposed to {@linkplain Rows rows}.
 */
public final class RaftCore {
    /** {@link #propose} and {@link #requestRead} return this on a server that does not lead. */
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
    private final FounderWait founderWait;
    private final VotingRights rights;
    private final FollowerReplication follower;
    private final Commitment commitment;
    private final OwnDisk ownDisk;
    private final Leadership leadership;
    private final Roles roles;
    private final Voting voting;
    private final EarlyPreVote early;
    private final Invariants invariants;
    private final Administration administration;
    private final Belonging belonging;
    private final VotePromise promise;
    private final Readiness readiness;

    /**
     * Creates a follower in a group whose members are fixed: this server and the peers in {@code settings}. The other
     * constructor describes the remaining parameters.
     */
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
     * Creates a follower from recovered state. Throws if {@code nowNs} is negative, or the log ends in a term above
     * {@code currentTerm}.
     *
     * @param rows the rows of the peers, shared with the caller; the core assigns rows to new members
     * @param configurations those of the snapshot and the log; the core updates them from now on
     * @param currentTerm the last persisted term
     * @param votedFor the last persisted vote, or -1
     * @param log the terms of the recovered log
     * @param snapshotIndex the last entry known to be committed, at least that of the newest durable snapshot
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
        founderWait = new FounderWait(log, rows, electorate, election, settings);
        rights = new VotingRights(state, log, rows, electorate, group, founderWait, effects, settings);
        follower = new FollowerReplication(state, log, group, effects);
        commitment = new Commitment(state, log, peers, electorate, effects);
        ownDisk = new OwnDisk(log, peers, electorate, settings.diskStallNs(), settings.electionTimeoutNs(), nowNs);
        leadership =
            new Leadership(state, log, rows, peers, electorate, group, commitment, ownDisk, effects, settings);
        roles =
            new Roles(state, effects, election, rights, group, follower, leadership, promise, settings.preVote());
        readiness = new Readiness(state, election, ownDisk, effects, settings.electionTimeoutNs());
        early = new EarlyPreVote(state, log, rows, electorate, group, election, rights, promise, effects, settings);
        voting = new Voting(state, log, effects, election, rights, roles, promise, early, settings.preVote());
        invariants = new Invariants(state, log, peers);
        administration = new Administration(state, leadership, invariants);
        belonging = new Belonging(state, rows, group, rights, leadership, election);
    }

    // ---- time, disk, clients ---------------------------------------------------------------------------------------

    /**
     * Begins a cycle, before its inputs. Without this call, this server's promise not to vote or campaign during a
     * leader's lease never ends. If the last cycle forced a new term or vote to disk, the election timer is extended to
     * allow for that.
     */
    public void onCycle(long nowNs) {
        promise.onCycle(nowNs);
        election.onCycle(nowNs);
    }

    /** Returns whether this cycle has forced a new term or vote to disk. The next cycle should then follow at once. */
    public boolean hasForced() {
        return election.hasForced();
    }

    /**
     * Ends a cycle. A leader replicates or steps down. Any other server acknowledges entries, and campaigns if it may
     * lead and its election timeout has elapsed. A server that is not {@linkplain Readiness ready} campaigns later. A
     * follower that cannot campaign forgets a silent leader. A leader or candidate that was told of its removal steps
     * down, unless its own log shows that removal as committed. In that case a leader tries to hand over before it
     * steps down.
     */
    public void onTime(long nowNs) {
        begin();
        ownDisk.poll(nowNs);
        readiness.poll(nowNs);
        rights.poll();
        if (group.wasRemoved() && !state.is(Role.FOLLOWER) && (electorate.namesSelf() || !group.isCommitted())) {
            roles.stepDown(nowNs); // a leader that has committed its own removal hands over first
        }
        if (state.is(Role.LEADER) && leadership.checkStepDown(nowNs)) {
            roles.stepDown(nowNs);
        }
        if (state.is(Role.LEADER)) {
            leadership.onTime(nowNs);
        } else {
            if (state.leaderId != RaftState.NOBODY) {
                follower.acknowledge();
            }
            if (mayLead() && election.isDue(nowNs - readiness.handicapNs(nowNs))) {
                roles.campaign(nowNs);
            }
            early.poll(nowNs);
            if (nowNs >= forgetsLeaderNs()) {
                roles.forgetLeader();
            }
        }
        end();
    }

    /**
     * Returns when {@link #onTime} next has work if no input arrives. The time may be past, or {@code Long.MAX_VALUE}.
     */
    public long dueNs(long nowNs) {
        if (state.is(Role.LEADER)) {
            return leadership.dueNs(nowNs);
        }
        return Math.min(Math.min(campaignsNs(nowNs), early.dueNs(nowNs)), forgetsLeaderNs());
    }

    /** Returns when this server will campaign, or {@code Long.MAX_VALUE} if it may not lead. */
    private long campaignsNs(long nowNs) {
        return mayLead() ? Math.max(election.deadlineNs() + readiness.handicapNs(nowNs), promise.endNs())
            : Long.MAX_VALUE;
    }

    /**
     * Returns when a follower that cannot campaign forgets its silent leader; {@code Long.MAX_VALUE} for other servers.
     */
    private long forgetsLeaderNs() {
        return state.is(Role.FOLLOWER) && state.leaderId != RaftState.NOBODY && (!mayLead() || group.awaitsNaming())
            ? election.leaderIsGoneNs() : Long.MAX_VALUE;
    }

    private boolean mayLead() {
        return state.voter && group.mayLead() && !founderWait.holds();
    }

    /**
     * Records that this server's log is persisted up to {@code (index, term)}. A leader may commit as a result. A
     * report of an entry that the log no longer holds is ignored.
     */
    public void onPersisted(long index, long term) {
        begin();
        log.onPersisted(index, term);
        if (state.is(Role.LEADER)) {
            commitment.advanceAsLeader();
        }
        end();
    }

    /**
     * Records whether the log refuses entries until the disk catches up. This applies if entries are acknowledged
     * before they are forced, as with {@code Durability.MEMORY_QUORUM}.
     */
    public void onDiskBehind(boolean behind) {
        ownDisk.fallBehind(behind);
    }

    /** Records whether this server's disk is full. */
    public void onDiskFull(boolean full, long nowNs) {
        ownDisk.fill(full, nowNs);
    }

    /** Returns whether the other voters' disks have room for a majority, so that a full leader hands over. */
    public boolean aMajorityHasRoom() {
        return ownDisk.aMajorityHasRoom();
    }

    /** Records whether the disk of the peer {@code from} is full, as its newest answer says. */
    public void onPeerDiskFull(int from, boolean full) {
        final int row = rows.rowOf(from);
        if (row >= 0) {
            peers.full[row] = full;
        }
    }

    /**
     * Records the applied index of the peer in {@code row}, which is {@link Long#MAX_VALUE} if the peer reports none.
     */
    public void onPeerApplied(int row, long appliedIndex) {
        peers.appliedIndex[row] = appliedIndex;
    }

    /** Returns the applied index that the peer in {@code row} has reported to this leader, or 0 without a report. */
    public long peerAppliedIndex(int row) {
        return peers.appliedIndex[row] == Long.MAX_VALUE ? 0 : peers.appliedIndex[row];
    }

    /** Records whether the peer in {@code row} reports {@link #isReadyToLead}. */
    public void onPeerReady(int row, boolean ready) {
        peers.ready[row] = ready;
    }

    /**
     * Returns whether this server has a priority above 0, a working disk and a state machine that keeps up, and takes
     * offers.
     */
    public boolean isReadyToLead(long nowNs) {
        return group.hasPriority() && readiness.isReady(nowNs) && !stalls().declinesOffers(nowNs);
    }

    /**
     * Records which peers' processes seem to have ended. A follower whose leader is among them asks for pre-votes
     * before its timeout. A driver that has such hints calls this method in every cycle, after the messages.
     *
     * @param peerRows bit {@code i} is the peer in row {@code i} of {@link Rows}; 0 will do while the leader seems up
     * @param clusterId a number that all members share, which decides between equally good candidates
     */
    public void onPeersDown(long peerRows, long clusterId, long nowNs) {
        final boolean isReady = readiness.isReady(nowNs) && !stalls().declinesOffers(nowNs);
        early.onPeersDown(peerRows, clusterId, isReady, nowNs);
    }

    /** Records the measured round-trip time to the peer in {@code row}. A leader's timers allow for it. */
    public void onRoundTrip(int row, long roundTripNs) {
        peers.roundTripNs[row] = roundTripNs;
    }

    /** Records that the log has dropped its entries up to {@code baseIndex}, which must be committed. */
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
     * Assigns the next index of the leader's log to a command. The caller appends the command's bytes there. A leader
     * that is leaving assigns one too, so check {@code takesCommands} first.
     *
     * @return its index, or {@link #NOT_LEADER}
     */
    public long propose() {
        return state.is(Role.LEADER) ? leadership.propose() : NOT_LEADER;
    }

    /** Arranges that the follower {@code server} is told at once when the entry that was proposed last is committed. */
    public void announceCommitTo(int server) {
        final int row = rows.rowOf(server);
        if (row >= 0) {
            peers.awaitCommit(row, log.lastIndex());
        }
    }

    /**
     * Returns whether this server leads and takes commands. A leader refuses them while it is <i>leaving</i>: its own
     * removal is committed, or a leadership transfer drains the log or has sent TimeoutNow. It also refuses them while
     * {@link #statesDiffer}.
     */
    public boolean takesCommands() {
        return state.is(Role.LEADER) && !leadership.isLeaving() && !statesDiffer();
    }

    /** Returns whether the members are known to have different states, so that no answer can be trusted. */
    public boolean statesDiffer() {
        return effects.statesDiffer();
    }

    /**
     * Withholds entries after {@code index} from the followers, except in probes. {@link Long#MAX_VALUE} lifts the
     * limit.
     */
    public void streamUpTo(long index) {
        leadership.streamUpTo(index);
    }

    /** Returns the id of the leader, or of its successor if this leader is leaving; -1 if none would serve. */
    public int leaderHint() {
        if (statesDiffer()) {
            return RaftState.NOBODY;
        }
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
     * Returns the index that a leader must apply before a read: the commit index, and at least the first index of its
     * term. A leader learns how far its predecessors committed only by committing an entry of its own.
     */
    public long readIndex() {
        return leadership.readIndex();
    }

    /** Returns the length of the group's lease by the newest configuration; 0 if leases are off. */
    public long leaseNs() {
        return group.leaseNs();
    }

    /**
     * Returns until when no later term can have a leader, or {@link Long#MIN_VALUE} if this server does not lead or has
     * no lease. A read that was asked before a moment at which the lease is valid is linearizable once
     * {@link #readIndex()} as of that moment is applied.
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
     * Handles a RequestVote RPC, or with {@code preVote} the question whether a vote would be granted (thesis §9.6).
     *
     * @param admitted whether the candidate's configuration lists this server's storage id as a voter's
     * @param handOver whether the leader has asked the candidate to take its place
     */
    public void onRequestVote(int from, long term, long lastLogIndex, long lastLogTerm, boolean preVote,
                              boolean admitted, boolean handOver, long nowNs) {
        begin();
        voting.onRequestVote(from, term, lastLogIndex, lastLogTerm, preVote, admitted, handOver, nowNs);
        election.onCandidate(from, lastLogIndex, lastLogTerm);
        end();
    }

    /**
     * Handles TimeoutNow: a voter campaigns at once if its log ends where the leader's does (thesis §3.10). The call is
     * ignored unless {@code from} is the known leader of the current term.
     */
    public void onTimeoutNow(int from, long term, long lastLogIndex, long lastLogTerm, long nowNs) {
        begin();
        if (term == state.currentTerm && from == state.leaderId && mayLead() && group.isVoter()
            && lastLogIndex == log.lastIndex() // a late call must not override the promises of a later lease
            && log.holds(lastLogIndex, lastLogTerm)) {
            roles.becomeCandidate(true, nowNs);
        }
        end();
    }

    /** Handles an answer to a RequestVote RPC. Answers of non-members are ignored. */
    public void onVote(int from, long term, boolean granted, boolean preVote, long nowNs) {
        begin();
        if (isMember(from)) {
            voting.onVote(from, term, granted, preVote, nowNs);
        }
        end();
    }

    /**
     * Handles an AppendEntries RPC, or a heartbeat. A rejection leaves at once, and a success in {@link #onTime}. A
     * message from another founding of the group gets no answer; see {@code detectAnotherFounding}.
     */
    public void onAppendEntries(int from, long term, long round, long prevLogIndex, long prevLogTerm,
                                long leaderCommit, EntryBatch entries, long nowNs) {
        if (detectAnotherFounding(term)) {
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
     * Returns whether a leader's message must be ignored because it comes from another founding, that is, a separate
     * bootstrap of the group. That is so if this server leads as the sole voter and {@code leadersTerm} is at least its
     * own: within one founding, no leader can succeed a sole voter without its vote. The call may take this server out
     * of the group, as a {@linkplain Group second founding}.
     */
    private boolean detectAnotherFounding(long leadersTerm) {
        final boolean isForeign = state.is(Role.LEADER) && leadersTerm >= state.currentTerm && electorate.others() == 0;
        if (isForeign && !group.mayHaveGrown()) {
            group.onSecondFounding();
        }
        return isForeign || group.isSecondFounding();
    }

    /**
     * Handles a successful answer to AppendEntries; {@link Effects#sendAppendSuccess} explains the indexes. A member's
     * newer term is adopted. Apart from that, only the leader of {@code term} acts on the answer, and may commit as a
     * result. {@code voter} tells whether the sender counts toward majorities.
     */
    public void onAppendSuccess(int from, long term, long round, long matchIndex, long verifiedIndex, boolean voter,
                                long nowNs) {
        begin();
        final int row = rowOfFollower(from, term, nowNs);
        if (row >= 0) {
            leadership.onAppendSuccess(row, round, matchIndex, verifiedIndex, voter, nowNs);
        }
        end();
    }

    /**
     * Handles a rejection of AppendEntries, for a stale term or for a mismatch at {@code prevLogIndex}.
     * {@code lastLogIndex} and {@code runs} describe the sender's log, so that the leader finds where to resume.
     * {@code term} and {@code voter} are treated as in {@code onAppendSuccess}.
     */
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
     * Handles the term and the sender of an InstallSnapshot RPC (Figure 13). The caller stores the bytes. Unless the
     * message is stale or from another founding, this server follows {@code from} and restarts its election timer.
     *
     * @return whether {@code from} leads the current term; otherwise the caller must discard the bytes
     */
    public boolean onInstallSnapshot(int from, long term, long nowNs) {
        if (detectAnotherFounding(term)) {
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

    /** Records an installed snapshot in a group whose members are fixed. */
    public void onSnapshotInstalled(long lastIncludedIndex, long lastIncludedTerm) {
        onSnapshotInstalled(lastIncludedIndex, lastIncludedTerm, 0, founders);
    }

    /**
     * Records that a snapshot is complete and durable here, and commits up to its last entry. If that entry is above
     * the commit index and the log lacks it, the log is discarded and {@code configuration} is adopted. Call this
     * method also for an offered snapshot that this server does not need. The caller decides whether to restore the
     * state machine.
     *
     * @param configuration the snapshot's configuration, from the entry at {@code configurationIndex}
     */
    public void onSnapshotInstalled(long lastIncludedIndex, long lastIncludedTerm, long configurationIndex,
                                    Configuration configuration) {
        begin();
        if (follower.install(lastIncludedIndex, lastIncludedTerm, configurationIndex, configuration)) {
            commitment.advanceToSnapshot(lastIncludedIndex);
        }
        end();
    }

    /**
     * Handles the term of an answer to InstallSnapshot, and notes that {@code from} is alive. The caller tracks the
     * transfer.
     */
    public void onSnapshotResult(int from, long term, long nowNs) {
        begin();
        final int row = rowOfFollower(from, term, nowNs);
        if (row >= 0) {
            leadership.onSnapshotResult(row, nowNs);
        }
        end();
    }

    /**
     * Resets the match index of a peer that has lost acknowledged entries or its vote, and excludes that peer from
     * majorities until {@link Readmission} makes it a voter again. A rejection cannot show the loss, since it may be a
     * late one from the incarnation that acknowledged. Only a leader acts on the call.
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
     * Checks the term of an answer, and adopts a newer term from a member. A non-member's term is ignored, since that
     * server may not know of its removal.
     *
     * @return the row of {@code from} if it has one and this server still leads {@code term}; otherwise -1
     */
    private int rowOfFollower(int from, long term, long nowNs) {
        final int row = rows.rowOf(from);
        if (term > state.currentTerm && row >= 0 && group.isMember(row)) {
            roles.adoptTermIfNewer(term, nowNs);
        }
        return state.is(Role.LEADER) && term == state.currentTerm ? row : -1;
    }

    /** Returns whether {@code server} is a peer that the newest configuration lists; false for this server's own id. */
    private boolean isMember(int server) {
        final int row = rows.rowOf(server);
        return row >= 0 && group.isMember(row);
    }

    /** Records, for {@link Readmission}, the term of a member that knows this server's present incarnation. */
    public void onTermOf(int from, long term) {
        rights.onTermOf(from, term);
    }

    /**
     * Records a member's last entry, whether it votes, and whether it waits for {@link UnsafeRecovery}. The last
     * missing report may begin that recovery.
     */
    public void onMember(int from, long lastLogIndex, long lastLogTerm, boolean votes, boolean recovers) {
        begin();
        rights.onMember(from, lastLogIndex, lastLogTerm, votes, recovers);
        end();
    }

    /**
     * Returns whether this server, which has lost data, still needs a handshake of the peer with the id {@code member}
     * before it votes again. {@link Readmission} needs each voter's term if this server has lost its vote, and
     * {@link UnsafeRecovery} needs each voter's last entry.
     */
    public boolean awaitsWordOf(int member) {
        return rights.awaitsWordOf(member);
    }

    /**
     * Handles the leader's notice that this rebuilt server must hold the log up to {@code confirmedIndex} to vote
     * again. The notice counts only if {@code from} is the known leader of the current term. A newer term is adopted,
     * and its notice is dropped.
     */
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

    /** Returns the part that finds out whether this server's disk or state machine holds callers up. */
    public Stalls stalls() {
        return leadership.stalls();
    }

    /** Returns the part that tells whether this server belongs to the group, and takes the peers' handshakes. */
    public Belonging belonging() {
        return belonging;
    }

    /** Returns the part that keeps a founder with an empty log out of elections. */
    public FounderWait founderWait() {
        return founderWait;
    }

    // ---- what can be seen from outside -----------------------------------------------------------------------------

    public Role role() {
        return state.role;
    }

    public long currentTerm() {
        return state.currentTerm;
    }

    /**
     * Returns whether this server has the right to vote, which a newcomer or a server that lost data has yet to get.
     * {@link #isNamedVoter} tells what the configuration says.
     */
    public boolean isVoter() {
        return state.voter;
    }

    /** Returns the id of the server that has this server's vote in the current term, or -1. */
    public int votedFor() {
        return state.votedFor;
    }

    /** Returns the leader of the current term as far as known, or -1. */
    public int leaderId() {
        return state.leaderId;
    }

    public long commitIndex() {
        return state.commitIndex;
    }

    public long lastIndex() {
        return log.lastIndex();
    }

    /** Returns the term of the last entry, or of the one that a snapshot stands for; 0 when there never was one. */
    public long lastTerm() {
        return log.lastTerm();
    }

    /** Returns the last index that this server may acknowledge; see {@link #onPersisted}. */
    public long persistedIndex() {
        return log.persistedIndex();
    }

    /** Returns the term at {@code index}, which must be in the log or directly before its first entry. */
    public long termAt(long index) {
        return log.termAt(index);
    }

    /** Returns the mask of the rows of all other voters, including the old voters of a joint phase. */
    public long voterRows() {
        return electorate.others();
    }

    /**
     * Returns whether the newest configuration lists this server as a voter, old or new, and no removal was reported.
     */
    public boolean isNamedVoter() {
        return group.isVoter();
    }

    /**
     * Returns whether the servers in {@code rows} form a majority; in a joint phase, of both sets of voters.
     *
     * @param rows bit {@code i} is the peer in row {@code i} of {@link Rows}, bit 63 this server
     */
    public boolean isMajority(long rows) {
        return electorate.isMajority(rows);
    }

    /**
     * Returns the greatest value that a majority has reached, or {@code Long.MIN_VALUE} if too few servers count.
     *
     * @param values each peer's value, by row of {@link Rows}
     * @param counts whether each peer counts toward a majority, by row
     * @param own this server's value
     */
    public long reached(long[] values, boolean[] counts, long own) {
        return electorate.reached(values, counts, own);
    }

    /** Returns the last index that this leader knows the peer in {@code row} to have persisted. */
    public long matchIndex(int row) {
        return peers.matchIndex[row];
    }

    public long nextIndex(int row) {
        return peers.nextIndex[row];
    }

    /** Returns whether this leader pipelines entries to the peer in {@code row}; otherwise it probes. */
    public boolean isStreaming(int row) {
        return peers.streaming[row];
    }
}
