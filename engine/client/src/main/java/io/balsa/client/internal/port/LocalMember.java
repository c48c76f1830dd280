package io.balsa.client.internal.port;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.balsa.raft.CommandId;
import io.balsa.raft.Feed;
import io.balsa.raft.Leadership;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.PortBatch;
import io.balsa.raft.shared.member.NodeAccess;
import io.balsa.raft.spi.Levels;
import org.jspecify.annotations.Nullable;

/** Makes the calls of a port at its member, which is a {@link RaftNode} or a simulated one. None of them waits. */
public interface LocalMember<R extends @Nullable Object> {
    /** As {@link RaftNode#config}. */
    RaftConfig config();

    /** As {@link RaftNode#leadership}. */
    Leadership leadership();

    /** Returns whether the member knows neither a leader nor a committed configuration, as before it is admitted. */
    default boolean knowsNoGroup() {
        final Leadership known = leadership();
        return !known.hasLeader() && known.level() < Levels.MEMBERS;
    }

    /** As {@link NodeAccess#foundingTrouble}. */
    default Optional<String> foundingTrouble() {
        return Optional.empty();
    }

    /** As {@link RaftNode#lookAsync}. */
    <T> CompletableFuture<LookOutcome<T>> look(Supplier<T> function, Reading reading);

    /** As {@link NodeAccess#lookFromLoop}. By default the future completes as that of {@link #look} does. */
    default <T> CompletableFuture<LookOutcome<T>> lookFromLoop(Supplier<T> function, Reading reading,
                                                               Predicate<T> isShort) {
        return look(function, reading);
    }

    /** As {@link NodeAccess#openSession}. */
    CompletableFuture<SubmitOutcome<Long>> openSession(Duration timeout);

    /** As {@link NodeAccess#closeSession}. By default the session stays open, as below level 8. */
    default CompletableFuture<SubmitOutcome<Long>> closeSession(long session, Duration timeout) {
        return CompletableFuture.completedFuture(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.NOT_UPGRADED));
    }

    /** As {@link NodeAccess#streamWindow}. */
    int streamWindow();

    /** As {@link NodeAccess#submitInOrder}. */
    List<CompletableFuture<SubmitOutcome<R>>> submit(CommandId first, PortBatch<R> batch, Duration timeout);

    /** As {@link RaftNode#feedAsync}. */
    CompletableFuture<Feed<byte[]>> feed(Feed.Position position, int maxBytes, Duration timeout);

    /** As {@link RaftNode#versionAt}. By default no version is known. */
    default OptionalInt versionAt(long index) {
        return OptionalInt.empty();
    }

    /** Returns the calls of a node. */
    static <R extends @Nullable Object> LocalMember<R> of(RaftNode<R> node) {
        final NodeAccess<R> access = NodeAccess.of(node);
        return new LocalMember<>() {
            @Override
            public RaftConfig config() {
                return node.config();
            }

            @Override
            public Leadership leadership() {
                return node.leadership();
            }

            @Override
            public Optional<String> foundingTrouble() {
                return access.foundingTrouble();
            }

            @Override
            public <T> CompletableFuture<LookOutcome<T>> look(Supplier<T> function, Reading reading) {
                return node.lookAsync(function, reading);
            }

            @Override
            public <T> CompletableFuture<LookOutcome<T>> lookFromLoop(Supplier<T> function, Reading reading,
                                                                      Predicate<T> isShort) {
                return access.lookFromLoop(function, reading, isShort);
            }

            @Override
            public CompletableFuture<SubmitOutcome<Long>> openSession(Duration timeout) {
                return access.openSession(timeout);
            }

            @Override
            public CompletableFuture<SubmitOutcome<Long>> closeSession(long session, Duration timeout) {
                return access.closeSession(session, timeout);
            }

            @Override
            public int streamWindow() {
                return access.streamWindow();
            }

            @Override
            public List<CompletableFuture<SubmitOutcome<R>>> submit(CommandId first, PortBatch<R> batch,
                                                                    Duration timeout) {
                return access.submitInOrder(first, batch, timeout);
            }

            @Override
            public CompletableFuture<Feed<byte[]>> feed(Feed.Position position, int maxBytes, Duration timeout) {
                return node.feedAsync(position, maxBytes, timeout);
            }

            @Override
            public OptionalInt versionAt(long index) {
                return node.versionAt(index);
            }
        };
    }
}
