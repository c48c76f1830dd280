package io.balsa.raft.core;

/** Handles RequestVote RPCs and their answers (Figure 2), including pre-votes (thesis §9.6). */
final class Voting {
    private final RaftState state;
    private final LogTerms log;
    private final Effects effects;
    private final Election election;
    private final VotingRights rights;
    private final Roles roles;
    private final VotePromise promise;
    private final EarlyPreVote early;
    private final boolean preVoteIsOn;

    Voting(RaftState state, LogTerms log, Effects effects, Election election, VotingRights rights, Roles roles,
           VotePromise promise, EarlyPreVote early, boolean preVoteIsOn) {
        this.early = early;
        this.promise = promise;
        this.state = state;
        this.log = log;
        this.effects = effects;
        this.election = election;
        this.rights = rights;
        this.roles = roles;
        this.preVoteIsOn = preVoteIsOn;
    }

    /**
     * Answers a request for a vote or a pre-vote. With Pre-Vote on, a server whose leader is alive ignores a request
     * for a real vote in a newer term, except in a leadership transfer. Any other request for a real vote makes it
     * adopt a newer term, even if it refuses. A new term or vote is durable before the answer leaves. A newcomer may
     * vote if {@code admitted} is set, which means that the candidate lists its storage id as a voter's, and becomes a
     * voter by a real vote. {@code handOver} marks a transfer, in which a real vote also overrides the
     * {@code VotePromise}. A leader that this server {@linkplain EarlyPreVote doubts} does not count as alive.
     */
    void onRequestVote(int from, long term, long lastLogIndex, long lastLogTerm, boolean preVote, boolean admitted,
                       boolean handOver, long nowNs) {
        if (preVote) {
            final boolean granted = rights.mayVoteFor(from, lastLogIndex, lastLogTerm, admitted)
                && !promise.holds()
                && (wouldVote(term, lastLogIndex, lastLogTerm, nowNs)
                    || early.wouldVote(from, term, lastLogIndex, lastLogTerm, nowNs));
            effects.sendVote(from, granted ? term : state.currentTerm, granted, true);
            early.onRival(from, lastLogIndex, lastLogTerm, nowNs);
        } else if (!preVoteIsOn || term <= state.currentTerm || handOver || !election.leaderIsAlive(nowNs)
            || early.doubts(nowNs)) {
            final boolean newer = roles.enterTermIfNewer(term, nowNs);
            final int votedBefore = state.votedFor;
            final boolean granted = rights.mayVoteFor(from, lastLogIndex, lastLogTerm, admitted)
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

    /** Returns whether a pre-vote may be granted. It must change no state and no timer. */
    private boolean wouldVote(long term, long lastLogIndex, long lastLogTerm, long nowNs) {
        return term > state.currentTerm && !election.leaderIsAlive(nowNs) && log.isCoveredBy(lastLogIndex, lastLogTerm);
    }

    /**
     * Votes for {@code candidateId} if receiver steps 1 and 2 allow it, and returns whether it did. The caller makes
     * the vote durable before it answers.
     */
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

    /**
     * Counts a granted vote or pre-vote, and becomes leader or candidate once a majority has granted. A pre-candidate
     * may still win by late votes of its current term.
     */
    void onVote(int from, long term, boolean granted, boolean preVote, long nowNs) {
        if (preVote && granted) {
            // A granted pre-vote names the term asked about, which nobody is in yet.
            if (state.is(Role.PRE_CANDIDATE) && term == state.currentTerm + 1 && election.countPreVote(from)) {
                roles.becomeCandidate(false, nowNs);
            } else if (early.countPreVote(from, term, nowNs)) {
                effects.campaignsEarly(state.leaderId, term);
                roles.becomeCandidate(false, nowNs);
            }
        } else if (!roles.adoptTermIfNewer(term, nowNs) && (state.is(Role.CANDIDATE) || state.is(Role.PRE_CANDIDATE))
            && term == state.currentTerm && granted && election.countVote(from, term)) {
            roles.becomeLeader(nowNs);
        }
    }
}
