package io.balsa.raft;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;

/** The callers, from any thread, that want another member to lead, and what becomes of it. */
final class HandOvers {
    /** Why it did not happen: it makes no sense to ask again soon. */
    static final String NOBODY = "no other member can lead now";

    private final RaftCore core;
    private final Queue<Asked> asked = new ConcurrentLinkedQueue<>();
    private final Queue<Asked> waiting = new ArrayDeque<>();
    private volatile boolean stopped;

    private static final class Asked {
        private final int to;
        private final CompletableFuture<Optional<String>> outcome = new CompletableFuture<>();
        private boolean begun;

        private Asked(int to) {
            this.to = to;
        }
    }

    HandOvers(RaftCore core) {
        this.core = core;
    }

    /**
     * Any thread; the future completes on the loop, or at once when the node is closed.
     *
     * @param to {@link Outcome.Rejected#NO_LEADER} for the best there is
     * @return why it did not happen; empty when this node does not lead any more
     */
    CompletableFuture<Optional<String>> ask(int to) {
        final Asked one = new Asked(to);
        asked.add(one);
        if (stopped) { // looked at after it was added: stop() either sees it or is seen here
            one.outcome.complete(Optional.of("this node is closed"));
        }
        return one.outcome;
    }

    /** Whether somebody waits whom the loop has not seen. */
    boolean areWaitedFor() {
        return !asked.isEmpty();
    }

    /** The end of a cycle. */
    void look(long nowNs) {
        if (asked.isEmpty() && waiting.isEmpty()) {
            return;
        }
        for (Asked one = asked.poll(); one != null; one = asked.poll()) {
            waiting.add(one);
        }
        waiting.removeIf(one -> one.outcome.isDone() || look(one, nowNs));
    }

    /** Returns whether it is answered. */
    private boolean look(Asked one, long nowNs) {
        if (core.role() != Role.LEADER) {
            return one.outcome.complete(one.begun ? Optional.empty() : Optional.of("this node does not lead"
                + (core.leaderId() < 0 ? ", and knows no leader" : "; ask node " + core.leaderId())));
        }
        if (!one.begun) {
            one.begun = core.administration().handOver(one.to, nowNs);
            return !one.begun && one.outcome.complete(Optional.of(whyNot(one.to)));
        }
        return core.administration().successor() < 0 && one.outcome.complete(Optional.of(
            "the other member did not take over in time, and this node still leads: try again when it has caught up"));
    }

    private String whyNot(int to) {
        final int other = core.administration().successor();
        if (other >= 0) {
            return "node " + other + " was asked to lead just now: try again when that hand-over has ended";
        }
        return to < 0 ? NOBODY : "node " + to + " is no voter that answers";
    }

    /** Whoever waits is told. */
    void stop() {
        stopped = true;
        for (Asked one = asked.poll(); one != null; one = asked.poll()) {
            waiting.add(one);
        }
        waiting.forEach(one -> one.outcome.complete(Optional.of("this node is closed")));
        waiting.clear();
    }
}
