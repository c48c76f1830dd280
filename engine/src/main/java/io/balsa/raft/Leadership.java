package io.balsa.raft;

import org.jspecify.annotations.NullMarked;

/**
 * Holds the current leader, the term and the group's feature level, as far as one node knows them. It is a hint for
 * routing and no lease: a newer leader may exist.
 *
 * @param nodeId the node that knows this
 * @param term its current term
 * @param leaderId the leader of that term, or {@link Outcome.Rejected#NO_LEADER} if it is unknown or the node has ended
 * @param address the text that the leader advertises, see {@link RaftConfig#advertise()}; empty until heard
 * @param level the highest of the {@link io.balsa.raft.spi.Levels} that this node knows to be committed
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
