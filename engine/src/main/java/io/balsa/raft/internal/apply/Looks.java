package io.balsa.raft.internal.apply;

import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import io.balsa.raft.LookOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.Reading;
import io.balsa.raft.internal.call.Backlog;
import io.balsa.raft.internal.call.Proposals;
import io.balsa.raft.shared.PortLook;

/**
 * Queues each {@link Look} whose state is fresh enough, until it is its {@linkplain LookScheduler turn}. It refuses one
 * that would wait for more than half of its caller's timeout: in a longer queue each look would begin just before its
 * caller leaves, and end too late. It belongs to the loop.
 */
public final class Looks {
    private final int maxWaiting;
    private final SequencedSet<Look<?>> waiting = new LinkedHashSet<>();
    /** The looks whose callers have cancelled them. Any thread adds to it. */
    private final Queue<Look<?>> abandoned = new ConcurrentLinkedQueue<>();
    private final LookScheduler scheduler = new LookScheduler();
    private final LookTimes times = new LookTimes();
    /** Counts the restores and the stop, for each {@link PortLook}. */
    private final AtomicLong interruptions = new AtomicLong();
    private Look<?> running;
    private long nowNs;
    /** When the last look began, and when it ended. */
    private long beganNs;
    private long endedNs;

    /** Creates a queue in which up to {@code maxWaiting} looks may wait. */
    public Looks(int maxWaiting) {
        this.maxWaiting = maxWaiting;
    }

    /**
     * Requests a read of the kind {@code reading}, and queues {@code function} once the state is fresh enough for that
     * read. The future holds the function's result, or {@code NotReadable} after a refusal, and fails if the function
     * throws. Any thread may call this.
     */
    public <T> CompletableFuture<LookOutcome<T>> ask(Supplier<? extends T> function, Reading reading,
                                                     Proposals<?> proposals) {
        return ask(function, reading, Look.NO_TIMEOUT, proposals);
    }

    /**
     * Requests a read and then queues {@code function}, for a caller who cancels the future after {@code timeoutNs}. If
     * {@code proposals} refuses the read, the future holds {@code NotReadable} at once.
     */
    public <T> CompletableFuture<LookOutcome<T>> ask(Supplier<? extends T> function, Reading reading, long timeoutNs,
                                                     Proposals<?> proposals) {
        if (function instanceof PortLook<?> ofPort) {
            ofPort.watch(interruptions::get);
        }
        final Look<T> look = new Look<>(function, timeoutNs, this::add);
        final int code = proposals.offerRead(reading, look);
        if (code != Proposals.ACCEPTED) {
            look.onNotReadable(Proposals.reasonOf(code), Outcome.Rejected.NO_LEADER);
        }
        return look.outcome();
    }

    public void beginCycle(long cycleNowNs) {
        nowNs = cycleNowNs;
        scheduler.beginCycle(nowNs);
        dropAbandoned();
    }

    /** Queues {@code look}, or refuses it as overloaded if the queue is full or the wait would be too long. */
    public void add(Look<?> look) {
        dropAbandoned();
        if (running == null && waiting.isEmpty()) {
            times.onIdle(nowNs - endedNs);
        }
        if (waiting.size() >= maxWaiting || Backlog.isTooLong(expectedWaitNs(), look.timeoutNs())) {
            look.onNotReadable(Outcome.Reason.OVERLOADED, Outcome.Rejected.NO_LEADER);
            return;
        }
        waiting.add(look);
        final CompletableFuture<?> unused = look.outcome().exceptionally(cancellation -> {
            abandoned.add(look);
            return null;
        });
    }

    /** Returns whether any look waits for its turn. */
    public boolean areWaiting() {
        return !waiting.isEmpty();
    }

    private void dropAbandoned() {
        for (Look<?> look = abandoned.poll(); look != null; look = abandoned.poll()) {
            waiting.remove(look);
        }
    }

    /** The usual time also allows for the commands that run between two looks. */
    private long expectedWaitNs() {
        final long usualNs = times.usualNs();
        return waiting.size() * usualNs + (running == null ? 0 : Math.max(0, usualNs - (nowNs - beganNs)));
    }

    /**
     * Returns whether a look waits and may begin now.
     *
     * @param commandsWait whether there is a command to be applied
     */
    boolean areDue(boolean commandsWait) {
        return !waiting.isEmpty() && scheduler.isLooksTurn(commandsWait);
    }

    /**
     * Returns when the pause that {@code LookScheduler} imposes after a slow look ends, or {@code Long.MAX_VALUE} if
     * there is no pause or no look waits.
     */
    public long dueNs() {
        return waiting.isEmpty() ? Long.MAX_VALUE : scheduler.dueNs();
    }

    /**
     * Removes and returns the next look that is {@linkplain #areDue due} and not cancelled; null if there is none. That
     * look counts as running until {@code finished}.
     */
    Look<?> next(boolean commandsWait) {
        while (areDue(commandsWait)) {
            final Look<?> look = waiting.removeFirst();
            if (!look.outcome().isDone()) {
                running = look;
                beganNs = nowNs;
                return look;
            }
        }
        return null;
    }

    /** Records that the running look has returned after {@code tookNs}. */
    void finished(long tookNs) {
        running = null;
        endedNs = Math.max(nowNs, beganNs + tookNs); // the cycle is older than a look that kept the loop
        times.add(scheduler.onLook(tookNs));
    }

    void onRestore() {
        interruptions.incrementAndGet();
    }

    void onEntry(long tookNs) {
        scheduler.onEntry(tookNs, !waiting.isEmpty());
    }

    /**
     * Answers the running look and all waiting ones with {@code STOPPED}. The loop calls this, or the thread that ends
     * it.
     */
    public void stop() {
        interruptions.incrementAndGet();
        if (running != null) {
            running.onNotReadable(Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER);
        }
        for (final Look<?> look : waiting) {
            look.onNotReadable(Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER);
        }
        waiting.clear();
    }
}
