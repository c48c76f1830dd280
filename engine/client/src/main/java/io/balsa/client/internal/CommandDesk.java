package io.balsa.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

import io.balsa.client.internal.StreamMessages.Reply;
import io.balsa.raft.CommandId;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.Nullable;

/** Submits the commands of clients' streams at a member. The group's state keeps their order, so this keeps nothing. */
public final class CommandDesk<R extends @Nullable Object> {
    /** In election timeouts: an election and the repetition after it fit, and the client has asked others by then. */
    private static final int PATIENCE = 4;
    private static final String ENDS = ", which ends the stream: read the state, and open another";
    private static final String BUSY = "too many commands are under way at its port";

    private final LocalMember<R> member;
    private final Codec<?> commands;
    private final Codec<R> replies;
    private final Duration timeout;
    private final int maxCommandBytes;
    private final int window;
    /** Leaves half of {@code maxPending} to the member's own callers. */
    private final Quota underWay;

    private CommandDesk(LocalMember<R> member, Codec<?> commands, Codec<R> replies) {
        this.member = member;
        this.commands = commands;
        this.replies = replies;
        timeout = member.config().electionTimeout().multipliedBy(PATIENCE);
        maxCommandBytes = member.config().maxCommandBytes() - ExactlyOnce.HEADER_BYTES;
        window = member.streamWindow();
        underWay = new Quota(Math.max(1, member.config().maxPending() / 2));
    }

    /** Offers streams for the group. A command reaches the log only if {@code commands} decodes it to a value. */
    public static <R extends @Nullable Object> void serve(ServedGroup group, LocalMember<R> member, Codec<?> commands,
                                                          Codec<R> replies) {
        final CommandDesk<R> desk = new CommandDesk<>(member, commands, replies);
        group.on(PortOperation.OPEN_STREAM, request -> desk.open()).on(PortOperation.SUBMIT, desk::submit);
    }

    /** Tells the clients of a group without streams what its port lacks. */
    public static void decline(ServedGroup group) {
        final ServedGroup.Handler none = request -> completedFuture(Result.notHere("the port takes no commands for"
            + " group " + group.name() + "; give ClientPort's serve the codecs of commands and replies"));
        group.on(PortOperation.OPEN_STREAM, none).on(PortOperation.SUBMIT, none);
    }

    private CompletableFuture<Result> open() {
        if (member.leadership().level() < Levels.ORDERED_COMMANDS) { // a new group is about to rise
            return completedFuture(Result.elsewhere(member.leadership().hasLeader()
                ? "a stream needs a group of level 5: run this version on all members, then `member upgrade`; a member"
                    + " that still catches up says this too"
                : "it knows no leader"));
        }
        return underWay.left() <= 0 ? completedFuture(Result.elsewhere(BUSY))
            : underWay.hold(1, () -> member.openSession(timeout)).thenApply(this::opened);
    }

    private Result opened(SubmitOutcome<Long> outcome) {
        return outcome instanceof SubmitOutcome.Applied<Long> opened
            ? Result.done(opened.index(),
                StreamMessages.opened(new StreamMessages.Opened(opened.reply(), maxCommandBytes, window)))
            : Result.elsewhere("it opened no session: " + outcome);
    }

    private CompletableFuture<Result> submit(PortRequest request) {
        final StreamMessages.Batch batch = StreamMessages.readBatch(request.body());
        batch.commands().forEach(this::check);
        final int taken = (int) Math.min(batch.commands().size(), underWay.left()); // the client repeats the rest
        return taken <= 0 ? completedFuture(Result.elsewhere(BUSY))
            : underWay.hold(taken, () -> submit(batch.first(), batch.commands().subList(0, taken)));
    }

