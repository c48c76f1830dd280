package io.balsa.raft.core;

/**
 * Whether this server has a vote, and how it comes by it. It has none after it lost what it promised, until
 * {@link Readmission} or {@link UnsafeRecovery} lets it. A newcomer has none before the group names its directory as
 * that of a voter: it has promised nothing then. It learns so from its own log, or from a candidate that asks for its
 * vote and may need it, to commit the very entry that says so.
 */
final class VotingRights {
    private final RaftState state;
    private final LogTerms log;
    private final Rows rows;
    private final Effects effects;
    private final Readmission readmission;
    private final UnsafeRecovery unsafeRecovery;
    private final Group group;
    private final long storeId;
    private final boolean recovers;
    private boolean joining;
    private boolean asksToBeNamed;

    VotingRights(RaftState state, LogTerms log, Rows rows, Electorate electorate, Group group, Effects effects,
                 Settings settings) {
        this.state = state;
        this.group = group;
        storeId = settings.storeId();
        joining = settings.joining();
        this.log = log;
        this.rows = rows;
        this.effects = effects;
        readmission = new Readmission(state, rows, electorate, settings.rebuilt(), settings.forgotVotes());
        recovers = settings.unsafeRecovery() && settings.rebuilt();
        unsafeRecovery = new UnsafeRecovery(rows, electorate, recovers);
        voteUnsafelyIfDue(); // where there is nobody else to hear
    }

    /**
     * Whether this server may vote for a candidate whose log ends so.
     *
     * @param admitted whether the candidate's configuration names this very directory as that of a voter
     */
    boolean mayVoteFor(long lastLogIndex, long lastLogTerm, boolean admitted) {
        return (state.voter || joining && admitted) && unsafeRecovery.admits(lastLogIndex, lastLogTerm);
    }

    /** This newcomer votes from here on. */
    void join() {
        joining = false;
        state.voter = true;
        effects.promote(state.currentTerm, state.votedFor);
    }

    /** Lets a newcomer vote that its own log names: in this term another one may have let it already. */
    private void joinIfNamed() {
        if (group.isVoter() && group.knowsOwnStore() && group.isOwnStore(storeId)) {
            if (state.votedFor == RaftState.NOBODY) {
                state.voteFor(state.selfId);
            }
            join();
        }
    }

    /** Whether it waits to be named for the first time. */
    boolean asksToJoin() {
        return joining;
    }

    /** Whether it has all that a voter needs, but from another directory than the one that the group knows. */
    boolean asksToBeNamed() {
        return asksToBeNamed;
    }

    /**
     * Whether this server, if it has a vote, may campaign with its log. Its own vote counts as any other: only from the
     * directory that the configuration names.
     */
    boolean mayCampaign() {
        if (!recovers && !group.isOwnStore(storeId)) {
            return false;
        }
        return unsafeRecovery.admits(log.lastIndex(), log.lastTerm());
    }

    /** A member that has heard of this very run of this server says which term it is in. */
    void onTermOf(int from, long term) {
        final int row = rows.rowOf(from);
        if (row >= 0) {
            readmission.onTerm(row, term);
        }
    }

    /** The same member says where its log ends, whether it votes, and whether it waits for {@link UnsafeRecovery}. */
    void onMember(int from, long lastLogIndex, long lastLogTerm, boolean votes, boolean recovers) {
        final int row = rows.rowOf(from);
        if (row >= 0) {
            unsafeRecovery.onMember(row, lastLogIndex, lastLogTerm, votes, recovers);
            voteUnsafelyIfDue();
        }
    }

    /** The same member's configuration has these for voters, and maybe others that have no rows here. */
    void onVoters(int from, long voterRows, boolean andStrangers) {
        final int row = rows.rowOf(from);
        if (row >= 0) {
            unsafeRecovery.onVoters(row, voterRows, andStrangers);
        }
    }

    /** Whether this member must still say something of that, for this server to be a voter again. */
    boolean awaitsWordOf(int member) {
        if (!readmission.isPending()) {
            return false;
        }
        final int row = rows.rowOf(member);
        return readmission.awaitsTermOf(row) || (!state.voter && unsafeRecovery.awaits(row));
    }

    private void voteUnsafelyIfDue() {
        if (!state.voter && unsafeRecovery.isDue()) {
            unsafeRecovery.begin(log.lastIndex(), log.lastTerm());
            if (readmission.voteUnsafely()) {
                effects.persistVote(state.currentTerm, state.votedFor);
            }
        }
    }

    /** Called in every cycle: looks whether this server may have become a voter. */
    void poll() {
        if (joining) {
            joinIfNamed();
        }
        if (asksToBeNamed && state.voter && group.isOwnStore(storeId)) {
            asksToBeNamed = false;
        }
        recoverUnsafely();
    }

    /** Ends an unsafe recovery once a leader is there, whose log covers the best one, and this log does as well. */
    private void recoverUnsafely() {
        if (unsafeRecovery.isOpen() && state.leaderId != RaftState.NOBODY && mayCampaign()) {
            unsafeRecovery.close();
            asksToBeNamed = !group.isOwnStore(storeId);
            complete();
        }
    }

    /**
     * The leader of the current term says how far this server must have come to be a voter again.
     *
     * @param heldIndex up to where it durably holds the leader's log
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
     * Asks that this directory count in place of the one that the group knows. The entry that named it was truncated,
     * or it was made empty as a voter's; the other one may have voted in this term. A replaced directory never asks.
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
