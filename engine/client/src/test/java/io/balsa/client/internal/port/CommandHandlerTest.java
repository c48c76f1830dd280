package io.balsa.client.internal.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

import io.balsa.aeron.shared.ClientGrant;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.message.StreamMessages;
import io.balsa.raft.CommandId;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import org.junit.jupiter.api.Test;

/** Batches of any length, as a client without a window for replies sends them. */
class CommandHandlerTest {
    private static final String LARGE = "x".repeat(400_000);

    private final ScriptedMember member = new ScriptedMember(5, Codec.STRING);
    private final ServedGroup group =
        new ServedGroup(ScriptedMember.GROUP, 5, Duration.ofMillis(300), member::leadership, true, () -> 0, () -> 0);
    private int decoded;
    private Function<String, byte[]> encoder = Codec.STRING::encode;

    CommandHandlerTest() {
        CommandHandler.serve(group, member, Codec.<Integer>of(count -> new byte[0], bytes -> ++decoded),
            Codec.of(reply -> encoder.apply(reply), Codec.STRING::decode));
    }

    private CompletableFuture<Result> ask(PortOperation operation, byte[] body) {
        return Objects.requireNonNull(group.offer(operation.number())).handler()
            .handle(ClientGrant.WITHOUT_KEYS,
                new PortRequest(operation.number(), ScriptedMember.GROUP, OptionalLong.empty(), 0, body));
    }

    private CompletableFuture<Result> submit(long sequence, long firstUnanswered, int commands) {
        return ask(PortOperation.SUBMIT, StreamMessages.batch(new StreamMessages.Batch(
            new CommandId(77, sequence, firstUnanswered), Collections.nCopies(commands, new byte[] {'c'}))));
    }

    private static int answered(CompletableFuture<Result> result) {
        assertEquals(Result.Status.DONE, result.resultNow().status());
        return StreamMessages.readReplies(result.resultNow().body()).applied().size();
    }

    @Test
    void ofAThousandCommandsWithLargeRepliesFewAreTaken() {
        member.outcomes = (id, command) -> new SubmitOutcome.Applied<>(id.sequence(), LARGE);
        assertEquals(8, answered(submit(1, 1, 1000)));
        assertEquals(10, answered(submit(9, 9, 1000)));
        assertEquals(8 + 20, member.submitted.size());
        assertEquals(0, answered(submit(500, 19, 100)));
        assertEquals(8 + 20, member.submitted.size());
    }

    @Test
    void commandsThatFindNoRoomAreLeftUndecoded() {
        member.commandsHang = true;
        while (member.submitted.size() < member.config().maxPending() / 2) {
            assertFalse(submit(1, 1, 10).isDone());
        }
        assertTrue(submit(1, 1, 10).resultNow().isOverloaded());
        assertEquals(member.submitted.size(), decoded);
    }

    @Test
    void afterShortRepliesAWholeBatchIsTaken() {
        assertEquals(8, answered(submit(1, 1, 1000)));
        assertEquals(1000, answered(submit(9, 9, 1000)));
    }

    @Test
    void repliesThatGrowWithinABatchEndItOnceTheAnswerIsFull() {
        assertEquals(1, answered(submit(1, 1, 1)));
        member.commandsHang = true;
        final CompletableFuture<Result> result = submit(2, 2, 1000);
        final long held = member.futures.stream()
            .filter(outcome -> outcome.complete(new SubmitOutcome.Applied<>(1, LARGE))).count();
        assertEquals(16, held);
        assertEquals(10, answered(result));
    }

    /** The scripted member has applied the whole batch when the port gets the futures. */
    @Test
    void eachReplyIsEncodedOnceAndBeforeTheNextCommand() {
        final List<Integer> appliedAtEncoding = new ArrayList<>();
        encoder = reply -> {
            appliedAtEncoding.add(member.submitted.size());
            return new byte[0];
        };
        assertEquals(5, answered(submit(1, 1, 5)));
        assertEquals(List.of(1, 2, 3, 4, 5), appliedAtEncoding);
    }

    @Test
    void repliesThatComeBeforeTheFirstAreEncodedOnlyUntilTheyExceedAnAnswer() {
        assertEquals(1, answered(submit(1, 1, 1)));
        final AtomicInteger encodings = new AtomicInteger();
        encoder = reply -> {
            encodings.incrementAndGet();
            return Codec.STRING.encode(reply);
        };
        member.commandsHang = true;
        final CompletableFuture<Result> result = submit(2, 2, 1000);
        member.futures.reversed().forEach(outcome -> outcome.complete(new SubmitOutcome.Applied<>(1, LARGE)));
        assertEquals(11 + 1, encodings.get());
        assertEquals(1, answered(result));
    }

    @Test
    void anErrorOfTheCodecFailsTheRequestAndSparesTheLoop() {
        final Error error = new StackOverflowError();
        encoder = reply -> {
            throw error;
        };
        member.commandsHang = true;
        final CompletableFuture<Result> result = submit(1, 1, 1);
        assertTrue(member.futures.getFirst().complete(new SubmitOutcome.Applied<>(1, "r")));
        assertEquals(error, result.exceptionNow());
    }

    @Test
    void aCallerThatLeavesCancelsItsSubmissions() {
        member.commandsHang = true;
        submit(1, 1, 5).cancel(false);
        assertEquals(5, member.futures.stream().filter(CompletableFuture::isCancelled).count());
    }

    @Test
    void aRejectionBehindAppliedCommandsOnlyShortensTheAnswer() {
        member.outcomes = (id, command) -> id.sequence() == 3
            ? new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.OVERLOADED) : new SubmitOutcome.Applied<>(1, "r");
        final CompletableFuture<Result> result = submit(1, 1, 5);
        assertEquals(2, answered(result));
        assertFalse(StreamMessages.readReplies(result.resultNow().body()).expired());
    }

    @Test
    void aSessionWhoseCallerHasLeftIsClosed() {
        member.opening = new CompletableFuture<>();
        assertTrue(ask(PortOperation.OPEN_STREAM, new byte[0]).cancel(false));
        member.opening.complete(new SubmitOutcome.Applied<>(1, 78L));
        assertEquals(List.of(78L), member.closed);
    }
}
