package io.balsa.raft.internal;

import java.util.concurrent.CompletableFuture;

import io.balsa.raft.internal.call.Changes;
import io.balsa.raft.internal.call.Proposals;
import io.balsa.raft.internal.session.Streams;
import io.balsa.raft.internal.session.Submissions;

/**
 * Drains a member at an orderly stop: refuses new commands and membership changes, and reports when all earlier
 * ones have their outcomes.
 */
public final class Drain {
    private final Proposals<?> proposals;
    /** This field and {@code streams} are null if the state machine has no sessions. */
    private final Submissions submissions;
    private final Streams streams;
    private final Changes changes;
    private final CompletableFuture<Boolean> over = new CompletableFuture<>();
    private volatile boolean begun;

    /** Creates the drain. {@code sessions} is null if the state machine has no sessions. */
    Drain(CallParts<?> calls, SessionParts<?> sessions) {
        proposals = calls.proposals;
        changes = calls.changes;
        submissions = sessions == null ? null : sessions.submissions;
        streams = sessions == null ? null : sessions.streams;
    }

    /**
     * Refuses new commands and changes. Returns a new future, which completes with true once the earlier ones have
     * their outcomes or the node ends. Any thread may call it.
     */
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

    /**
     * Completes a drain that has begun once nothing is outstanding, and then closes the member's own session. The loop
     * calls it in every cycle. A command that raced with {@code begin} is rejected.
     */
    void poll() {
        if (begun && !over.isDone() && proposals.finishCommands()
            && (submissions == null || (submissions.size() == 0 && streams.haveEnded())) && changes.areSettled()) {
            over.complete(true);
        }
        if (begun && over.isDone() && submissions != null) {
            submissions.closeOwnSession();
        }
    }

    /** Completes the futures of {@link #begin} at once, because the node ends. */
    void stop() {
        over.complete(true);
    }
}
