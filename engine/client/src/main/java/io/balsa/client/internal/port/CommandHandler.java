package io.balsa.client.internal.port;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Function;

import io.balsa.aeron.shared.ClientGrant;
import io.balsa.client.internal.Cancellation;
import io.balsa.client.internal.Quota;
import io.balsa.client.internal.message.MessageReader;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.message.StreamMessages;
import io.balsa.raft.CommandId;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.shared.PortBatch;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.Nullable;

/** Serves clients' streams and sessions at a member. The group's state keeps their order, and their replies. */
public final class CommandHandler<R extends @Nullable Object> {
    /** In election timeouts: an election and the repetition after it fit, and the client has asked others by then. */
    private static final int UNWATCHED_TIMEOUTS = 4;
    /** A request about a session outlives its caller, so that the session is given back. */
    private static final Duration FOR_A_SESSION = Duration.ofSeconds(10);
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
    private static final String ENDS = ", which ends the stream: read the state, and open another";
    private static final String SAME_CODEC = "; give the client the members' codec of commands";
    private static final String BUSY = "too many commands are under way at its port";

    private final LocalMember<R> member;
    private final CommandCheck<?> commands;
    private final ReplyWriter<R> replies;
    private final HangWatch hangWatch;
    /** For callers that the port does not watch. */
    private final Duration timeout;
    private final int maxCommandBytes;
    private final int window;
    /** Leaves half of {@code maxPending} to the member's own callers. */
    private final Quota underWay;
    private final ReplySizes sizes = new ReplySizes();

    private CommandHandler(LocalMember<R> member, CommandCheck<?> commands, ReplyWriter<R> replies,
                           HangWatch hangWatch) {
        this.member = member;
        this.commands = commands;
        this.replies = replies;
        this.hangWatch = hangWatch;
        timeout = member.config().electionTimeout().multipliedBy(UNWATCHED_TIMEOUTS);
        maxCommandBytes = member.config().maxCommandBytes() - ExactlyOnce.HEADER_BYTES;
        window = member.streamWindow();
        underWay = new Quota(Math.max(1, member.config().maxPending() / 2));
        hangWatch.watch(underWay, member.config().diskStallTimeout());
    }

    /** Offers streams for the group. A command reaches the log only if {@code commands} decodes it to a value. */
    public static <R extends @Nullable Object> void serve(ServedGroup group, LocalMember<R> member, Codec<?> commands,
                                                          Codec<R> replies) {
        serve(group, member, commands, replies, (caller, command) -> true);
    }

    /** Offers streams whose decoded commands must also pass {@code check}, which takes the name of the caller's key. */
    public static <C, R extends @Nullable Object> void serve(ServedGroup group, LocalMember<R> member,
                                                             Codec<C> commands, Codec<R> replies,
                                                             BiPredicate<String, ? super C> check) {
        final CommandHandler<R> handler = new CommandHandler<>(member, new CommandCheck<>(commands, check),
            new ReplyWriter<>(group.name(), replies), group.hangWatch());
        group.on(PortOperation.OPEN_STREAM, new RecentOpenings(handler::openStream, group::nowNs))
            .onKeyed(PortOperation.SUBMIT, handler::submit).on(PortOperation.CLOSE_STREAM, handler::closeStream)
            .on(PortOperation.OPEN_SESSION, new RecentOpenings(handler::openSession, group::nowNs))
            .onKeyed(PortOperation.SUBMIT_ONCE, handler::submitOnce)
            .on(PortOperation.CLOSE_SESSION, handler::closeSession);
    }

    /** Tells the clients of a group without streams what its port lacks. */
    public static void decline(ServedGroup group) {
        final ServedGroup.Handler none = request -> completedFuture(Result.notHere("the port takes no commands for"
            + " group " + group.name() + "; give ClientPort's serve the codecs of commands and replies"));
        group.on(PortOperation.OPEN_STREAM, none).on(PortOperation.SUBMIT, none).on(PortOperation.CLOSE_STREAM, none)
            .on(PortOperation.OPEN_SESSION, none).on(PortOperation.SUBMIT_ONCE, none)
            .on(PortOperation.CLOSE_SESSION, none);
    }

