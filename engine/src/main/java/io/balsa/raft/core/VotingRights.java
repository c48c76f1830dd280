package io.balsa.raft.core;

/**
 * Decides whether this server may vote.
 *
 * <p>A server that lost its vote or acknowledged entries votes again after {@link Readmission} or
 * {@link UnsafeRecovery}. A newcomer votes once a configuration lists its storage id as a voter's. It learns that from
 * its own log, or from a candidate that may need its vote to commit that very entry. A server <em>asks to be named</em>
 * when it wants its storage id listed in place of another. A founder first {@linkplain FounderWait hears the others}.
 */
final class VotingRights {
    private final RaftState state;
    private final LogTerms log;
    private final Rows rows;
    private final Effects effects;
    private final Readmission readmission;
    private final UnsafeRecovery unsafeRecovery;
    private final Group group;
    private final FounderWait founderWait;
    private final long storeId;
    /** Whether this server was rebuilt and started for an unsafe recovery. It stays true after that recovery. */
    private final boolean recovers;
    private boolean joining;
    private boolean asksToBeNamed;

    VotingRights(RaftState state, LogTerms log, Rows rows, Electorate electorate, Group group, FounderWait founderWait,
                 Effects effects, Settings settings) {
        this.state = state;
        this.group = group;
        this.founderWait = founderWait;
        storeId = settings.storeId();
        joining = settings.joining();
        this.log = log;
        this.rows = rows;
        this.effects = effects;
        readmission = new Readmission(state, rows, electorate, settings.rebuilt(), settings.forgotVotes());
        recovers = settings.unsafeRecovery() && settings.rebuilt();
        unsafeRecovery = new UnsafeRecovery(rows, electorate, recovers);
        beginUnsafeRecoveryIfDue(); // where there is nobody else to hear
    }

    /**
     * Returns whether this server may vote for {@code candidate}, which has this last entry. Raft's usual comparison
     * with this server's own log is left to the caller.
     *
     * @param admitted whether the candidate's configuration lists this storage id as a voter's
     */
    boolean mayVoteFor(int candidate, long lastLogIndex, long lastLogTerm, boolean admitted) {
        if (!founderWait.admits(candidate, lastLogIndex)) {
            return false;
        }
        return (state.voter || joining && admitted) && unsafeRecovery.admits(lastLogIndex, lastLogTerm);
    }

    /** Lets a server that has never voted wait for {@link Readmission}, as one that has lost its vote. */
    void onVoteLost() {
        if (state.voter) {
            throw new SafetyViolation("a running voter cannot be rebuilt");
        }
        joining = false;
        readmission.beginWithoutVotes();
    }

    /** Makes this newcomer a voter, and stores that durably with its term and vote. */
    void join() {
        joining = false;
        state.voter = true;
        effects.promote(state.currentTerm, state.votedFor);
    }

    private void joinIfNamed() {
        if (group.isVoter() && group.knowsOwnStore() && group.isOwnStore(storeId)) {
            if (state.votedFor == RaftState.NOBODY) {
                state.voteFor(state.selfId);
            }
            join();
        }
    }

    boolean asksToJoin() {
        return joining;
    }

    /** Returns whether this server could vote, except that the configuration lists another storage id for it. */
    boolean asksToBeNamed() {
        return asksToBeNamed;
    }

    /**
     * Returns whether this server's storage id and log allow a campaign; the caller checks that it is a voter. The
     * configuration must accept the storage id, or its own vote would not count. A server that was started for an
     * unsafe recovery is exempt from that, but during the recovery its log must cover the best reported one.
     */
    boolean mayCampaign() {
        if (founderWait.holds()) {
            return false;
        }
        if (!recovers && !group.isOwnStore(storeId)) {
            return false;
        }
        return unsafeRecovery.admits(log.lastIndex(), log.lastTerm());
    }

    /** Records the term of a member that knows this server's present incarnation. */
    void onTermOf(int from, long term) {
        final int row = rows.rowOf(from);
        if (row >= 0) {
            readmission.onTerm(row, term);
        }
    }

    void onMember(int from, long lastLogIndex, long lastLogTerm, boolean votes, boolean recovers) {
        final int row = rows.rowOf(from);
        if (row >= 0) {
            unsafeRecovery.onMember(row, lastLogIndex, lastLogTerm, votes, recovers);
            beginUnsafeRecoveryIfDue();
        }
    }

    void onVoters(int from, long voterRows, boolean andStrangers) {
        final int row = rows.rowOf(from);
        if (row >= 0) {
            unsafeRecovery.onVoters(row, voterRows, andStrangers);
        }
    }

    boolean awaitsWordOf(int member) {
        if (!readmission.isPending()) {
            return false;
        }
        final int row = rows.rowOf(member);
        return readmission.awaitsTermOf(row) || (!state.voter && unsafeRecovery.awaits(row));
    }

    private void beginUnsafeRecoveryIfDue() {
        if (!state.voter && unsafeRecovery.isDue()) {
            unsafeRecovery.begin(log.lastIndex(), log.lastTerm());
            if (readmission.voteUnsafely()) {
                effects.persistVote(state.currentTerm, state.votedFor);
            }
        }
    }

    /**
     * Makes this server a voter if its joining or its unsafe recovery is complete. The core calls it in every cycle.
     */
    void poll() {
        if (joining) {
            joinIfNamed();
        }
        if (asksToBeNamed && state.voter && group.isOwnStore(storeId)) {
            asksToBeNamed = false;
        }
        endUnsafeRecoveryIfDue();
    }

    private void endUnsafeRecoveryIfDue() {
        if (unsafeRecovery.isOpen() && state.leaderId != RaftState.NOBODY && mayCampaign()) {
            unsafeRecovery.close();
            asksToBeNamed = !group.isOwnStore(storeId);
            complete();
        }
    }

    /**
     * Handles the leader's readmission. Once {@link Readmission} allows it, this server becomes a voter, or first asks
     * to have its storage id listed. A server that votes already, but whose storage id was never listed, may ask too;
     * see {@code askToBeNamed}.
     *
     * @param confirmedIndex the index that this server must hold to vote again
     * @param heldIndex the index up to which this server durably holds the leader's log
     */
    void onReadmission(long confirmedIndex, long heldIndex) {
        if (confirmedIndex < group.newestIndex()) {
            return; // a majority without this server must hold the entry that names its directory
        }
        if (readmission.isDue(confirmedIndex, heldIndex)) {
            asksToBeNamed = !group.isOwnStore(storeId);
            if (!asksToBeNamed) {
                complete();
            }
        } else if (state.voter && group.awaitsNaming() && readmission.isDueToReplace(confirmedIndex, heldIndex)) {
            askToBeNamed();
        }
    }

    /**
     * Sets {@code asksToBeNamed}, the request to list this voter's storage id in place of another. The listed storage
     * may have voted in this term. So if this server has not, it votes for itself and persists that vote.
     *
     * <p>The caller checks that the log has never listed this id, which rules out storage that was replaced. A voter's
     * id can be missing because its entry was truncated, or because its storage was formatted as a voter's.
     */
    private void askToBeNamed() {
        if (state.votedFor == RaftState.NOBODY) {
            state.voteFor(state.selfId);
            effects.persistVote(state.currentTerm, state.votedFor);
        }
        asksToBeNamed = true;
    }

    private void complete() {
        readmission.complete();
        effects.promote(state.currentTerm, state.votedFor);
    }
}
