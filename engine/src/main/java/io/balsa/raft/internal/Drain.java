package io.balsa.raft.internal;

import java.util.concurrent.CompletableFuture;

import io.balsa.raft.internal.call.Changes;
import io.balsa.raft.internal.call.Proposals;
import io.balsa.raft.internal.session.Streams;
import io.balsa.raft.internal.session.Submissions;

/** Begins an orderly stop: refuses new commands and changes, and tells when all earlier ones have their outcomes. */
public final class Drain {
    private final Proposals<?> proposals;
    /** Both null where the state machine has no sessions. */
    private final Submissions submissions;
    private final Streams streams;
    private final Changes changes;
    private final CompletableFuture<Boolean> over = new CompletableFuture<>();
    private volatile boolean begun;

    /** Takes null as {@code sessions} where the state machine has none. */
    Drain(CallParts<?> calls, SessionParts<?> sessions) {
        proposals = calls.proposals;
        changes = calls.changes;
        submissions = sessions == null ? null : sessions.submissions;
        streams = sessions == null ? null : sessions.streams;
    }

    /** Returns a future of the caller's own, which also completes when the node ends. Any thread. */
    public CompletableFuture<Boolean> begin() {
        proposals.refuseCommands();
        changes.refuseMore();
        if (submissions != null) {
            submissions.refuseMore();
            streams.refuseMore();
        }
        begun = true;
        return over.copy();
    }

    boolean hasBegun() {
        return begun;
    }

    /** Called by the loop in every cycle. */
    void poll() {
        if (begun && !over.isDone() && proposals.finishCommands()
            && (submissions == null || (submissions.size() == 0 && streams.haveEnded())) && changes.areSettled()) {
            over.complete(true);
        }
        if (begun && over.isDone() && submissions != null) {
            submissions.closeOwnSession();
        }
    }

    void stop() {
        over.complete(true);
    }
}
