package io.balsa.kv.server;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.balsa.aeron.SealStatus;
import io.balsa.kv.data.KvReply;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.Completion;
import io.balsa.raft.Leadership;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.member.NodeAccess;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.Storage;
import org.agrona.DirectBuffer;

/**
 * Gives the server access to the Raft node in its process, and to that node's snapshots. The methods behave like those
 * of {@link RaftNode} with the same names.
 */
public interface Replica {
    /**
     * Proposes a command without blocking. Returns {@link RaftNode#ACCEPTED} if {@code completion} will get the
     * outcome, or else the code of the refusal.
     */
    int offer(DirectBuffer buffer, int offset, int length, Completion<KvReply> completion);

    /** Requests a read index as the leader, without blocking. Returns a code as {@link #offer} does. */
    int offerRead(ReadCompletion completion);

    /**
     * Requests permission for a read of the given consistency, and returns a code as {@code offer} does. By default it
     * ignores {@code reading} and requests a read index as the leader, which satisfies every {@code Reading}.
     */
    default int offerRead(Reading reading, ReadCompletion completion) {
        return offerRead(completion);
    }

    /** Returns an upper bound on the staleness of the local state, or empty if that is unknown. */
    default Optional<Duration> age() {
        return Optional.empty();
    }

    /** Returns what the node knows of its leader. It only reads a field, so any thread may call it per request. */
    Leadership leadership();

    /** Returns the node's status. Blocks for one turn of the node's loop. */
    RaftStatus status();

    /** Returns the id of the node's cluster. */
    default long clusterId() {
        return status().clusterId();
    }

    /** Returns the node's metrics, or empty if the replica keeps none. */
    default Optional<RaftMetrics> metrics() {
        return Optional.empty();
    }

    /** Tells, without waiting, whether a failure has stopped the node. By default it is false. */
    default boolean hasFailed() {
        return false;
    }

    /**
     * Returns a future that completes empty when the group has reached {@code level}, or else with the obstacle. It
     * does not wait for absent founders. By default it completes at once, from the known
     * {@linkplain io.balsa.raft.spi.Levels level}.
     */
    default CompletableFuture<Optional<SubmitOutcome.Reason>> awaitLevel(int level, Duration timeout) {
        return CompletableFuture.completedFuture(
            leadership().level() >= level ? Optional.empty() : Optional.of(SubmitOutcome.Reason.NOT_UPGRADED));
    }

    /** Starts a snapshot. The future completes with the index of the last entry that the snapshot covers. */
    CompletableFuture<Long> takeSnapshot();

    /** Returns the snapshots on the node's disk. */
    SnapshotStore snapshots();

    /**
     * Returns the standing that the node's directory held when it was opened. A standing says whether the directory
     * still has all its votes and acknowledged entries. {@link RaftStatus#voter} tells whether the node votes now.
     */
    Storage.Standing standing();

    /**
     * Changes the group's membership as {@link RaftNode#change} does, and blocks as long. By default it throws
     * {@code UnsupportedOperationException}.
     */
    default ChangeOutcome change(Change change, Duration timeout) {
        throw new UnsupportedOperationException("the members of this replica's group do not change");
    }

    /**
     * Transfers the leadership as {@link RaftNode#handOver} does. Returns why that failed, or empty on success. By
     * default it throws {@code UnsupportedOperationException}.
     */
    default Optional<String> handOver(OptionalInt to, Duration timeout) {
        throw new UnsupportedOperationException("no other node can lead this replica's group");
    }

    /** Names the founders for which a new cluster waits, and the remedy; by default empty. It does not block. */
    default Optional<String> foundingTrouble() {
        return Optional.empty();
    }

    /**
     * Tells which cluster key the node's transport uses, and what it has dropped. By default it returns
     * {@code SealStatus.NONE}.
     */
    default SealStatus sealStatus() {
        return SealStatus.NONE;
    }

    /** Returns a replica that delegates to {@code node}, whose transport has no cluster key. */
    static Replica of(RaftNode<KvReply> node, Storage storage) {
        return of(node, storage, () -> SealStatus.NONE);
    }

    /** Returns a replica that delegates to {@code node}; {@code seal} reports on the transport's encryption. */
    static Replica of(RaftNode<KvReply> node, Storage storage, Supplier<SealStatus> seal) {
        final CompletableFuture<Optional<String>> ended = node.ended();
        final long clusterId = storage.identity().clusterId();
        return new Replica() {
            @Override
            public SealStatus sealStatus() {
                return seal.get();
            }

            @Override
            public int offer(DirectBuffer buffer, int offset, int length, Completion<KvReply> completion) {
                return node.offer(buffer, offset, length, completion);
            }

            @Override
            public int offerRead(ReadCompletion completion) {
                return node.offerRead(Reading.LEADER, completion);
            }

            @Override
            public int offerRead(Reading reading, ReadCompletion completion) {
                return node.offerRead(reading, completion);
            }

            @Override
            public Optional<Duration> age() {
                return node.age();
            }

            @Override
            public Leadership leadership() {
                return node.leadership();
            }

            @Override
            public boolean hasFailed() {
                return ended.getNow(Optional.empty()).isPresent();
            }

            @Override
            public Optional<RaftMetrics> metrics() {
                return Optional.of(node.metrics());
            }

            @Override
            public RaftStatus status() {
                return node.status();
            }

            @Override
            public long clusterId() {
                return clusterId;
            }

            @Override
            public CompletableFuture<Long> takeSnapshot() {
                return node.takeSnapshot();
            }

            @Override
            public ChangeOutcome change(Change change, Duration timeout) {
                return node.change(change, timeout);
            }

            @Override
            public Optional<String> handOver(OptionalInt to, Duration timeout) {
                return node.handOver(to, timeout);
            }

            @Override
            public CompletableFuture<Optional<SubmitOutcome.Reason>> awaitLevel(int level, Duration timeout) {
                return NodeAccess.of(node).awaitLevelAsync(level, timeout);
            }

            @Override
            public Optional<String> foundingTrouble() {
                return NodeAccess.of(node).foundingTrouble();
            }

            @Override
            public SnapshotStore snapshots() {
                return storage.snapshots();
            }

            @Override
            public Storage.Standing standing() {
                return storage.identity().standing();
            }
        };
    }
}
