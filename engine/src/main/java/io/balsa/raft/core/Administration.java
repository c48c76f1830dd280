package io.balsa.raft.core;

/** Takes from an operator what only a leader does: another configuration (thesis §4), another leader (§3.10). */
public final class Administration {
    /**
     * {@link #change}: ask again in the next cycle. The change before this one is not complete, this leader has not
     * committed anything yet, or it waits for the voters to answer.
     */
    public static final long NOT_NOW = -2;
    /** {@link #change}: no majority of those that would decide then is there. */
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
     * Asks for another configuration. The core goes on with it step by step, here and wherever the next leader is;
     * {@link Effects#configured} tells each.
     *
     * @param wanted as the newest one, but for {@link Configuration#next}, learners, and what the core does not know
     * @return the index of its entry; {@link RaftCore#NOT_LEADER}, {@link #NOT_NOW} or {@link #AT_RISK}
     */
    public long change(Configuration wanted, long nowNs) {
        invariants.beginInput();
        final long index = state.is(Role.LEADER) ? leadership.change(wanted, nowNs) : RaftCore.NOT_LEADER;
        invariants.endInput();
        return index;
    }

    /** Whether this server leads and {@link #change} would not answer {@link #NOT_NOW}. */
    public boolean mayChange() {
        return state.is(Role.LEADER) && leadership.mayChange();
    }

    /**
     * Asks another server to lead in this one's place, without a pause for anybody.
     *
     * @param server -1 for the best there is
     * @return whether it is under way: this server leads, there is such a voter, and no other was asked just now
     */
    public boolean handOver(int server, long nowNs) {
        return state.is(Role.LEADER) && leadership.handOver(server, nowNs);
    }

    /** Has a leader send its heartbeats in the next cycle, though they are not due yet. */
    public void hastenHeartbeats() {
        if (state.is(Role.LEADER)) {
            leadership.hastenHeartbeats();
        }
    }

    /** Returns whether this server leads, and a majority has heard it since then, allowing for the round trip. */
    public boolean isHeardSince(long sinceNs) {
        return state.is(Role.LEADER) && leadership.isHeardSince(sinceNs);
    }

    /** Who was asked to lead in this one's place, while that is under way; else -1. */
    public int successor() {
        return state.is(Role.LEADER) ? leadership.successor() : RaftState.NOBODY;
    }
}
