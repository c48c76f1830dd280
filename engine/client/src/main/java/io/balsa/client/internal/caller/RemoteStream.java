package io.balsa.client.internal.caller;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

import io.balsa.aeron.Endpoint;
import io.balsa.client.ClientException;
import io.balsa.client.internal.Cancellation;
import io.balsa.client.internal.message.MessageReader;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.ReplyEstimate;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.message.StreamMessages;
import io.balsa.client.internal.message.StreamMessages.Reply;
import io.balsa.raft.CommandId;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.member.StreamAgent;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.Nullable;

/**
 * Carries the attempts of one {@link StreamAgent} to the ports. A command leaves at once while few batches are under
 * way; otherwise it waits for the next answer or for many more commands, and leaves with all that came meanwhile.
 */
final class RemoteStream<R extends @Nullable Object> implements StreamAgent.DirectRoute<R> {
    private static final int FEW_BATCHES = 4;
    private static final int MAX_BATCHES = 8;
    /** So many commands are worth a request of their own, so the members work on them while the caller goes on. */
    private static final int MANY_COMMANDS = 256;
    /** A batch is closed at this length, so that one command of any allowed length still fits behind the others. */
    private static final int BATCH_BYTES = 128 << 10;
    /** The member that answered last gets this long to close a session, before any member is asked. */
    private static final long FIRST_CLOSE_NS = 300_000_000;

    private final Requester requester;
    private final Codec<R> replies;
    private final ReplyReader reader;
    private final StreamMessages.Opened opened;
    private final StreamAgent<R> agent;
    private final Queue<Attempt<R>> unsent = new ArrayDeque<>();
    private final List<Sent<R>> underWay = new ArrayList<>(MAX_BATCHES);
    private final ReplyEstimate estimate = new ReplyEstimate();
    private Endpoint lastMember;

    private static final class Attempt<R extends @Nullable Object> implements StreamAgent.Attempt {
        private final CommandId id;
        private final byte[] command;
        private final StreamAgent.Receiver<R> receiver;
        private boolean isDone;

        Attempt(CommandId id, byte[] command, StreamAgent.Receiver<R> receiver) {
            this.id = id;
            this.command = command;
            this.receiver = receiver;
        }

        void answer(SubmitOutcome<R> outcome, int replyBytes) {
            if (!isDone) {
                isDone = true;
                receiver.receive(outcome, replyBytes);
            }
        }

        @Override
        public void cancel() {
            isDone = true;
        }
    }

    private record Sent<R extends @Nullable Object>(List<Attempt<R>> attempts, CompletableFuture<Response> response) {
    }

    RemoteStream(Requester requester, Codec<R> replies, Response opening) {
        this.requester = requester;
        this.replies = replies;
        reader = new ReplyReader(requester.group());
        opened = StreamMessages.readOpened(opening.orElseThrow());
        lastMember = opening.member();
        agent = new StreamAgent<>(this, Math.min(opened.window(), StreamAgent.WINDOW), opened.maxCommandBytes(),
            opened.session());
    }

    StreamAgent<R> agent() {
        return agent;
    }

