package io.balsa.raft.internal.call;

import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.Outcome;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.thread.Mailbox;
import io.balsa.raft.internal.thread.WholeQueue;

/** Queues transfers of leadership and reports their outcomes. */
public final class HandOvers {
    /** The outcome for a caller that has stopped waiting. */
    public static final Optional<String> PENDING =
        Optional.of("the other member has not taken over yet, and may still do so");
    private static final Optional<String> CLOSED = Optional.of("this node is closed");

    private final RaftCore core;
    private final Mailbox<Request> asked = new Mailbox<>(one -> one.outcome.complete(CLOSED));
    private final Queue<Request> waiting = new WholeQueue<>();

    /** Represents one request for a leadership transfer. */
    public static final class Request {
        private final int to;
        private final boolean isOffer;
        private final CompletableFuture<Optional<String>> outcome = new CompletableFuture<>();
        private boolean begun;
        private long begunNs;
        private volatile boolean worthRepeating = true;

        private Request(int to, boolean isOffer) {
            this.to = to;
            this.isOffer = isOffer;
        }

        /**
         * Returns a future of the reason for a failure. It is empty if the transfer began and this node no longer
         * leads.
         */
        public CompletableFuture<Optional<String>> outcome() {
            return outcome;
        }

        /**
         * Returns whether a new request might succeed where this one has failed. It is false after a success, and if
         * the request named no successor and no other member can lead.
         */
        public boolean isWorthRepeating() {
            return worthRepeating;
        }
    }

    public HandOvers(RaftCore core) {
        this.core = core;
    }

    /**
     * Queues a transfer to node {@code to}, or to the best successor if {@code to} is
     * {@link Outcome.Rejected#NO_LEADER}. Any thread may call it. The outcome completes on the loop, or at once if the
     * node is closed.
     */
    public Request ask(int to) {
        return post(new Request(to, false));
    }

    /** Works as {@link #ask}, but fails if node {@code to} has lately stalled, or has a much slower disk. */
    public Request offer(int to) {
        return post(new Request(to, true));
    }

    private Request post(Request one) {
        asked.post(one);
        return one;
    }

    /** Returns whether a request waits that the loop has not taken yet. */
    public boolean areWaitedFor() {
        return !asked.isEmpty();
    }

    /** Begins the requested transfers, and answers those that have ended. It is called in every cycle. */
    public void poll(long nowNs) {
        if (asked.isEmpty() && waiting.isEmpty()) {
            return;
        }
        asked.drainTo(waiting);
        waiting.removeIf(one -> one.outcome.isDone() || poll(one, nowNs));
    }

    /**
     * Returns whether the request is answered. A transfer that has begun succeeds once this node no longer leads,
     * whoever leads next.
     */
    private boolean poll(Request one, long nowNs) {
        if (core.role() != Role.LEADER) {
            one.worthRepeating = !one.begun;
            return one.outcome.complete(one.begun ? Optional.empty() : Optional.of("this node does not lead"
                + (core.leaderId() < 0 ? ", and knows no leader" : "; ask node " + core.leaderId())));
        }
        if (!one.begun) {
            one.begunNs = nowNs;
            one.begun = one.isOffer ? core.administration().offerLeadership(one.to, nowNs)
                : core.administration().handOver(one.to, nowNs);
            return !one.begun && one.outcome.complete(Optional.of(whyNot(one)));
        }
        return core.administration().successor() < 0 && one.outcome.complete(Optional.of(whyGivenUp(one)));
    }

    private String whyGivenUp(Request one) {
        return core.administration().hasCalledSuccessorSince(one.begunNs)
            ? "the other member was told to take over and has not done so in time, but it may still depose this one:"
                + " check its disk and its link, and ask who leads before you try again"
            : "the other member did not take over in time, and this one still leads: try again when it has caught up";
    }

    /** Returns why the transfer could not begin, and records whether it is worth repeating. */
    private String whyNot(Request one) {
        final int other = core.administration().successor();
        if (other >= 0) {
            return "node " + other + " was asked to lead just now: try again when that hand-over has ended";
        }
        one.worthRepeating = one.to >= 0;
        return one.to < 0 ? "no other member can lead now" : "node " + one.to + " is no voter that answers";
    }

    /** Refuses new requests, and answers all callers. */
    public void stop() {
        asked.close();
        waiting.forEach(one -> one.outcome.complete(CLOSED));
        waiting.clear();
    }
}
