package io.balsa.client.internal.caller;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.balsa.client.ClientException;
import io.balsa.client.ClientException.Kind;
import io.balsa.client.internal.Cancellation;
import io.balsa.client.internal.Quota;
import io.balsa.client.internal.message.MalformedException;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.message.StreamMessages;
import io.balsa.raft.CommandId;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.SubmitOutcome.Cause;
import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.Codec;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls of a client that names its commands itself. It keeps nothing of a session, so any client can go on
 * with one. A call is rejected, or fails, only if the ports have refused every copy of it. For one thread at a time.
 */
final class RemoteSessions {
    /** Applications may have configured their logging with this name. */
    private static final String LOGGER_NAME = "io.balsa.client.internal.RemoteSessions";
    private static final int MAX_BYTES = 16 << 20;
    /** What a command under way counts beside its own bytes. */
    private static final int BYTES_BESIDE = 4 << 10;

    private final Requester requester;
    private final ReplyReader reader;
    private final Quota underWay = new Quota(MAX_BYTES);
    private boolean hasWarned;

    RemoteSessions(Requester requester) {
        this.requester = requester;
        reader = new ReplyReader(requester.group());
    }

    CompletableFuture<SubmitOutcome<Long>> open(long timeoutNs) {
        final CompletableFuture<Response> asked = requester.ask(PortOperation.OPEN_SESSION, new byte[0], timeoutNs);
        return Cancellation.passBack(asked, asked.thenApply(response -> {
            final Result result = response.result();
            return switch (result.status()) {
                case DONE ->
                    new SubmitOutcome.Applied<>(result.index(), StreamMessages.readOpened(result.body()).session());
                case ELSEWHERE -> failure("openSession", response);
                // A session that another copy has opened is of no use, so the refusal tells the caller more.
                case NOT_HERE, REFUSED, GONE -> throw refusal("openSession", response);
            };
        }));
    }

    CompletableFuture<SubmitOutcome<Long>> close(long session, long timeoutNs) {
        return requester.ask(PortOperation.CLOSE_SESSION, Codec.LONG.encode(session), timeoutNs)
            .thenApply(response -> response.isDone() ? new SubmitOutcome.Applied<>(response.result().index(), session)
                : failure("closeSession", response));
    }

    <R extends @Nullable Object> CompletableFuture<SubmitOutcome<R>> submit(CommandId id, byte[] command,
                                                                            Codec<R> replies, long timeoutNs) {
        final byte[] body = StreamMessages.batch(new StreamMessages.Batch(id, List.of(command)));
        if (body.length > Result.MAX_BODY) {
            return rejected(Reason.TOO_LARGE);
        }
        if (underWay.left() <= 0) {
            return rejected(Reason.OVERLOADED);
        }
        final CompletableFuture<Response> asked =
            underWay.hold(BYTES_BESIDE + body.length, () -> requester.submitOnce(body, timeoutNs));
        return Cancellation.passBack(asked, asked.handle((response, thrown) -> {
            if (thrown instanceof Error) {
                requester.fault().note(thrown);
            }
            if (thrown != null) { // a copy may have left before
                return new SubmitOutcome.Unknown<>(Cause.STOPPED);
            }
            return response.isDone() ? outcome(response.result(), replies) : failure("submit", response);
        }));
    }

    static <R extends @Nullable Object> CompletableFuture<SubmitOutcome<R>> rejected(Reason reason) {
        return CompletableFuture.completedFuture(new SubmitOutcome.Rejected<>(reason));
    }

    private <R extends @Nullable Object> SubmitOutcome<R> outcome(Result done, Codec<R> replies) {
        try {
            final StreamMessages.Replies answered = StreamMessages.readReplies(done.body());
            return answered.applied().isEmpty()
                ? new SubmitOutcome.Unknown<>(answered.expired() ? Cause.SESSION_EXPIRED : Cause.TIMEOUT)
                : reader.outcome(answered.applied().getFirst(), replies);
        } catch (MalformedException | Error e) { // an exception would tell the caller that the call had no effect
            warnOnce("an answer of group " + requester.group() + " cannot be read (" + e + ")");
            return new SubmitOutcome.Unknown<>(Cause.STOPPED);
        }
    }

    private <R extends @Nullable Object> SubmitOutcome<R> failure(String call, Response response) {
        if (response.mayHaveEffect()) {
            final boolean isLate = response.kind() == Kind.TIMEOUT || response.kind() == Kind.OVERLOADED;
            if (response.result().status() != Result.Status.ELSEWHERE) {
                warnOnce(call + " was refused after a copy had left (" + response.result().why() + ")");
            }
            return new SubmitOutcome.Unknown<>(isLate ? Cause.TIMEOUT : Cause.STOPPED);
        }
        return new SubmitOutcome.Rejected<>(switch (response.kind()) {
            case OVERLOADED -> Reason.OVERLOADED;
            case CLOSED -> Reason.STOPPED;
            case INTERRUPTED -> Reason.INTERRUPTED;
            // To the caller, STOPPED means its own client.
            case TIMEOUT -> response.result().rejection().filter(why -> why != Reason.STOPPED).orElse(Reason.NO_LEADER);
            case FAILED -> response.result().rejection().orElseThrow(() -> refusal(call, response));
            case FORBIDDEN, NOT_SERVED -> throw refusal(call, response);
        });
    }

    /** An outcome has no room for the reason. */
    private void warnOnce(String event) {
        if (!hasWarned) {
            hasWarned = true;
            GuardedLogger.of(LOGGER_NAME).log(System.Logger.Level.WARNING,
                event + ": such calls end as Unknown; remove the cause, and repeat them");
        }
    }

    private static ClientException refusal(String call, Response response) {
        return new ClientException(response.kind(), call + ": " + response.result().why());
    }
}
