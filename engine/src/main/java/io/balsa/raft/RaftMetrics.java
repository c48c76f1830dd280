package io.balsa.raft;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

import io.balsa.raft.spi.Durations;
import org.jspecify.annotations.NullMarked;

/**
 * Holds what a node has counted and timed since its start, with its status at the same moment.
 *
 * @param clockNs           the node's clock when this was taken; it stands still once the node has ended or hangs
 * @param leaderContactNs   how long ago a leader was heard, or else the node started; 0 on the leader
 * @param leaderCommitIndex the commit index of a leader that is alive; empty while this node knows of no such leader
 * @param stages            the durations of sampled commands, by {@link RaftStatus.Stage#name}
 * @param followers         the other members, while this node leads
 * @param clockOffsets      how the wall clocks differ, while this node leads a group that is told the time
 * @param leases            how well the lease has served while this node led
 * @param replies           what this node keeps for repeated commands
 * @param pendingForce      the force for which this node waits; unlike the rest, it is current while the loop hangs
 * @param earlyElections    how many of its elections this node started before the timeout, on a crash hint
 * @param versions          the group's version, and what each member knows and has stored
 * @param stateDifference   says which members' states differ, and where, until a round finds them equal. All of
 *     them may still serve, if the difference does not bind
 */
@NullMarked
public record RaftMetrics(RaftStatus status, long clockNs, long leaderContactNs, OptionalLong leaderCommitIndex,
                          Elections elections, Calls calls, Map<String, Durations> stages, Disk disk,
                          List<Follower> followers, ClockOffsets clockOffsets, Leases leases, Replies replies,
                          PendingForce pendingForce, long earlyElections, Versions versions,
                          Optional<String> stateDifference) {
    /**
     * Describes the {@linkplain io.balsa.raft.spi.Versioned versions} of a group's rules, as this node knows them.
     *
     * @param committed    the group's version
     * @param requested    exceeds {@code committed} while a raise is in this node's log and not known to be committed
     * @param members      this node, and the members that it has heard since its start, by id
     * @param oldestStored the oldest version that a member has stored; empty until all are heard. A release may drop
     *     the versions below it
     */
    public record Versions(int committed, int requested, Map<Integer, Member> members, OptionalInt oldestStored) {
        /** Nothing is known. */
        public static final Versions NONE = new Versions(0, 0, Map.of(), OptionalInt.empty());

        /**
         * Describes a member as of its last handshake.
         *
         * @param oldest the oldest version that its program knows
         * @param newest the newest version that its program knows
         * @param stored the version of its snapshot or checkpoint, or 0 if it has neither
         */
        public record Member(int oldest, int newest, int stored) {
        }
    }

    /**
     * Says how far other clocks are ahead of this node's wall clock; negative where they are behind.
     *
     * @param dateMs  the offset of the group's date, in milliseconds; empty while too few clocks are known
     * @param peersMs the offsets of the members that answer, in milliseconds and by node id
     */
    public record ClockOffsets(OptionalLong dateMs, Map<Integer, Long> peersMs) {
        /** Nothing is known. */
        public static final ClockOffsets NONE = new ClockOffsets(OptionalLong.empty(), Map.of());
    }

    /**
     * Counts the reads with {@link Reading#LEASE} at the leader of a group that has a lease.
     *
     * @param readsByLease the reads that needed no round of heartbeats
     * @param readsByRound those that found no valid lease
     * @param drops how often the leader gave up a valid lease because its wall clock and its monotonic clock had
     *     drifted apart
     */
    public record Leases(long readsByLease, long readsByRound, long drops) {
    }

    /**
     * Measures the memory of the replies that sessions cache.
     *
     * @param bytes the size of the replies that this node holds, also for a snapshot that it has yet to write
     * @param mostBytes its {@link SessionLimits#replyBytes}
     * @param dropped how many it has dropped while their commands could still be repeated
     */
    public record Replies(long bytes, long mostBytes, long dropped) {
        /** The counts of a node without sessions. */
        public static final Replies NONE = new Replies(0, 0, 0);
    }

    /**
     * Counts elections.
     *
     * @param timeouts      how often this node missed a leader and asked for pre-votes
     * @param started       how often it became a candidate
     * @param leaderChanges in how many terms it has seen a leader, itself included
     */
    public record Elections(long timeouts, long started, long leaderChanges) {
    }

    /**
     * Counts the commands and reads that were offered to this node, by outcome.
     *
     * @param pending           commands and reads that wait for their outcome
     * @param reads             the reads that were served, which excludes {@code readsRefused}
     * @param linearizableReads the durations of sampled reads that needed the leader's confirmation
     * @param boundedReads      the durations of sampled reads with {@link Reading#atMost}
     */
    public record Calls(int pending, long committed, Map<Outcome.Reason, Long> rejected, long indeterminate,
                        long reads, long readsRefused, Durations linearizableReads, Durations boundedReads) {
    }

    /**
     * Describes the work of this node's disk.
     *
     * @param snapshotsWritten  how long snapshots took from the frozen state to the durable file
     * @param snapshotsRestored how long snapshots took from the file into the state machine
     */
    public record Disk(boolean full, Durations forces, Durations snapshotsWritten, Durations snapshotsRestored) {
    }

    /**
     * Describes the oldest force of the log or of a vote that is under way. The node looks about four times a second.
     *
     * @param ageNs   how long the node has seen that force last; 0 without one
     * @param stalled whether it has lasted for {@link RaftConfig#diskStallTimeout}, or directly follows one that has
     */
    public record PendingForce(long ageNs, boolean stalled) {
        /** The disk is idle or quick. */
        public static final PendingForce NONE = new PendingForce(0, false);
    }

    /**
     * Describes a follower as its leader sees it.
     *
     * @param backtracks     how often it rejected entries because they did not continue its log
     * @param roundTrips     the times from a message to its first answer, which may wait for the follower's disk
     * @param snapshotSent   how many bytes the follower has of the snapshot that it is being sent
     * @param snapshotLength the length of that snapshot; 0 without a transfer
     */
    public record Follower(RaftStatus.Peer peer, boolean diskFull, long backtracks, Durations roundTrips,
                           long snapshotSent, long snapshotLength) {
    }
}