    private CompletableFuture<Result> openStream(PortRequest request) {
        // The client asks the ports in turn until its timeout. A wait for the level would hold it at a lagging member.
        if (member.leadership().level() < Levels.ORDERED_COMMANDS) {
            return completedFuture(Result.elsewhere(member.foundingTrouble().orElse(member.leadership().hasLeader()
                ? "a stream needs a group of level 5: start all its founders on this release; a member that still"
                    + " catches up says this too"
                : "it knows no leader")));
        }
        return open(request);
    }

    private CompletableFuture<Result> openSession(PortRequest request) {
        return member.leadership().level() < Levels.SESSIONS ? lackOfSessions() : open(request);
    }

    private CompletableFuture<Result> lackOfSessions() {
        return completedFuture(
            Result.rejected(member.leadership().hasLeader() ? Reason.NOT_UPGRADED : Reason.NO_LEADER, false));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the action passes every result on
    private CompletableFuture<Result> open(PortRequest request) {
        if (underWay.left() <= 0) {
            return completedFuture(Result.overloaded(BUSY));
        }
        final CompletableFuture<Result> result = new CompletableFuture<>();
        underWay.hold(1, () -> member.openSession(request.isWatched() ? FOR_A_SESSION : timeout))
            .whenComplete((outcome, thrown) -> {
                if (outcome instanceof SubmitOutcome.Applied) {
                    hangWatch.onProgress();
                }
                if (thrown != null) {
                    result.completeExceptionally(thrown);
                } else if (outcome instanceof SubmitOutcome.Applied<Long> low && low.index() < request.seenIndex()) {
                    member.closeSession(low.reply(), FOR_A_SESSION);
                    result
                        .complete(Result.notHere("the group is at entry " + low.index() + ", and this client has seen "
                            + request.seenIndex() + ": it was founded again or has lost entries; open a new client"));
                } else if (!result.complete(opened(outcome)) && outcome instanceof SubmitOutcome.Applied<Long> unused) {
                    member.closeSession(unused.reply(), FOR_A_SESSION); // its caller has left, and never learns the id
                }
            });
        return result;
    }

    private Result opened(SubmitOutcome<Long> outcome) {
        if (outcome instanceof SubmitOutcome.Rejected<Long> no) {
            return Result.rejected(no.reason(), false);
        }
        return outcome instanceof SubmitOutcome.Applied<Long> opened
            ? Result.done(opened.index(),
                StreamMessages.opened(new StreamMessages.Opened(opened.reply(), maxCommandBytes, window)))
            : Result.notApplied("it opened no session", outcome);
    }

    private CompletableFuture<Result> closeStream(PortRequest request) {
        return close(StreamMessages.readOpened(request.body()).session(), CommandHandler::closed);
    }

    private CompletableFuture<Result> closeSession(PortRequest request) {
        MessageReader.require(request.body().length == Long.BYTES, "session");
        // Another member may lag, so only the leader's word on the level ends the call.
        return close(Codec.LONG.decode(request.body()), outcome -> outcome instanceof SubmitOutcome.Rejected<Long> no
            ? Result.rejected(no.reason(), no.reason() == Reason.NOT_UPGRADED && member.leadership().leads())
            : closed(outcome));
    }

    private CompletableFuture<Result> close(long session, Function<SubmitOutcome<Long>, Result> result) {
        sizes.forget(session);
        if (member.knowsNoGroup()) {
            return lackOfSessions();
        }
        return underWay.left() <= 0 ? completedFuture(Result.overloaded(BUSY))
            : underWay.hold(1, () -> member.closeSession(session, FOR_A_SESSION)).thenApply(result);
    }

    private static Result closed(SubmitOutcome<Long> outcome) {
        if (outcome instanceof SubmitOutcome.Applied<Long> closed) {
            return Result.done(closed.index(), new byte[0]);
        }
        return outcome instanceof SubmitOutcome.Rejected<Long> no && no.reason() == Reason.NOT_UPGRADED
            ? Result.refused("closing a session needs a group of level 8; the session stays until it expires")
            : Result.notApplied("it closed no session", outcome);
    }

    /** Takes the first commands of a batch, as many as there is room for. The client repeats the rest. */
    private CompletableFuture<Result> submit(ClientGrant grant, PortRequest request) {
        if (member.leadership().level() < Levels.SESSIONS) { // the stream's session proves that this member is behind
            return lackOfSessions();
        }
        final long left = underWay.left();
        if (left <= 0) {
            return completedFuture(Result.overloaded(BUSY));
        }
        final StreamMessages.Batch batch = StreamMessages.readBatch(request.body());
        final ReplySizes.Expected expected = sizes.of(batch.first().session());
        final int taken = Math.clamp(Math.min(left, expected.allowedFrom(batch.first())), 0, batch.commands().size());
        if (taken == 0) { // another member would take no more
            final StreamMessages.Replies none = new StreamMessages.Replies(List.of(), false);
            return completedFuture(Result.done(0, StreamMessages.replies(none)));
        }
        // Only these are decoded, since the port's thread serves other groups too.
        final List<byte[]> admitted = batch.commands().subList(0, taken);
        admitted.forEach(command -> check(grant, command));
        final EncodedReplies<R> encoded = new EncodedReplies<>(replies, batch.first().sequence(), taken, length -> {
            expected.accept(length);
            hangWatch.onProgress();
        });
        final PortBatch<R> ordered = new PortBatch<>(admitted, true, encoded);
        return underWay.hold(taken, () -> new BatchAnswer<>(member, batch.first(), encoded,
            submit(batch.first(), ordered, request.isWatched() ? FOREVER : timeout)).begin());
    }

    private List<CompletableFuture<SubmitOutcome<R>>> submit(CommandId first, PortBatch<R> batch, Duration limit) {
        try {
            return member.submit(first, batch, limit);
        } catch (IllegalArgumentException refusal) { // of the node's own guard
            throw new RaftException("a command cannot be read, which ends the stream: " + refusal.getMessage(),
                refusal);
        }
    }

    /** Takes one command under its caller's id. It refuses only a command that the member has not taken. */
    private CompletableFuture<Result> submitOnce(ClientGrant grant, PortRequest request) {
        if (underWay.left() <= 0) {
            return completedFuture(Result.overloaded(BUSY));
        }
        final StreamMessages.Batch batch = StreamMessages.readBatch(request.body());
        MessageReader.require(batch.commands().size() == 1, "number of commands");
        final byte[] command = batch.commands().getFirst();
        if (command.length > maxCommandBytes) {
            return completedFuture(Result.rejected(Reason.TOO_LARGE, true));
        }
        if (member.leadership().level() < Levels.SESSIONS) {
            return lackOfSessions();
        }
        commands.require(grant.name(), command, SAME_CODEC, "; send it under a key that the service allows it for");
        final CommandId id = batch.first();
        final EncodedReplies<R> encoded =
            new EncodedReplies<>(replies, id.sequence(), 1, length -> hangWatch.onProgress());
        final CompletableFuture<SubmitOutcome<R>> outcome;
        try {
            outcome = member.submit(id, new PortBatch<>(batch.commands(), false, encoded),
                request.isWatched() ? Duration.ofNanos(request.ticket().leftNs()) : timeout).getFirst();
        } catch (IllegalArgumentException refusal) { // of the node's own guard
            throw new RaftException("a command cannot be read (" + refusal.getMessage() + ")" + SAME_CODEC, refusal);
        } catch (RuntimeException | Error e) {
            return completedFuture(inDoubt(e));
        }
        return Cancellation.passBack(outcome, underWay.hold(1, () -> outcome)
            .thenCompose(ended -> answer(id, ended, encoded)).exceptionally(CommandHandler::inDoubt));
    }

    private CompletableFuture<Result> answer(CommandId id, SubmitOutcome<R> outcome, EncodedReplies<R> encoded) {
        if (encoded.early().isPresent()) {
            return completedFuture(encoded.early().get().refusal());
        }
        return outcome instanceof SubmitOutcome.Rejected<R> no
            ? completedFuture(Result.rejected(no.reason(), no.reason() == Reason.TOO_LARGE))
            : new BatchAnswer<>(member, id, encoded, List.of(completedFuture(outcome))).begin();
    }

    static Result inDoubt(Throwable thrown) {
        return Result.elsewhere("it has failed (" + thrown + "), and may have taken the command");
    }

    /** In the log, a command that the state machine cannot read would stop every member. */
    private void check(ClientGrant grant, byte[] command) {
        if (command.length > maxCommandBytes) {
            throw new RaftException("a command has " + command.length + " bytes, and this member's maxCommandBytes"
                + " allows " + maxCommandBytes + ENDS);
        }
        commands.require(grant.name(), command, ENDS, ENDS);
    }
}
