package io.balsa.raft;

import org.jspecify.annotations.NullMarked;

/**
 * Says who leads and at which level, as far as one node knows. It is a hint for routing and no lease: a newer leader
 * may exist.
 *
 * @param nodeId   the node that knows this
 * @param term     its current term
 * @param leaderId the leader of that term, or {@link Outcome.Rejected#NO_LEADER}; that also once the node has ended
 * @param address  what the leader says of itself, see {@link RaftConfig#advertise()}; empty until heard
 * @param level    the highest of the {@link io.balsa.raft.spi.Levels} that this node knows to be committed
 */
@NullMarked
public record Leadership(int nodeId, long term, int leaderId, String address, int level) {
    /** Returns whether this node is the leader. */
    public boolean leads() {
        return leaderId == nodeId;
    }

    /** Returns whether this node knows a leader. */
    public boolean hasLeader() {
        return leaderId != Outcome.Rejected.NO_LEADER;
    }
}
