package io.balsa.raft.core;

/**
 * Changes this server's term and role (Figure 4 of the Raft paper). The <em>vote promise</em> keeps this server from
 * voting and campaigning while a leader's lease may rely on its answer. A newcomer, or a server that lost its stored
 * state, lacks <em>voting rights</em> until it is admitted as a voter.
 */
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
     * servers). Returns whether it did. The election timer restarts only if this server was the leader.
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
     * Follows {@code leaderId}, restarts the election timer and renews the vote promise. Each AppendEntries and
     * InstallSnapshot of the leader leads here. Throws {@code SafetyViolation} if this server leads the same term. If
     * it did not follow that leader already, it also forgets how far its log was verified, and withdraws a notice of
     * its removal through {@code Group.onCalled}. Every call is reported to {@code Priorities}.
     */
    void becomeFollowerOf(int leaderId, long nowNs) {
        if (state.is(Role.LEADER)) {
            throw new SafetyViolation("server " + leaderId + " leads our own term " + state.currentTerm + " (§5.2)");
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

    /** Forgets a silent leader and reports that by {@code Effects.roleChanged}, on a follower that cannot campaign. */
    void forgetLeader() {
        state.leaderId = RaftState.NOBODY;
        become(Role.FOLLOWER);
    }

    /**
     * Starts a pre-vote, or an election if pre-votes are off, provided that the vote promise and the voting rights
     * allow it. The caller checks that the election timeout has passed. Hearing a leader ends a campaign, so the
     * promise is checked only here. A refusal by the voting rights restarts the election timer. A pre-vote forgets the
     * leader; a sole voter wins it and the election within this call.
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

    /** Ends the election, reports the new role, and runs {@code Leadership.begin}, which contacts the followers. */
    void becomeLeader(long nowNs) {
        state.follow(state.selfId);
        election.end();
        become(Role.LEADER);
        leadership.begin(nowNs);
    }

    /** Sets the role and calls {@code Effects.roleChanged}, even if the role is the same as before. */
    private void become(Role role) {
        state.role = role;
        effects.roleChanged(role, state.currentTerm, state.leaderId);
    }
}
