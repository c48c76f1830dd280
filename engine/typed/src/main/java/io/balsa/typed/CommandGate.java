package io.balsa.typed;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.spi.Levels;
import org.jspecify.annotations.Nullable;

/**
 * Submits commands in the form that the group's level allows. A member that has just started may know too low a level,
 * and a new group has yet to rise. So a command that needs the exact form is refused only after a read has confirmed
 * the level.
 */
final class CommandGate<C, R> {
    private static final long PAUSE_MS = 10;

    private final RaftNode<R> node;
    private final EncodedMachine<C, R, ?> machine;
    private final RecordCodec<C> codec;
    /** Its thread ends when idle. The JDK's timer never ends, and keeps the class loader of its first caller. */
    private final ScheduledThreadPoolExecutor timer;
    /** Null while a caller writes to it. Virtual threads are too many for a buffer each. */
    private final AtomicReference<@Nullable CborOutput> spare = new AtomicReference<>();

    CommandGate(RaftNode<R> node, EncodedMachine<C, R, ?> machine) {
        this.node = node;
        this.machine = machine;
        codec = machine.commands();
        timer = new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().daemon().name(node.name() + "-level").factory());
        timer.setKeepAliveTime(100, TimeUnit.MILLISECONDS);
        timer.allowCoreThreadTimeOut(true);
        timer.setRemoveOnCancelPolicy(true);
    }

    SubmitOutcome<R> submit(@Nullable CommandId id, C command, Duration timeout) {
        try {
            return send(id, encode(command), timeout);
        } catch (RecordCodec.NeedsExactForm refusal) {
            final long startNs = System.nanoTime();
            final Optional<Reason> obstacle = await(exactLevel(refusal, timeout));
            return obstacle.isPresent() ? new SubmitOutcome.Rejected<>(obstacle.get())
                : send(id, codec.encodeExact(command), timeout.minusNanos(System.nanoTime() - startNs));
        }
    }

    CompletableFuture<SubmitOutcome<R>> submitAsync(@Nullable CommandId id, C command, Duration timeout) {
        try {
            return sendAsync(id, encode(command), timeout);
        } catch (RecordCodec.NeedsExactForm refusal) {
            final long startNs = System.nanoTime();
            final byte[] bytes = codec.encodeExact(command); // the caller may change the command's lists afterwards
            return exactLevel(refusal, timeout).thenCompose(obstacle -> obstacle.isPresent()
                ? CompletableFuture.supplyAsync(() -> new SubmitOutcome.Rejected<>(obstacle.get()), this::onOwnThread)
                : sendAsync(id, bytes, timeout.minusNanos(System.nanoTime() - startNs)));
        }
    }

    /** A stream sends nothing below the level of ordered commands, which has the exact form. */
    CommandStream<C, R> stream() {
        return node.stream(this::encodeExact);
    }

    /** Keeps a caller's chained action off the timer's one thread. */
    private void onOwnThread(Runnable task) {
        Thread.ofPlatform().daemon().name(node.name() + "-refusal").start(task);
    }

    private byte[] encode(C command) {
        Objects.requireNonNull(command, "command");
        // In the log, an unreadable command would stop every member.
        return node.leadership().level() >= Levels.EXACT_RECORDS ? encodeExact(command)
            : codec.encodeFormer(command, true);
    }

    private byte[] encodeExact(C command) {
        final CborOutput kept = spare.getAndSet(null);
        final CborOutput scratch = kept == null ? new CborOutput() : kept;
        final byte[] bytes = codec.encodeExact(command, scratch);
        scratch.reset(); // lets go of the array of a large command
        spare.setRelease(scratch);
        return bytes;
    }

    private SubmitOutcome<R> send(@Nullable CommandId id, byte[] bytes, Duration timeout) {
        return id == null ? node.submit(bytes, timeout) : node.submit(id, bytes, timeout);
    }

    private CompletableFuture<SubmitOutcome<R>> sendAsync(@Nullable CommandId id, byte[] bytes, Duration timeout) {
        return id == null ? node.submitAsync(bytes, timeout) : node.submitAsync(id, bytes, timeout);
    }

    /** Completes empty at the level of the exact form, with the refusal below it, or with why the level is unknown. */
    private CompletableFuture<Optional<Reason>> exactLevel(RuntimeException refusal, Duration timeout) {
        final CompletableFuture<Optional<Reason>> answer = new CompletableFuture<>();
        ask(answer, refusal);
        final Future<Boolean> expiry = timer.schedule(() -> answer.complete(Optional.of(Reason.NO_LEADER)),
            TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        return answer.whenComplete((obstacle, failure) -> expiry.cancel(false)).thenCompose(this::refine);
    }

    private CompletableFuture<Optional<Reason>> refine(Optional<Reason> obstacle) {
        if (!obstacle.equals(Optional.of(Reason.NO_LEADER)) || !node.leadership().hasLeader()
            || node.leadership().level() >= Levels.SESSIONS) {
            return CompletableFuture.completedFuture(obstacle);
        }
        // A member that is being rebuilt knows level 1, whatever the group's is. Its status waits for the loop.
        return CompletableFuture.supplyAsync(
            () -> node.status().voter() ? Optional.of(Reason.NOT_UPGRADED) : obstacle, this::onOwnThread);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the action passes every result on to the answer
    private void ask(CompletableFuture<Optional<Reason>> answer, RuntimeException refusal) {
        node.lookAsync(machine::level, Reading.ANYWHERE).whenComplete((outcome, failure) -> {
            final int level = outcome instanceof LookOutcome.Seen<Integer> seen ? seen.value() : Levels.FIRST;
            if (level >= Levels.EXACT_RECORDS) {
                answer.complete(Optional.empty());
            } else if (level >= Levels.SESSIONS) {
                answer.completeExceptionally(refusal);
            } else if (failure != null || (outcome instanceof LookOutcome.NotReadable<Integer> refused
                && refused.reason() == Outcome.Reason.STOPPED)) {
                answer.complete(Optional.of(Reason.STOPPED));
            } else if (!answer.isDone()) {
                timer.schedule(() -> ask(answer, refusal), PAUSE_MS, TimeUnit.MILLISECONDS);
            }
        });
    }

    private static Optional<Reason> await(CompletableFuture<Optional<Reason>> answer) {
        try {
            return answer.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of(Reason.INTERRUPTED);
        } catch (ExecutionException e) {
            throw (RuntimeException) Objects.requireNonNull(e.getCause());
        }
    }
}
