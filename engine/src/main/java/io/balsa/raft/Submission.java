package io.balsa.raft;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** One submitted command, or one request for a session. The mutable fields belong to the loop. */
final class Submission<T> {
    private enum Stage { WAITING, SENT, WITHDRAWN }

    /** Null for a request for a session. */
    final byte[] command;
    /** Null where the member's own session is to name the command. */
    final CommandId id;
    final long timeoutNs;
    final CompletableFuture<SubmitOutcome<T>> outcome = new CompletableFuture<>();
    private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.WAITING);

    long takenNs;
    long ticket;
    /** The member's own session when {@link #entry} was made. */
    long session;
    byte[] entry;
    /** How much of the entry the present attempt has sent. */
    int sentBytes;
    /** {@link LeaderRoute#forwardedBytes} after the last of them. */
    long routeBytes;
    /** When the entry was last known to be on its way to the leader. */
    long sentNs;
    int attempts;
    /** Where the leader's log ended when the present attempt became overdue. */
    long backlogIndex;
    /** Whether a snapshot may cover its entry, which this member then never saw. */
    boolean mayBeInSnapshot;

    private Submission(CommandId id, byte[] command, Duration timeout) {
        this.id = id;
        this.command = command;
        timeoutNs = TimeUnit.NANOSECONDS.convert(timeout);
    }

    static Submission<Long> ofSession(Duration timeout) {
        return new Submission<>(null, null, timeout);
    }

    static <R> Submission<R> of(byte[] command, Duration timeout) {
        return new Submission<>(null, command.clone(), timeout);
    }

    static <R> Submission<R> of(CommandId id, byte[] command, Duration timeout) {
        return new Submission<>(Objects.requireNonNull(id, "id"), command.clone(), timeout);
    }

    boolean usesOwnSession() {
        return command != null && id == null;
    }

    /** The length of its entry, at most. */
    long bytes() {
        return SessionEntry.COMMAND_HEADER + (command == null ? 0L : command.length);
    }

    /** Returns whether it may be sent. From the first true on it cannot be rejected. */
    boolean claimForSending() {
        return !outcome.isDone() && stage.compareAndExchange(Stage.WAITING, Stage.SENT) != Stage.WITHDRAWN;
    }

    /** Ends the wait, unless there is an outcome already. Any thread. */
    void abandon(SubmitOutcome.Reason ifUnsent, SubmitOutcome.Cause ifSent) {
        outcome.complete(stage.compareAndExchange(Stage.WAITING, Stage.WITHDRAWN) == Stage.SENT
            ? new SubmitOutcome.Unknown<>(ifSent) : new SubmitOutcome.Rejected<>(ifUnsent));
    }

    @SuppressWarnings("unchecked") // the ticket ties the answer to this submission's entry
    void answer(SubmitOutcome<?> answer) {
        outcome.complete((SubmitOutcome<T>) answer);
    }

    /** Waits for the outcome, in the caller's thread. */
    SubmitOutcome<T> await(Supplier<SubmitOutcome.Reason> obstacle) {
        try {
            return outcome.get(timeoutNs, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            abandon(obstacle.get(), SubmitOutcome.Cause.TIMEOUT);
        } catch (InterruptedException e) {
            abandon(SubmitOutcome.Reason.INTERRUPTED, SubmitOutcome.Cause.INTERRUPTED);
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
        return outcome.join();
    }
}