    private CompletableFuture<Result> submit(CommandId first, List<byte[]> batch) {
        final List<CompletableFuture<SubmitOutcome<R>>> outcomes;
        try {
            outcomes = member.submitInOrder(first, batch, timeout);
        } catch (IllegalArgumentException refusal) { // of the node's own guard
            throw new RaftException("a command cannot be read, which ends the stream: " + refusal.getMessage(),
                refusal);
        }
        return outcomes.getLast() // mostly the others have ended before it, and need no action of their own
            .thenCompose(last -> CompletableFuture.allOf(
                outcomes.stream().filter(outcome -> !outcome.isDone()).toArray(CompletableFuture<?>[]::new)))
            .thenCompose(all -> outcomes.stream()
                .anyMatch(outcome -> isUnknown(outcome.resultNow(), SubmitOutcome.Cause.REPLY_GONE))
                    ? resultAtAppliedIndex(outcomes) : completedFuture(result(outcomes, 0)));
    }

    /** An outcome without a reply names no index, and the client's later queries must see that command too. */
    private CompletableFuture<Result> resultAtAppliedIndex(List<CompletableFuture<SubmitOutcome<R>>> outcomes) {
        return member.look(() -> true, Reading.STALE).thenApply(look -> look instanceof LookOutcome.Seen<Boolean> seen
            ? result(outcomes, seen.index()) : Result.elsewhere("it cannot read now: " + look));
    }

    /** In the log, a command that the state machine cannot read would stop every member. */
    private void check(byte[] command) {
        if (command.length > maxCommandBytes) {
            throw new RaftException("a command has " + command.length + " bytes, and this member's maxCommandBytes"
                + " allows " + maxCommandBytes + ENDS);
        }
        try {
            // A codec may change its input.
            Objects.requireNonNull(commands.decodeStrictly(command.clone()), "it is null");
        } catch (RuntimeException | StackOverflowError e) {
            throw new RaftException("a command cannot be read (" + e + ")" + ENDS, e);
        }
    }

    private Result result(List<CompletableFuture<SubmitOutcome<R>>> outcomes, long leastIndex) {
        final List<Reply> applied = new ArrayList<>(outcomes.size());
        int room = Result.MAX_BODY - StreamMessages.REPLIES_HEADER;
        long index = leastIndex;
        boolean expired = false;
        for (final CompletableFuture<SubmitOutcome<R>> future : outcomes) {
            final SubmitOutcome<R> outcome = future.resultNow();
            final Reply reply;
            if (outcome instanceof SubmitOutcome.Applied<R> done) {
                reply = encode(done);
                index = Math.max(index, done.index());
            } else if (isUnknown(outcome, SubmitOutcome.Cause.REPLY_GONE)) {
                reply = Reply.LOST;
            } else if (applied.isEmpty()
                && (outcome instanceof SubmitOutcome.Rejected || isUnknown(outcome, SubmitOutcome.Cause.STOPPED))) {
                return Result.elsewhere("it takes no commands now: " + outcome);
            } else {
                expired = isUnknown(outcome, SubmitOutcome.Cause.SESSION_EXPIRED);
                break;
            }
            room -= StreamMessages.REPLY_HEADER + reply.value().length;
            if (room < 0) {
                break; // the client repeats the rest, and the session has kept their replies
            }
            applied.add(reply);
        }
        return Result.done(index, StreamMessages.replies(new StreamMessages.Replies(applied, expired)));
    }

    private static boolean isUnknown(SubmitOutcome<?> outcome, SubmitOutcome.Cause cause) {
        return outcome instanceof SubmitOutcome.Unknown<?> unknown && unknown.cause() == cause;
    }

    private Reply encode(SubmitOutcome.Applied<R> applied) {
        if (applied.reply() == null) {
            return new Reply(applied.index(), Reply.Kind.NULL, Reply.LOST.value());
        }
        try {
            final byte[] value = replies.encode(applied.reply());
            return value.length > Result.MAX_BODY - StreamMessages.REPLIES_HEADER - StreamMessages.REPLY_HEADER
                ? Reply.LOST : new Reply(applied.index(), Reply.Kind.VALUE, value);
        } catch (RuntimeException unwritable) { // the command is applied all the same
            return Reply.LOST;
        }
    }
}
