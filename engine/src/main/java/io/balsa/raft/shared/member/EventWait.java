package io.balsa.raft.shared.member;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

import io.balsa.raft.Events;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Reading;
import org.jspecify.annotations.NullMarked;

/**
 * Waits at one member for the events after a cursor, for a local or a remote consumer. A write to the queue only
 * signals the wait, which then looks again between two commands. So it never sees an event that was taken back.
 *
 * @param <E> the events
 */
@NullMarked
@SuppressWarnings("FutureReturnValueIgnored") // each action only ends the wait, or tidies up
public final class EventWait<E> {
    private final EventSource<E> source;
    private final Events.Cursor cursor;
    private final Function<Supplier<Boolean>, CompletableFuture<LookOutcome<Boolean>>> staleLooks;
    private final CompletableFuture<FoundEvents<E>> found = new CompletableFuture<>();
    private final Runnable waiter = this::lookAgain;

    /** Creates a wait. {@code staleLooks} queues a function at the source's member, and must not block. */
    public EventWait(EventSource<E> source, Events.Cursor cursor,
                     Function<Supplier<Boolean>, CompletableFuture<LookOutcome<Boolean>>> staleLooks) {
        this.source = source;
        this.cursor = cursor;
        this.staleLooks = staleLooks;
        found.whenComplete((answer, thrown) -> source.remove(waiter));
    }

    /**
     * Returns a consumer's answer. A member that lags takes a cursor that is ahead for one of another history, so that
     * answer counts only from a linearizable read.
     *
     * @param ask waits up to the given time at a member whose state is as fresh as the reading requires. Its result is
     *     empty at the timeout
     */
    public static <E> Events<E> next(Events.Cursor cursor, Duration timeout,
                                     BiFunction<Reading, Duration, Optional<Events<E>>> ask) {
        final long startNs = System.nanoTime();
        final long timeoutNs = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        Optional<Events<E>> answer = ask.apply(Reading.STALE, Duration.ofNanos(timeoutNs));
        if (answer.orElse(null) instanceof Events.Gone<E> gone && gone.cause() == Events.Cause.OTHER_HISTORY) {
            final long leftNs = Math.max(0, timeoutNs - (System.nanoTime() - startNs));
            answer = ask.apply(Reading.ANYWHERE, Duration.ofNanos(leftNs));
        }
        return answer.orElseGet(() -> new Events.Batch<>(List.of(), cursor));
    }

    /**
     * Returns the future of the answer. Cancelling it ends the wait. It is also cancelled if the member refuses a
     * look, and then the consumer begins anew.
     */
    public CompletableFuture<FoundEvents<E>> found() {
        return found;
    }

    /** Takes the answer or waits for the next write, between two commands. Returns whether the wait has ended. */
    public boolean look() {
        source.after(cursor).ifPresentOrElse(found::complete, () -> source.add(waiter));
        final boolean hasEnded = found.isDone();
        if (hasEnded) { // another thread may have cancelled it before it was added
            source.remove(waiter);
        }
        return hasEnded;
    }

    /** Runs within a command, which a consumer's trouble must not fail. */
    private void lookAgain() {
        try {
            final CompletableFuture<LookOutcome<Boolean>> look = staleLooks.apply(this::look);
            look.whenComplete((outcome, thrown) -> {
                if (thrown != null) {
                    found.completeExceptionally(thrown);
                } else if (!(outcome instanceof LookOutcome.Seen)) {
                    found.cancel(false);
                }
            });
        } catch (RuntimeException e) {
            found.completeExceptionally(e);
        }
    }
}
