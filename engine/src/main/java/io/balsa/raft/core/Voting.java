package io.balsa.raft.core;

/** RequestVote RPC (Figure 2), both sides, and the question of thesis §9.6 whether a vote would be granted. */
final class Voting {
    private final RaftState state;
    private final LogTerms log;
    private final Effects effects;
    private final Election election;
    private final VotingRights rights;
    private final Roles roles;
    private final VotePromise promise;
    private final boolean preVoteIsOn;

    Voting(RaftState state, LogTerms log, Effects effects, Election election, VotingRights rights, Roles roles,
           VotePromise promise, boolean preVoteIsOn) {
        this.promise = promise;
        this.state = state;
        this.log = log;
        this.effects = effects;
        this.election = election;
        this.rights = rights;
        this.roles = roles;
        this.preVoteIsOn = preVoteIsOn;
    }

    void onRequestVote(int from, long term, long lastLogIndex, long lastLogTerm, boolean preVote, boolean admitted,
                       boolean handOver, long nowNs) {
        if (preVote) {
            final boolean granted = rights.mayVoteFor(lastLogIndex, lastLogTerm, admitted)
                && !promise.holds()
                && wouldVote(term, lastLogIndex, lastLogTerm, nowNs);
            effects.sendVote(from, granted ? term : state.currentTerm, granted, true);
        } else if (!preVoteIsOn || term <= state.currentTerm || handOver || !election.leaderIsAlive(nowNs)) {
            final boolean newer = roles.enterTermIfNewer(term, nowNs);
            final int votedBefore = state.votedFor;
            final boolean granted = rights.mayVoteFor(lastLogIndex, lastLogTerm, admitted)
                && (handOver || !promise.holds())
                && grantVote(from, term, lastLogIndex, lastLogTerm, nowNs);
            if (granted && !state.voter) {
                rights.join();
            } else if (newer || state.votedFor != votedBefore) {
                effects.persistVote(state.currentTerm, state.votedFor);
            }
            effects.sendVote(from, state.currentTerm, granted, false);
        }
    }

    /** Pre-Vote asks "would you?", so it changes nothing here, promises nothing, and resets no timer. */
    private boolean wouldVote(long term, long lastLogIndex, long lastLogTerm, long nowNs) {
        return term > state.currentTerm && !election.leaderIsAlive(nowNs) && log.isCoveredBy(lastLogIndex, lastLogTerm);
    }

    /** Receiver steps 1 and 2. The caller makes a granted vote durable before it answers. */
    private boolean grantVote(int candidateId, long term, long lastLogIndex, long lastLogTerm, long nowNs) {
        if (term < state.currentTerm) {
            return false;
        }
        final boolean free = state.votedFor == RaftState.NOBODY || state.votedFor == candidateId;
        if (!free || !log.isCoveredBy(lastLogIndex, lastLogTerm)) {
            return false;
        }
        state.voteFor(candidateId);
        election.restartTimer(nowNs);
        return true;
    }

    void onVote(int from, long term, boolean granted, boolean preVote, long nowNs) {
        if (preVote && granted) {
            // A granted pre-vote names the term asked about, which nobody is in yet.
            if (state.is(Role.PRE_CANDIDATE) && term == state.currentTerm + 1 && election.isPreWonWith(from)) {
                roles.becomeCandidate(false, nowNs);
            }
        } else if (!roles.adoptTermIfNewer(term, nowNs) && (state.is(Role.CANDIDATE) || state.is(Role.PRE_CANDIDATE))
            && term == state.currentTerm && granted && election.isWonWith(from, term)) {
            roles.becomeLeader(nowNs);
        }
    }
}
