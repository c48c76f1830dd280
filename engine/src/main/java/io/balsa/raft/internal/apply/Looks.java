package io.balsa.raft.internal.apply;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.balsa.raft.LookOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.Reading;
import io.balsa.raft.internal.call.Proposals;

/**
 * The functions of the state that may run now, and wait for the state machine to be free. They take turns with the
 * commands, so that neither holds up the other. Belongs to the loop.
 */
public final class Looks {
    private final int most;
    private final Queue<Look<?>> waiting = new ArrayDeque<>();
    private Look<?> running;
    private boolean wasLast;

    /** @param most may wait at once */
    public Looks(int most) {
        this.most = most;
    }

    /** Asks for leave to read, after which the function waits here for its turn. Any thread. */
    public <T> CompletableFuture<LookOutcome<T>> ask(Supplier<? extends T> function, Reading reading,
                                                     Proposals<?> proposals) {
        final Look<T> look = new Look<>(function, this::add);
        final int code = proposals.offerRead(reading, look);
        if (code != Proposals.ACCEPTED) {
            look.onNotReadable(Proposals.reasonOf(code), Outcome.Rejected.NO_LEADER);
        }
        return look.outcome();
    }

    public void add(Look<?> look) {
        if (waiting.size() < most) {
            waiting.add(look);
        } else {
            look.onNotReadable(Outcome.Reason.OVERLOADED, Outcome.Rejected.NO_LEADER);
        }
    }

    public boolean areWaiting() {
        return !waiting.isEmpty();
    }

    /**
     * Takes the next one that its caller still waits for.
     *
     * @param commandsWait whether there is a command to be applied
     * @return null when it is a command's turn, or nobody waits
     */
    public Look<?> next(boolean commandsWait) {
        if (wasLast && commandsWait) {
            wasLast = false;
            return null;
        }
        do {
            running = waiting.poll();
        } while (running != null && running.outcome().isDone());
        wasLast = running != null;
        return running;
    }

    /** The function has returned. */
    void finished() {
        running = null;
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
