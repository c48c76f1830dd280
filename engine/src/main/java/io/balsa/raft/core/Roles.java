package io.balsa.raft.core;

/** Changes this server's term and role (Figure 4 of the Raft paper). */
final class Roles {
    private final RaftState state;
    private final Effects effects;
    private final Election election;
    private final VotingRights rights;
    private final Group group;
    private final FollowerReplication follower;
    private final Leadership leadership;
    private final VotePromise promise;
    private final boolean preVoteIsOn;

    Roles(RaftState state, Effects effects, Election election, VotingRights rights, Group group,
          FollowerReplication follower, Leadership leadership, VotePromise promise, boolean preVoteIsOn) {
        this.promise = promise;
        this.group = group;
        this.state = state;
        this.effects = effects;
        this.election = election;
        this.rights = rights;
        this.follower = follower;
        this.leadership = leadership;
        this.preVoteIsOn = preVoteIsOn;
    }

    /**
     * Becomes a follower in {@code term} and persists it, if it exceeds {@code currentTerm} (Figure 2, rules for all
     * servers). Returns whether it did.
     */
    boolean adoptTermIfNewer(long term, long nowNs) {
        final boolean newer = enterTermIfNewer(term, nowNs);
        if (newer) {
            effects.persistVote(state.currentTerm, state.votedFor);
        }
        return newer;
    }

    /**
     * Acts as {@link #adoptTermIfNewer}, but leaves persisting to the caller, so that a term and a vote share one
     * force.
     */
    boolean enterTermIfNewer(long term, long nowNs) {
        if (term <= state.currentTerm) {
            return false;
        }
        final boolean wasLeader = state.is(Role.LEADER);
        state.enterTerm(term);
        become(Role.FOLLOWER);
        if (wasLeader) {
            election.restartTimer(nowNs); // it had none running; a follower's goes on as it is
        }
        return true;
    }

    /**
     * Follows {@code leaderId}, restarts the election timer and renews the {@linkplain VotePromise vote promise}. Each
     * AppendEntries and InstallSnapshot of the leader leads here.
     */
    void becomeFollowerOf(int leaderId, long nowNs) {
        if (state.is(Role.LEADER)) {
            throw SafetyViolation.ofPeer("server " + leaderId + " leads our own term " + state.currentTerm
                + " (§5.2)");
        }
        election.heardFromLeader(nowNs);
        promise.make(group.leaseNs());
        if (state.leaderId != leaderId) { // only a follower has this one already
            group.onCalled();
            state.follow(leaderId);
            follower.resetForNewLeader();
            become(Role.FOLLOWER);
        }
        leadership.onLeaderHeard(nowNs);
    }

    /**
     * Becomes a follower without a leader, in the same term, and restarts the election timer. The missing heartbeats
     * cause the next election.
     */
    void stepDown(long nowNs) {
        state.leaderId = RaftState.NOBODY;
        election.restartTimer(nowNs);
        become(Role.FOLLOWER);
    }

    /** Forgets a silent leader, on a follower that cannot campaign. */
    void forgetLeader() {
        state.leaderId = RaftState.NOBODY;
        become(Role.FOLLOWER);
    }

    /**
     * Starts a pre-vote, or an election if pre-votes are off, provided that the vote promise and the
     * {@linkplain VotingRights voting rights} allow it. The caller checks that the election timeout has passed. Hearing
     * a leader ends a campaign, so the promise is checked only here. A sole voter becomes leader within this call.
     */
    void campaign(long nowNs) {
        if (promise.holds()) {
            return;
        }
        if (!rights.mayCampaign()) {
            election.restartTimer(nowNs);
        } else if (preVoteIsOn) {
            state.leaderId = RaftState.NOBODY;
            become(Role.PRE_CANDIDATE);
            election.requestPreVotes(state.currentTerm + 1, nowNs);
            if (election.isPreWon()) {
                becomeCandidate(false, nowNs);
            }
        } else {
            becomeCandidate(false, nowNs);
        }
    }

    /**
     * Enters the next term, persists this server's vote for itself, and requests the other votes. A sole voter becomes
     * leader at once.
     *
     * @param handOver whether the leader has asked for this election
     */
    void becomeCandidate(boolean handOver, long nowNs) {
        state.enterTerm(state.currentTerm + 1);
        state.voteFor(state.selfId);
        effects.persistVote(state.currentTerm, state.selfId);
        become(Role.CANDIDATE);
        election.requestVotes(state.currentTerm, handOver, nowNs);
        if (election.isWon()) {
            becomeLeader(nowNs);
        }
    }

    void becomeLeader(long nowNs) {
        state.follow(state.selfId);
        election.end();
        become(Role.LEADER);
        leadership.begin(nowNs);
    }

    private void become(Role role) {
        state.role = role;
        effects.roleChanged(role, state.currentTerm, state.leaderId);
    }
}