    @Override
    public CompletableFuture<SubmitOutcome<Long>> openSession() {
        final CompletableFuture<Response> asked = requester.ask(PortOperation.OPEN_STREAM, new byte[0], Long.MAX_VALUE);
        if (asked.isDone()) { // the client has too many requests under way, which ends no stream
            return CompletableFuture.completedFuture(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.OVERLOADED));
        }
        return Cancellation.passBack(asked, asked.thenApply(response -> new SubmitOutcome.Applied<>(
            response.result().index(), StreamMessages.readOpened(response.orElseThrow()).session())));
    }

    /** Asks one member first: where ports lack the operation, its word saves a round of all, and of the silent. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the actions pass every result on
    public CompletableFuture<SubmitOutcome<Long>> closeSession(long session) {
        final byte[] body =
            StreamMessages.opened(new StreamMessages.Opened(session, opened.maxCommandBytes(), opened.window()));
        final CompletableFuture<SubmitOutcome<Long>> outcome = new CompletableFuture<>();
        final CompletableFuture<Response> first =
            requester.askOnly(lastMember, PortOperation.CLOSE_STREAM, body, FIRST_CLOSE_NS);
        first.thenAccept(response -> {
            final CompletableFuture<Response> last = response.result().status() == Result.Status.ELSEWHERE
                ? requester.ask(PortOperation.CLOSE_STREAM, body, Long.MAX_VALUE) : first;
            last.thenAccept(answer -> outcome.complete(switch (answer.result().status()) {
                case DONE -> new SubmitOutcome.Applied<>(answer.result().index(), session);
                case ELSEWHERE -> new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.STOPPED);
                // The first member may still close it, while one that lags knows too low a level.
                case REFUSED -> answer.member().equals(response.member())
                    ? new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.NOT_UPGRADED)
                    : new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.TIMEOUT);
                case NOT_HERE, GONE -> new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.NOT_UPGRADED);
            }));
            Cancellation.passBack(last, outcome);
        });
        return Cancellation.passBack(first, outcome);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the action passes a cancellation on
    public CompletableFuture<SubmitOutcome<R>> submit(CommandId id, byte[] command) {
        final CompletableFuture<SubmitOutcome<R>> outcome = new CompletableFuture<>();
        final StreamAgent.Attempt attempt = send(id, command, (answer, replyBytes) -> outcome.complete(answer));
        outcome.whenComplete((answer, thrown) -> attempt.cancel());
        return outcome;
    }

    @Override
    public StreamAgent.Attempt send(CommandId id, byte[] bytes, StreamAgent.Receiver<R> receiver) {
        final Attempt<R> attempt = new Attempt<>(id, bytes, receiver);
        unsent.add(attempt);
        return attempt;
    }

    /** Ends an idle stream. Any other ends through its batches, one of which may still hold replies. */
    void onDeleted(Result refusal) {
        if (underWay.isEmpty()) {
            agent.stop(new ClientException(refusal.kind(), refusal.why()));
        }
    }

    /** Runs the agent, and sends what it has handed over. Returns whether nothing is left to do for the stream. */
    boolean doWork(long nowNs) {
        while (agent.doWork(nowNs) > 0) {
            // a session that has just been taken lets commands go
        }
        for (int place = 0; place < underWay.size();) { // removeIf allocates, and each command causes a turn
            if (cancelIfDone(underWay.get(place))) {
                underWay.remove(place);
            } else {
                place++;
            }
        }
        while (!unsent.isEmpty() && underWay.size() < (unsent.size() < MANY_COMMANDS ? FEW_BATCHES : MAX_BATCHES)) {
            sendBatch();
        }
        return agent.hasLeft();
    }

    /**
     * Cancels the batch's request if its attempts are done, and returns whether they are. The agent gives up all
     * attempts under way together, so the last of a batch stands for all.
     */
    private boolean cancelIfDone(Sent<R> batch) {
        final boolean isDone = batch.attempts.getLast().isDone;
        if (isDone) {
            batch.response.cancel(false);
        }
        return isDone;
    }

    /**
     * Returns whether a batch of this many commands and bytes takes another command. Its expected replies stay well
     * within one message, since a port drops those that do not fit.
     */
    private boolean takesMore(int commands, int bytes) {
        return commands == 0
            || (bytes < BATCH_BYTES && estimate.answerBytes(commands + 1) <= ReplyEstimate.BATCH_ANSWER_BYTES);
    }

    /** Sends the first consecutive attempts of {@code unsent} in one request, and discards cancelled ones. */
    @SuppressWarnings("FutureReturnValueIgnored") // the action answers the attempts
    private void sendBatch() {
        final int maxCommands = Math.min(unsent.size(), StreamAgent.WINDOW);
        final List<Attempt<R>> attempts = new ArrayList<>(maxCommands);
        final List<byte[]> commands = new ArrayList<>(maxCommands);
        for (int bytes = 0; takesMore(commands.size(), bytes) && !unsent.isEmpty();) {
            final Attempt<R> attempt = unsent.element();
            if (!attempt.isDone) {
                if (!attempts.isEmpty() && attempt.id.sequence() != attempts.getLast().id.sequence() + 1) {
                    break;
                }
                attempts.add(attempt);
                commands.add(attempt.command);
                bytes += attempt.command.length;
            }
            unsent.remove();
        }
        if (!attempts.isEmpty()) {
            final byte[] body = StreamMessages.batch(new StreamMessages.Batch(attempts.getFirst().id, commands));
            final CompletableFuture<Response> response = requester.ask(PortOperation.SUBMIT, body, Long.MAX_VALUE);
            underWay.add(new Sent<>(attempts, response));
            response.thenAccept(answer -> {
                try {
                    onResponse(attempts, answer);
                } catch (Throwable e) {
                    requester.fault().note(e);
                }
            });
        }
    }

    private void onResponse(List<Attempt<R>> attempts, Response response) {
        if (attempts.getLast().isDone) {
            return;
        }
        if (isRejectedAsEarly(response.result())) {
            agent.rejectAsEarly(new ClientException(response.kind(), response.result().why()));
            return;
        }
        final StreamMessages.Replies answered;
        try {
            answered = StreamMessages.readReplies(response.orElseThrow());
            MessageReader.require(answered.applied().size() <= attempts.size(), "number of replies");
        } catch (RaftException refusal) { // another member may have taken a copy, so the commands are not rejected
            agent.stop(refusal);
            // It may be the request that gives up the replies.
            attempts.getLast().answer(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.STOPPED), 0);
            return;
        }
        final int count = answered.applied().size();
        lastMember = response.member();
        estimate.learnFrom(response.result().body());
        for (int i = 0; i < count; i++) {
            final Reply reply = answered.applied().get(i);
            attempts.get(i).answer(reader.outcome(reply, replies), reply.value().length);
        }
        if (count < attempts.size() && count > 0 && !answered.expired()) {
            agent.repeatFrom(attempts.get(count).id.sequence());
        } else if (count < attempts.size()) { // the agent gives up the later attempts by itself
            // A port may have closed the session for an earlier command, whose answer then tells the caller more.
            final boolean hasExpired = answered.expired() && !awaitsAnswerBefore(attempts.getFirst().id.sequence());
            attempts.get(count).answer(new SubmitOutcome.Unknown<>(
                hasExpired ? SubmitOutcome.Cause.SESSION_EXPIRED : SubmitOutcome.Cause.TIMEOUT), 0);
        }
    }

    /** A port answers so only for the first unanswered command, and once no copy of it can be applied any more. */
    private static boolean isRejectedAsEarly(Result result) {
        return result.status() == Result.Status.REFUSED
            && result.rejection().equals(Optional.of(SubmitOutcome.Reason.NOT_UPGRADED));
    }

    private boolean awaitsAnswerBefore(long sequence) {
        return underWay.stream().map(batch -> batch.attempts.getLast())
            .anyMatch(last -> !last.isDone && last.id.sequence() < sequence);
    }
}
