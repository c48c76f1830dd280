package io.balsa.client.internal.port;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReferenceArray;

import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.message.StreamMessages;
import io.balsa.client.internal.message.StreamMessages.Reply;
import io.balsa.raft.CommandId;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import org.jspecify.annotations.Nullable;

/**
 * Collects the replies of one batch into its answer, as they come. Once the answer is full, a command has failed or the
 * caller has left, it cancels the other submissions; so it holds one message and a few replies at most.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the actions pass every result on
final class BatchAnswer<R extends @Nullable Object> {
    /** Is made beforehand. It proves nothing about the commands, so the client repeats them. */
    private static final Result NO_MEMORY = Result.elsewhere("its port had no memory for the answer");
    /** It looks at the outcomes after so many, so most need no action of their own. */
    private static final int STRIDE = 8;
    /** The bytes that one answer has for its replies, including their headers. */
    private static final int ROOM = Result.MAX_BODY - StreamMessages.REPLIES_HEADER;

    private final LocalMember<R> member;
    private final CommandId first;
    private final EncodedReplies<R> replies;
    /** Null for those that are taken or cancelled. */
    private final AtomicReferenceArray<@Nullable CompletableFuture<SubmitOutcome<R>>> outcomes;
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private final List<Reply> applied;
    private int room = ROOM;
    private long index;
    private boolean lacksIndex;

    BatchAnswer(LocalMember<R> member, CommandId first, EncodedReplies<R> replies,
                List<CompletableFuture<SubmitOutcome<R>>> submitted) {
        this.member = member;
        this.first = first;
        this.replies = replies;
        outcomes = new AtomicReferenceArray<>(submitted.size());
        for (int place = 0; place < submitted.size(); place++) {
            outcomes.setPlain(place, submitted.get(place));
        }
        applied = new ArrayList<>(submitted.size());
    }

    /** Returns the answer. Cancelling it cancels the submissions. */
    CompletableFuture<Result> begin() {
        result.whenComplete((answer, thrown) -> {
            if (thrown != null) {
                cancelRest();
            }
        });
        collect();
        return result;
    }

    private void collect() {
        try {
            takeOutcomes();
        } catch (RuntimeException | Error e) { // a future would swallow it, and the client wait
            try {
                result.completeExceptionally(e);
            } catch (OutOfMemoryError again) {
                result.complete(NO_MEMORY);
            }
        }
    }

    private void takeOutcomes() {
        while (applied.size() < outcomes.length()) {
            final int place = applied.size();
            final CompletableFuture<SubmitOutcome<R>> next = outcomes.get(place);
            if (next == null || result.isDone()) {
                return;
            }
            if (!next.isDone()) {
                final CompletableFuture<?> later = outcomes.get(Math.min(place + STRIDE, outcomes.length()) - 1);
                (later == null || later.isDone() ? next : later).whenComplete((outcome, thrown) -> collect());
                return;
            }
            outcomes.setRelease(place, null);
            if (!take(next.join())) {
                return;
            }
        }
        finish(false);
    }

    /** Returns false where the answer ends before this outcome. The client then repeats the rest. */
    private boolean take(SubmitOutcome<R> outcome) {
        final Reply reply;
        if (outcome instanceof SubmitOutcome.Applied<R> done) {
            reply = replies.take(applied.size()); // later commands may have changed done.reply()
            index = Math.max(index, done.index());
        } else if (isUnknown(outcome, SubmitOutcome.Cause.REPLY_GONE)) {
            reply = Reply.LOST;
            lacksIndex = true;
        } else if (replies.early().isPresent()) {
            answerEarly(replies.early().get());
            return false;
        } else if (applied.isEmpty()
            && (outcome instanceof SubmitOutcome.Rejected || isUnknown(outcome, SubmitOutcome.Cause.STOPPED))) {
            cancelRest();
            result.complete(Result.notApplied("it takes no commands now", outcome));
            return false;
        } else {
            finish(isUnknown(outcome, SubmitOutcome.Cause.SESSION_EXPIRED));
            return false;
        }
        if (reply == null || StreamMessages.REPLY_HEADER + reply.value().length > room) {
            finish(false);
            return false;
        }
        room -= StreamMessages.REPLY_HEADER + reply.value().length;
        applied.add(reply);
        return true;
    }

    /** The stream ends only once the client has the replies of all earlier commands, and repeats this one. */
    private void answerEarly(EarlyCommand early) {
        if (first.sequence() > first.firstUnanswered()) {
            finish(false);
            return;
        }
        early.endStream(member, first.session()).whenComplete((answer, thrown) -> {
            if (thrown == null) {
                result.complete(answer);
            } else {
                result.completeExceptionally(thrown);
            }
        });
    }

    private static boolean isUnknown(SubmitOutcome<?> outcome, SubmitOutcome.Cause cause) {
        return outcome instanceof SubmitOutcome.Unknown<?> unknown && unknown.cause() == cause;
    }

    private void finish(boolean expired) {
        cancelRest();
        final byte[] body = StreamMessages.replies(new StreamMessages.Replies(applied, expired));
        if (!lacksIndex) {
            result.complete(Result.done(index, body));
            return;
        }
        // An outcome without a reply names no index, and the client's later queries must see that command too.
        member.look(() -> true, Reading.STALE).whenComplete((look, thrown) -> result.complete(
            look instanceof LookOutcome.Seen<Boolean> seen ? Result.done(Math.max(index, seen.index()), body)
                : Result.elsewhere("it cannot read now: " + (thrown == null ? look : thrown))));
    }

    /** Cancels from the last one back, so the member sends no command behind a gap. */
    private void cancelRest() {
        CancellationException cancelled = null; // cancel() makes a stack trace for each
        for (int place = outcomes.length() - 1; place >= 0; place--) {
            final CompletableFuture<?> outcome = outcomes.get(place);
            if (outcome == null) {
                return;
            }
            outcomes.setRelease(place, null);
            cancelled = cancelled == null ? new CancellationException() : cancelled;
            outcome.completeExceptionally(cancelled);
        }
    }
}
