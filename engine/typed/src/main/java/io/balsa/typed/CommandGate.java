package io.balsa.typed;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.spi.Levels;
import org.jspecify.annotations.Nullable;

/**
 * Submits commands in the form that the group's level allows. A command that needs the exact form waits for that level,
 * and is refused once the group is known to stay below it.
 */
final class CommandGate<C, R> {
    private final RaftNode<R> node;
    private final RecordCodec<C> codec;
    /** Null while a caller writes to it. Virtual threads are too many for a buffer each. */
    private final AtomicReference<@Nullable CborOutput> spareBuffer = new AtomicReference<>();

    CommandGate(RaftNode<R> node, RecordCodec<C> codec) {
        this.node = node;
        this.codec = codec;
    }

    SubmitOutcome<R> submit(@Nullable CommandId id, C command, Duration timeout) {
        try {
            return send(id, encode(command), timeout);
        } catch (RecordCodec.NeedsExactForm refusal) {
            final long startNs = System.nanoTime();
            final Optional<Reason> obstacle = await(awaitExactLevelAsync(timeout));
            return obstacle.isPresent() ? rejectOrThrow(obstacle.get(), refusal)
                : send(id, codec.encodeExact(command), timeout.minusNanos(System.nanoTime() - startNs));
        }
    }

    CompletableFuture<SubmitOutcome<R>> submitAsync(@Nullable CommandId id, C command, Duration timeout) {
        try {
            return sendAsync(id, encode(command), timeout);
        } catch (RecordCodec.NeedsExactForm refusal) {
            final long startNs = System.nanoTime();
            final byte[] bytes = codec.encodeExact(command); // the caller may change the command's lists afterwards
            return awaitExactLevelAsync(timeout).thenCompose(obstacle -> obstacle.isPresent()
                ? CompletableFuture.completedFuture(rejectOrThrow(obstacle.get(), refusal))
                : sendAsync(id, bytes, timeout.minusNanos(System.nanoTime() - startNs)));
        }
    }

    /** A stream sends nothing below the level of ordered commands, which has the exact form. */
    CommandStream<C, R> stream() {
        return node.stream(this::encodeExact);
    }

    private byte[] encode(C command) {
        Objects.requireNonNull(command, "command");
        // In the log, an unreadable command would stop every member.
        return node.leadership().level() >= Levels.EXACT_RECORDS ? encodeExact(command)
            : codec.encodeFormer(command, true);
    }

    private byte[] encodeExact(C command) {
        final CborOutput kept = spareBuffer.getAndSet(null);
        final CborOutput scratch = kept == null ? new CborOutput() : kept;
        final byte[] bytes = codec.encodeExact(command, scratch);
        scratch.reset(); // lets go of the array of a large command
        spareBuffer.setRelease(scratch);
        return bytes;
    }

    private SubmitOutcome<R> send(@Nullable CommandId id, byte[] bytes, Duration timeout) {
        return id == null ? node.submit(bytes, timeout) : node.submit(id, bytes, timeout);
    }

    private CompletableFuture<SubmitOutcome<R>> sendAsync(@Nullable CommandId id, byte[] bytes, Duration timeout) {
        return id == null ? node.submitAsync(bytes, timeout) : node.submitAsync(id, bytes, timeout);
    }

    /** The loop ends the wait at the timeout. If the loop hangs, the wait ends one election timeout later. */
    private CompletableFuture<Optional<Reason>> awaitExactLevelAsync(Duration timeout) {
        final long limitNs = Math.clamp(TimeUnit.NANOSECONDS.convert(timeout), 0, Long.MAX_VALUE / 2)
            + node.config().electionTimeout().toNanos();
        return node.awaitLevelAsync(Levels.EXACT_RECORDS, timeout, true)
            .completeOnTimeout(Optional.of(Reason.NO_LEADER), limitNs, TimeUnit.NANOSECONDS);
    }

    /** Blames the command where the group would take others. At level 1 it takes no submission at all. */
    private SubmitOutcome<R> rejectOrThrow(Reason obstacle, RuntimeException refusal) {
        final int level = node.leadership().level();
        if (obstacle == Reason.NOT_UPGRADED && level >= Levels.SESSIONS && level < Levels.EXACT_RECORDS) {
            throw refusal;
        }
        return new SubmitOutcome.Rejected<>(obstacle);
    }

    private static Optional<Reason> await(CompletableFuture<Optional<Reason>> answer) {
        try {
            return answer.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of(Reason.INTERRUPTED);
        } catch (ExecutionException e) {
            return Optional.of(Reason.NO_LEADER);
        } finally {
            answer.cancel(false);
        }
    }
}
