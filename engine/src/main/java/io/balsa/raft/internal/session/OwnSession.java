package io.balsa.raft.internal.session;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

import org.jspecify.annotations.Nullable;

/**
 * Numbers the commands that come without a {@code CommandId}, in a session that the member opens when it needs one.
 * Sequences go on from one such session to the next. Only the loop thread calls it.
 */
final class OwnSession {
    private static final long NONE = 0;
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

    private final PendingRuns pending;
    private final long origin;
    /** The most replies that the session may make the group keep. */
    private final int maxReplies;
    private long id = NONE;
    private long nextSequence = 1;
    /** No command of the session before this sequence is pending. The group keeps the replies from here on. */
    private long firstUnanswered = 1;
    /** The request for a session while it is pending, else null. */
    private @Nullable Submission<Long> opening;

    OwnSession(PendingRuns pending, long origin, int maxReplies) {
        this.pending = pending;
        this.origin = origin;
        this.maxReplies = maxReplies;
    }

    long id() {
        return id;
    }

    boolean isOpen() {
        return id != NONE;
    }

    long firstUnanswered() {
        return firstUnanswered;
    }

    boolean hasRoom() {
        return isOpen() && nextSequence - firstUnanswered < maxReplies;
    }

    /** Returns the sequence for a command that becomes pending now. The session must have room. */
    long takeSequence() {
        return nextSequence++;
    }

    /** Frees the room before the first pending command. */
    void advance() {
        firstUnanswered = pending.lowest(id, firstUnanswered, nextSequence);
    }

    boolean needsRequest() {
        return !isOpen() && opening == null;
    }

    /** Returns the request to open the session, which the caller must make pending. */
    Submission<Long> request() {
        opening = Submission.ofSession(FOREVER);
        opening.bypassesQueue = true;
        return opening;
    }

    boolean isRequestedBy(SubmissionRun run) {
        return opening != null && run.firstTicket == opening.ticket;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // no caller waits for this request
    void dropRequest() {
        if (opening != null) {
            pending.remove(pending.withRequest(origin, opening.ticket), 0);
            opening = null;
        }
    }

    void onOpened(long session) {
        id = session;
        opening = null;
    }

    /** Forgets {@code session}, unless a newer one has replaced it. */
    void onExpired(long session) {
        if (session == id) {
            id = NONE;
        }
    }

    /** Forgets the open session, and returns the request to close it. */
    Submission<Long> close() {
        final Submission<Long> close = Submission.ofClose(id, FOREVER);
        close.bypassesQueue = true;
        id = NONE;
        return close;
    }

    /** Asserts the invariants in constant time. Returns true, so that the call can stand in an assertion. */
    boolean checkState() {
        assert opening == null || pending.withRequest(origin, opening.ticket) != null
            : "the request for the own session is pending";
        assert opening == null || !isOpen() : "a member opens a session only while it has none";
        assert nextSequence - firstUnanswered <= maxReplies : "the own session keeps to its share of replies";
        return true;
    }
}
