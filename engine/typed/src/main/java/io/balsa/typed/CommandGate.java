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
import io.balsa.raft.shared.member.NodeAccess;
import io.balsa.raft.spi.Levels;
import io.balsa.typed.internal.codec.CborOutput;
import org.jspecify.annotations.Nullable;

/**
 * Encodes typed commands in a form that all members can read, and submits them.
 *
 * <p>A command that only the {@linkplain RecordCodec exact form} preserves waits for {@link Levels#EXACT_RECORDS}, and
 * is refused once the group is known to stay below it. Any thread may call this class.
 */
final class CommandGate<C, R> {
    private final RaftNode<R> node;
    private final RecordCodec<C> codec;
    /**
     * Holds one reusable encoding buffer, or null while a caller uses it. A thread-local buffer would cost too much
     * with many virtual threads.
     */
    private final AtomicReference<@Nullable CborOutput> spareBuffer = new AtomicReference<>();

    CommandGate(RaftNode<R> node, RecordCodec<C> codec) {
        this.node = node;
        this.codec = codec;
    }

    /**
     * Encodes and submits {@code command}, and blocks until its outcome. A wait for the level counts against
     * {@code timeout}.
     *
     * @param id the caller's id for the command, or null to let the node assign one
     * @throws IllegalArgumentException if the command cannot be stored at the group's level
     */
    SubmitOutcome<R> submit(@Nullable CommandId id, C command, Duration timeout) {
        try {
            return send(id, encode(command), timeout);
        } catch (RecordCodec.NeedsExactForm refusal) {
            final long startNs = System.nanoTime();
            final Optional<Reason> reason = await(awaitExactLevelAsync(timeout));
            return reason.isPresent() ? rejectOrThrow(reason.get(), refusal)
                : send(id, codec.encodeExact(command), timeout.minusNanos(System.nanoTime() - startNs));
        }
    }

    /**
     * Does the same as {@link #submit} without blocking. The command is encoded before this method returns, so a
     * command that neither form can store throws at once. If the command has to wait for the exact form, the future
     * fails with any exception that {@code submit} would throw after that wait.
     */
    CompletableFuture<SubmitOutcome<R>> submitAsync(@Nullable CommandId id, C command, Duration timeout) {
        try {
            return sendAsync(id, encode(command), timeout);
        } catch (RecordCodec.NeedsExactForm refusal) {
            final long startNs = System.nanoTime();
            final byte[] bytes = codec.encodeExact(command); // the caller may change the command's lists afterwards
            return awaitExactLevelAsync(timeout).thenCompose(reason -> reason.isPresent()
                ? CompletableFuture.completedFuture(rejectOrThrow(reason.get(), refusal))
                : sendAsync(id, bytes, timeout.minusNanos(System.nanoTime() - startNs)));
        }
    }

    /**
     * Opens a stream that always uses the exact form. That is safe because a stream sends nothing below
     * {@link Levels#ORDERED_COMMANDS}, which is above {@link Levels#EXACT_RECORDS}.
     */
    CommandStream<C, R> stream() {
        return node.stream(this::encodeExact);
    }

    /**
     * Encodes {@code command} in the form of the group's current level.
     *
     * @throws RecordCodec.NeedsExactForm if that form would lose a value
     */
    private byte[] encode(C command) {
        Objects.requireNonNull(command, "command");
        // The former form is decoded once as a check, since an unreadable command in the log would stop every member.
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

    /**
     * Returns a future that is empty once the group has {@link Levels#EXACT_RECORDS}, or holds the reason why the wait
     * failed. The member's loop ends the wait after {@code timeout}. If the loop hangs, the future completes with
     * {@code NO_LEADER} one election timeout later.
     */
    private CompletableFuture<Optional<Reason>> awaitExactLevelAsync(Duration timeout) {
        final long limitNs = Math.clamp(TimeUnit.NANOSECONDS.convert(timeout), 0, Long.MAX_VALUE / 2)
            + node.config().electionTimeout().toNanos();
        return NodeAccess.of(node).awaitLevelAsync(Levels.EXACT_RECORDS, timeout, true)
            .completeOnTimeout(Optional.of(Reason.NO_LEADER), limitNs, TimeUnit.NANOSECONDS);
    }

    /** Throws {@code refusal} if the command itself is at fault, in that others would succeed at this level. */
    private SubmitOutcome<R> rejectOrThrow(Reason reason, RuntimeException refusal) {
        final int level = node.leadership().level();
        if (reason == Reason.NOT_UPGRADED && level >= Levels.SESSIONS && level < Levels.EXACT_RECORDS) {
            throw refusal;
        }
        return new SubmitOutcome.Rejected<>(reason);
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
