package io.balsa.raft.internal.apply;

import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

import io.balsa.raft.LookOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.Reading;
import io.balsa.raft.internal.call.Backlog;
import io.balsa.raft.internal.call.Proposals;

/**
 * Queues the functions of the state that may run now, until it is their {@linkplain Turns turn}. It refuses one that
 * would wait for more than half of its caller's timeout: in a longer queue each look would begin just before its caller
 * leaves, and end too late. Belongs to the loop.
 */
public final class Looks {
    private final int most;
    private final SequencedSet<Look<?>> waiting = new LinkedHashSet<>();
    /** Those whose callers have left. Any thread adds to it. */
    private final Queue<Look<?>> abandoned = new ConcurrentLinkedQueue<>();
    private final Turns turns = new Turns();
    private final LookTimes times = new LookTimes();
    private Look<?> running;
    private long nowNs;
    /** When the last look began, and when it ended. */
    private long beganNs;
    private long endedNs;

    /** @param most may wait at once */
    public Looks(int most) {
        this.most = most;
    }

    /** Asks for leave to read, after which the function waits here for its turn. Any thread. */
    public <T> CompletableFuture<LookOutcome<T>> ask(Supplier<? extends T> function, Reading reading,
                                                     Proposals<?> proposals) {
        return ask(function, reading, Look.NO_TIMEOUT, proposals);
    }

    /** As above, for a caller who cancels the future after {@code timeoutNs}. */
    public <T> CompletableFuture<LookOutcome<T>> ask(Supplier<? extends T> function, Reading reading, long timeoutNs,
                                                     Proposals<?> proposals) {
        final Look<T> look = new Look<>(function, timeoutNs, this::add);
        final int code = proposals.offerRead(reading, look);
        if (code != Proposals.ACCEPTED) {
            look.onNotReadable(Proposals.reasonOf(code), Outcome.Rejected.NO_LEADER);
        }
        return look.outcome();
    }

    /** A cycle begins. */
    public void at(long cycleNowNs) {
        nowNs = cycleNowNs;
        turns.at(nowNs);
        dropAbandoned();
    }

    public void add(Look<?> look) {
        dropAbandoned();
        if (running == null && waiting.isEmpty()) {
            times.onIdle(nowNs - endedNs);
        }
        if (waiting.size() >= most || Backlog.isTooLong(expectedWaitNs(), look.timeoutNs())) {
            look.onNotReadable(Outcome.Reason.OVERLOADED, Outcome.Rejected.NO_LEADER);
            return;
        }
        waiting.add(look);
        final CompletableFuture<?> unused = look.outcome().exceptionally(cancellation -> {
            abandoned.add(look);
            return null;
        });
    }

    private void dropAbandoned() {
        for (Look<?> look = abandoned.poll(); look != null; look = abandoned.poll()) {
            waiting.remove(look);
        }
    }

    private long expectedWaitNs() {
        final long usualNs = times.usualNs();
        return waiting.size() * usualNs + (running == null ? 0 : Math.max(0, usualNs - (nowNs - beganNs)));
    }

    /**
     * Returns whether one waits and may begin now.
     *
     * @param commandsWait whether there is a command to be applied
     */
    boolean areDue(boolean commandsWait) {
        return !waiting.isEmpty() && turns.isLooksTurn(commandsWait);
    }

    /** Returns when one may begin although nothing has come. */
    public long dueNs() {
        return waiting.isEmpty() ? Long.MAX_VALUE : turns.dueNs();
    }

    /** Takes the next one that is {@linkplain #areDue due} and that its caller still waits for; null if none is. */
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

    /** The function has returned. */
    void finished(long tookNs) {
        running = null;
        endedNs = Math.max(nowNs, beganNs + tookNs); // the cycle is older than a look that kept the loop
        times.add(turns.onLook(tookNs));
    }

    /** An entry was applied. */
    void onEntry(long tookNs) {
        turns.onEntry(tookNs, !waiting.isEmpty());
    }

    /** Tells all who wait that the node has stopped, also whose function is running. The loop, or whoever ends it. */
    public void stop() {
        if (running != null) {
            running.onNotReadable(Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER);
        }
        for (final Look<?> look : waiting) {
            look.onNotReadable(Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER);
        }
        waiting.clear();
    }
}
