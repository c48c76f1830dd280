package io.balsa.raft.shared.member;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.CommandId;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.internal.NodeRunner;
import io.balsa.raft.internal.call.Promise;
import io.balsa.raft.internal.session.Submission;
import io.balsa.raft.shared.CommandGuard;
import io.balsa.raft.shared.GroupFate;
import io.balsa.raft.shared.PortBatch;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Gives the client port, the store, the coordinator and typed state machines those calls of a {@link RaftNode} that are
 * no part of the API. Its futures complete on a pooled thread, except those of {@code submitInOrder} and
 * {@code lookFromLoop}.
 *
 * @param <R> the state machine's result
 */
@NullMarked
public final class NodeAccess<R extends @Nullable Object> extends MemberAccess<R> {
    private final NodeRunner<R> runner;
    private final @Nullable CommandGuard guard;

    private NodeAccess(NodeRunner<R> runner, @Nullable CommandGuard guard) {
        super(runner.parts(), runner::status);
        this.runner = runner;
        this.guard = guard;
    }

    /** Returns the further calls of {@code node}, which obey its guard. */
    public static <R extends @Nullable Object> NodeAccess<R> of(RaftNode<R> node) {
        return new NodeAccess<>(Facades.runnerOf(node), Facades.guardOf(node));
    }

    /**
     * Returns a view of the node that validates each command with the guard {@code first}. If the guard refuses a
     * command, the view's call that proposes, offers or submits it throws the guard's {@link IllegalArgumentException}
     * and has no effect. The node is unchanged; if it has a guard already, the view runs that guard after
     * {@code first}.
     */
    public RaftNode<R> guardedBy(CommandGuard first) {
        Objects.requireNonNull(first, "guard");
        final CommandGuard last = guard;
        return Facades.newNode(runner, last == null ? first : command -> last.admit(first.admit(command)));
    }

    @Override
    public List<CompletableFuture<SubmitOutcome<R>>> submitInOrder(CommandId first, PortBatch<R> batch,
                                                                   Duration timeout) {
        final PortBatch<R> checked = guard == null ? batch : new PortBatch<R>(
            batch.commands().stream().map(command -> runner.admit(guard, command)).toList(), batch.isOrdered(),
            batch.receiver());
        final List<CompletableFuture<SubmitOutcome<R>>> outcomes = super.submitInOrder(first, checked, timeout);
        runner.wake();
        return outcomes;
    }

    /**
     * Looks as {@link RaftNode#lookAsync} does, but completes the future on the loop if the function has returned a
     * value that {@code isShort} accepts. That saves waking a pooled thread. The dependent actions must be quick for
     * such a value, and must run no code of the program.
     */
    public <T extends @Nullable Object> CompletableFuture<LookOutcome<T>> lookFromLoop(Supplier<? extends T> function,
                                                                                       Reading reading,
                                                                                       Predicate<T> isShort) {
        final CompletableFuture<LookOutcome<T>> outcome = parts.looks.ask(function, reading, parts.proposals);
        final CompletableFuture<LookOutcome<T>> told = Promise.of(outcome, completion -> {
            if (!outcome.isCompletedExceptionally() && outcome.join() instanceof LookOutcome.Seen<T> seen
                && isShort.test(seen.value())) {
                completion.run();
            } else {
                runner.futures().execute(completion);
            }
        });
        runner.wake(); // after the look is queued, so the cycle that follows finds it
        final CompletableFuture<?> unused = told.whenComplete((value, failure) -> outcome.cancel(false));
        return told;
    }

    /** Opens a session as {@link RaftNode#openSession} does, without waiting. */
    public CompletableFuture<SubmitOutcome<Long>> openSession(Duration timeout) {
        return runner.queueForPool(Submission.ofSession(timeout));
    }

    /** Closes a session as {@link RaftNode#closeSession} does, without waiting. */
    public CompletableFuture<SubmitOutcome<Long>> closeSession(long session, Duration timeout) {
        return runner.queueForPool(Submission.ofClose(session, timeout));
    }

    @Override
    CompletableFuture<ChangeOutcome> forCaller(CompletableFuture<ChangeOutcome> outcome) {
        return runner.promise(outcome);
    }

    /**
     * Returns a future that completes once this member knows that the group has committed {@code level}, or stays below
     * it. A group at level 1 gets ten election timeouts with a leader to rise, counted once for all such calls.
     *
     * @return empty if the level is reached; {@code NOT_UPGRADED} if the group stays below it; {@code NO_LEADER} if the
     *     answer is still open after {@code timeout} or at the member's removal; or {@code STOPPED}
     */
    public CompletableFuture<Optional<SubmitOutcome.Reason>> awaitLevelAsync(int level, Duration timeout) {
        return runner.cancellable(parts.levels.ask(level, TimeUnit.NANOSECONDS.convert(timeout)));
    }

    /** Returns the group's name if this member runs on a host. */
    public Optional<String> hostedGroup() {
        return runner.hostedGroup();
    }

    /**
     * Returns a view that tells whether this member's group was deleted, or has another cluster id on another host. A
     * standalone node returns {@link GroupFate#UNKNOWN}.
     */
    public GroupFate fate() {
        return runner.fate();
    }

    /**
     * Returns how long ago this member last led or heard its leader, without waiting for the loop. It exceeds a
     * heartbeat interval while a follower is cut off, and while this member's own loop stands still, even if it leads.
     */
    public long leaderSilenceNs() {
        return runner.leaderSilenceNs();
    }

    /** Notes that the whole group is about to close, so that this member logs its silent peers without a warning. */
    public void expectClose() {
        runner.expectClose();
    }

    /**
     * Does what {@link RaftNode#stop} does before it refuses commands, and leaves a part of {@code timeout} for the
     * rest. The caller must then close the node. Returns whether the log was long; otherwise nothing was done.
     */
    public boolean prepareStop(Duration timeout) {
        return runner.prepareStop(timeout);
    }
}
