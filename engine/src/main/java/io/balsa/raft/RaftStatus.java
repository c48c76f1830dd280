package io.balsa.raft;

import java.util.List;
import java.util.Optional;

import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Membership;
import org.jspecify.annotations.NullMarked;

/**
 * Holds the recent state of one node.
 *
 * @param role           this node's role; {@link Role#FOLLOWER} once the node has ended, whatever it was
 * @param leaderId       the leader's id as far as this node knows; {@link Outcome.Rejected#NO_LEADER} if it knows none
 *                       or has ended
 * @param durableIndex   the last index forced to this node's disk
 * @param voter          false while this node neither votes nor counts towards a quorum
 * @param durability     when an entry is acknowledged
 * @param quorumTrouble  why no quorum can be formed, or which listed voter never votes, as far as this node knows, and
 *                       what an operator must do
 * @param elections      how many elections this node has won since it started
 * @param peers          the other members; progress fields are 0 unless this node leads
 * @param framesDropped  how many received frames were dropped because they were malformed, or belonged to another
 *                       cluster, another node or a former incarnation
 * @param sendsRefused   how many frames the transport did not take
 * @param snapshots      the snapshots and the start of the log
 * @param stateCheck     how the members' states compare
 * @param slowApplies    how often the state machine kept the node waiting
 * @param stages         how long commands took from stage to stage of their way, within the last ten seconds or so
 * @param failure        why the node stopped by itself, if it did
 * @param members        the members according to this node's log, and which entry says so; a change of them is under
 *                       way while some {@link Membership.Member#voted} or {@link Membership.Member#willVote}
 * @param removed        whether this node has proof that its directory was removed, replaced or founded a second time;
 *                       {@code quorumTrouble} then says what to do
 */
@NullMarked
public record RaftStatus(int nodeId, Role role, long term, int leaderId, long lastIndex, long durableIndex,
                         long commitIndex, long appliedIndex, boolean voter, long clusterId, Durability durability,
                         Optional<String> quorumTrouble, long elections, List<Peer> peers, long framesDropped,
                         long sendsRefused, Snapshots snapshots, StateCheck stateCheck, SlowApplies slowApplies,
                         List<Stage> stages, Optional<String> failure, Membership.Entry members, boolean removed) {
    /**
     * A peer as the leader sees it.
     *
     * @param matchIndex the last entry that the peer acknowledged, see {@link Durability}
     * @param nextIndex  the next entry to send
     * @param streaming  true while entries flow without waiting, false while one probe at a time looks for the match
     * @param connected  whether a frame of the peer's present incarnation has arrived; on a leader, whether one has
     *                   arrived lately
     * @param advertised what the peer says of itself, see {@link RaftConfig#advertise()}; empty until heard
     */
    public record Peer(int nodeId, long matchIndex, long nextIndex, boolean streaming, boolean connected,
                       String advertised) {
    }

    /**
     * Describes the snapshots and the start of the log.
     *
     * @param index      the last entry that this node's newest snapshot covers, 0 if it has none
     * @param firstIndex the first entry that the log still holds
     * @param taken      how many snapshots this node has taken since it started
     * @param installed  how many it has received from leaders since it started
     * @param writing    whether one is being written now
     * @param received   bytes written here of the one that a leader is sending now, 0 if none is on its way
     * @param receiving  the total bytes of that snapshot; once all are received it is checked, then installed
     * @param failure    why the last attempt to take one failed, until one succeeds
     */
    public record Snapshots(long index, long firstIndex, long taken, long installed, boolean writing, long received,
                            long receiving, Optional<String> failure) {
        /** No snapshot, and an uncompacted log. */
        public static final Snapshots NONE = new Snapshots(0, 1, 0, 0, false, 0, 0, Optional.empty());
    }

    /**
     * Calls of the state machine that took longer than half a heartbeat interval. A pause of the whole process that
     * exceeds two intervals is left out.
     *
     * @param count     how many, the one under way included
     * @param longestMs the longest of them in milliseconds, the one under way included
     */
    public record SlowApplies(long count, long longestMs) {
        /** No slow calls. */
        public static final SlowApplies NONE = new SlowApplies(0, 0);
    }

    /**
     * Holds the durations of one stage, for commands that are sampled one at a time.
     *
     * @param name  queue: from the caller to the loop; send: until it is on the network; force: from the append to
     *              this node's disk; commit: from the append until it is committed; apply: until it is executed;
     *              answer: telling the caller; total; follower_force: on a follower, from arrival to its disk
     * @param count how many were sampled
     */
    public record Stage(String name, long count, long p50Ns, long p99Ns, long maxNs) {
    }

    /**
     * How the members' states compare, see {@link RaftConfig#stateHashEvery()}.
     *
     * @param index       the newest index at which this node digested its state; 0 if none. Within
     *     {@link RaftMetrics} it is -1 while the node awaits the check after its start
     * @param hash        the digest of its state at {@code index}
     * @param agreedIndex the newest index at which a majority of voters found one digest, as far as known here; 0 if
     *                    none
     * @param agreedHash  that digest
     * @param mismatch    present while voters differ and no majority has decided who is right, so that the group
     *                    refuses commands and reads; the leader's names them
     */
    public record StateCheck(long index, long hash, long agreedIndex, long agreedHash, Optional<String> mismatch) {
        /** Nothing was digested yet, or the state machine has no digest. */
        public static final StateCheck NONE = new StateCheck(0, 0, 0, 0, Optional.empty());
    }
}
