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
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.Storage;
import org.agrona.DirectBuffer;

/** What the server needs of the Raft node beside it: the methods of {@link RaftNode} of the same names, and its
 * snapshots. */
public interface Replica {
    int offer(DirectBuffer buffer, int offset, int length, Completion<KvReply> completion);

    int offerRead(ReadCompletion completion);

    /** By default only the leader answers, which satisfies every {@link Reading}. */
    default int offerRead(Reading reading, ReadCompletion completion) {
        return offerRead(completion);
    }

    /** As {@link RaftNode#age}. */
    default Optional<Duration> age() {
        return Optional.empty();
    }

    /** Reads a field, so any thread may ask for each request. */
    Leadership leadership();

    /** Waits for a turn of the node's loop. */
    RaftStatus status();

    /** As {@link RaftNode#metrics}, where the replica keeps them. */
    default Optional<RaftMetrics> metrics() {
        return Optional.empty();
    }

    /** Tells, without waiting, whether the node has stopped by itself. */
    default boolean hasFailed() {
        return false;
    }

    /** As {@link RaftNode#awaitLevelAsync}, without awaiting founders. By default the known level is final. */
    default CompletableFuture<Optional<SubmitOutcome.Reason>> awaitLevel(int level, Duration timeout) {
        return CompletableFuture.completedFuture(
            leadership().level() >= level ? Optional.empty() : Optional.of(SubmitOutcome.Reason.NOT_UPGRADED));
    }

    CompletableFuture<Long> takeSnapshot();

    /** What the node has on its disk. */
    SnapshotStore snapshots();

    /** What the node's directory remembered when it was opened; {@link RaftStatus#voter} says what became of it. */
    Storage.Standing standing();

    /** As {@link RaftNode#change}; may wait as long. */
    default ChangeOutcome change(Change change, Duration timeout) {
        throw new UnsupportedOperationException("the members of this replica's group do not change");
    }

    /** As {@link RaftNode#handOver}; may wait as long. */
    default Optional<String> handOver(OptionalInt to, Duration timeout) {
        throw new UnsupportedOperationException("no other node can lead this replica's group");
    }

    /** Tells which cluster key the node's transport uses, and what it has dropped. */
    default SealStatus sealStatus() {
        return SealStatus.NONE;
    }

    /** Returns the engine itself, over a transport without a cluster key. */
    static Replica of(RaftNode<KvReply> node, Storage storage) {
        return of(node, storage, () -> SealStatus.NONE);
    }

    /** Returns the engine itself. */
    static Replica of(RaftNode<KvReply> node, Storage storage, Supplier<SealStatus> seal) {
        final CompletableFuture<Optional<String>> ended = node.ended();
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
                return node.awaitLevelAsync(level, timeout, false);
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
