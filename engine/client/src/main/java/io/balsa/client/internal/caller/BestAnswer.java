package io.balsa.client.internal.caller;

import java.util.stream.Stream;

import io.balsa.client.internal.message.MalformedException;
import io.balsa.client.internal.message.StreamMessages;
import io.balsa.client.internal.message.StreamMessages.Reply;

/**
 * Keeps the answer with the most replies to a request's commands, and decides whether to wait for a better one. A
 * member that is asked later may have dropped replies that an earlier one is still sending.
 */
final class BestAnswer {
    private final CallContext context;
    private final Request request;
    private final Copies copies;
    private final long firstNs;
    private Response best;

    /** Tells what the client's other calls still wait for. */
    interface OtherCalls {
        /** Returns whether the answer to a batch before request {@code number} may be queued behind a long message. */
        boolean mayBeQueuedBefore(long number);
    }

    BestAnswer(CallContext context, Request request, Copies copies, Response first, long nowNs) {
        this.context = context;
        this.request = request;
        this.copies = copies;
        best = first;
        firstNs = nowNs;
    }

    Response get() {
        return best;
    }

    void offer(Response done) {
        if (keptReplies(done) >= keptReplies(best)) {
            best = done;
        }
    }

    /** Returns whether a better answer may still come, within the caller's time and that of a batch. */
    boolean isWorthWaiting(OtherCalls others, long nowNs) {
        return request.leftNs(nowNs) > 0
            && nowNs - firstNs < CallPolicy.TIMEOUTS_OF_A_BATCH * context.electionTimeoutNs()
            && wouldLoseReplies(others, nowNs);
    }

    /**
     * Returns whether ending now would give up replies that a port may have queued: those that {@code best} lacks, or
     * those of earlier batches, which a stream cancels after an empty answer. A lost reply is final, so for that each
     * port that owes an answer gets an election timeout to begin its transfer.
     */
    private boolean wouldLoseReplies(OtherCalls others, long nowNs) {
        if (copies.isAnswerOwed() && replyKinds(best).anyMatch(Reply.Kind.LOST::equals)) {
            return nowNs - firstNs < context.electionTimeoutNs() || copies.isOwingPortTransferring();
        }
        if (copies.mayBeQueued()) {
            return keptReplies(best) < StreamMessages.countCommands(request.body());
        }
        return request.policy().isOfStream() && best.result().body().length == StreamMessages.REPLIES_HEADER
            && others.mayBeQueuedBefore(request.number());
    }

    private static long keptReplies(Response done) {
        return replyKinds(done).filter(kind -> kind != Reply.Kind.LOST).count();
    }

    /** Returns the kind of each reply in an answer to commands, or none if the answer is malformed. */
    private static Stream<Reply.Kind> replyKinds(Response done) {
        try {
            return StreamMessages.readReplies(done.result().body()).applied().stream().map(Reply::kind);
        } catch (MalformedException unreadable) { // the caller reports it
            return Stream.empty();
        }
    }
}
