package io.balsa.raft.core;

/**
 * Handles an operator's requests to a leader: membership changes (thesis §4) and leadership transfers (§3.10). It also
 * lets the leader's host hasten heartbeats, report late ones, and ask whether a majority has answered.
 */
public final class Administration {
    /**
     * {@link #change} returns this if the caller should retry in the next cycle. The newest configuration is
     * uncommitted or joint, this leader has not committed an entry of its term, the log lacks room, the voters have
     * yet to answer, or a successor campaigns.
     */
    public static final long NOT_NOW = -2;
    /** {@link #change} returns this if a majority of the present voters or of the future voters is unavailable. */
    public static final long AT_RISK = -3;

    private final RaftState state;
    private final Leadership leadership;
    private final Invariants invariants;

    Administration(RaftState state, Leadership leadership, Invariants invariants) {
        this.state = state;
        this.leadership = leadership;
        this.invariants = invariants;
    }

    /**
     * Starts a membership change by appending a configuration. This leader, or a later one, appends the remaining steps
     * by itself, and {@link Effects#configured} reports each of them. Throws {@code SafetyViolation} if {@code wanted}
     * is joint, or alters the present voters directly.
     *
     * @param wanted must have the voters of the newest configuration; {@link Configuration#next} lists the future
     *     voters
     * @return the index of the new entry, or {@link RaftCore#NOT_LEADER}, {@link #NOT_NOW} or {@link #AT_RISK}
     */
    public long change(Configuration wanted, long nowNs) {
        invariants.beginInput();
        final long index = state.is(Role.LEADER) ? leadership.change(wanted, nowNs) : RaftCore.NOT_LEADER;
        invariants.endInput();
        return index;
    }

    /**
     * Returns whether this server leads, has committed an entry of its term and the newest configuration, is
     * outside a joint phase, and waits for no successor's campaign.
     */
    public boolean mayChange() {
        return state.is(Role.LEADER) && leadership.mayChange();
    }

    /**
     * Starts a leadership transfer to {@code server}.
     *
     * @param server the id of a voter, or -1 to let the leader choose
     * @return whether the transfer is under way; false if this server does not lead, finds no such voter, or is already
     *     handing over to another
     */
    public boolean handOver(int server, long nowNs) {
        return state.is(Role.LEADER) && leadership.handOver(server, nowNs);
    }

    /** Works as {@link #handOver}, but {@code server} may {@linkplain Stalls#declinesOffers decline}. */
    public boolean offerLeadership(int server, long nowNs) {
        return state.is(Role.LEADER) && leadership.offer(server, nowNs);
    }

    /** Has a leader send its heartbeats in the next cycle, though they are not due yet. */
    public void hastenHeartbeats() {
        if (state.is(Role.LEADER)) {
            leadership.hastenHeartbeats();
        }
    }

    /**
     * Keeps CheckQuorum from counting {@code lateNs}, by which the host has delayed this leader's heartbeat, as silence
     * of the followers. It does nothing in other roles.
     */
    public void onLateHeartbeat(long lateNs) {
        if (state.is(Role.LEADER)) {
            leadership.onLateHeartbeat(lateNs);
        }
    }

    /**
     * Returns whether this server leads, and a majority has answered a message that was sent no earlier than
     * {@code sinceNs} minus the followers' longest round trip.
     */
    public boolean isHeardSince(long sinceNs) {
        return state.is(Role.LEADER) && leadership.isHeardSince(sinceNs);
    }

    /**
     * Returns whether this server has told a successor to campaign at or after {@code sinceNs}. That successor may do
     * so even after the transfer was given up.
     */
    public boolean hasCalledSuccessorSince(long sinceNs) {
        return leadership.hasCalledSuccessorSince(sinceNs);
    }

    /** Returns the id of the target of the leadership transfer under way, or -1 if there is none. */
    public int successor() {
        return state.is(Role.LEADER) ? leadership.successor() : RaftState.NOBODY;
    }
}
