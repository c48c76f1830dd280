package io.balsa.client.internal.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.balsa.aeron.shared.ClientGrant;
import io.balsa.client.internal.message.EventMessages;
import io.balsa.client.internal.message.PollRounds;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.QueryMessages;
import io.balsa.client.internal.message.Result;
import io.balsa.raft.Events;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Codec;
import io.balsa.typed.StateQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks what a port holds when one event wakes many consumers. */
class WokenConsumersTest {
    private final ScriptedMember member = new ScriptedMember(5, Codec.STRING);
    private final StateQueue<String> queue = StateQueue.of(String.class);

    @BeforeEach
    void serve() {
        member.queries.addEvents("news", Codec.STRING, queue);
    }

    private CompletableFuture<Result> ask(PortOperation operation, String name, byte[] question) {
        final byte[] body = QueryMessages.query(new QueryMessages.Asked(name, Reading.STALE, question));
        final PortRequest request =
            new PortRequest(operation.number(), ScriptedMember.GROUP, OptionalLong.empty(), 0, body);
        return member.ask(ClientGrant.WITHOUT_KEYS, request.encode())
            .thenApply(bytes -> PortAnswer.decode(bytes).result());
    }

    private CompletableFuture<Result> consume() {
        return ask(PortOperation.POLL, "news", EventMessages.CURSORS.encode(Events.Cursor.START));
    }

    private void runPool() {
        while (!member.pool.isEmpty()) {
            member.pool.removeFirst().run();
        }
    }

    private static boolean hasEvents(CompletableFuture<Result> answer) {
        assertEquals(Result.Status.DONE, answer.resultNow().status());
        return !PollRounds.isNothing(answer.resultNow());
    }

    @Test
    void theyLeaveQueriesTheirRoomAndHaveABoundOfTheirOwn() {
        final List<CompletableFuture<Result>> consumers = Stream.generate(this::consume).limit(4096).toList();
        queue.offer("ada");
        assertFalse(consumers.stream().anyMatch(CompletableFuture::isDone));
        assertEquals(Result.Status.DONE, ask(PortOperation.QUERY, "echo", new byte[] {'x'}).resultNow().status());
        assertTrue(consume().resultNow().isOverloaded());
        runPool();
        assertTrue(consumers.stream().allMatch(WokenConsumersTest::hasEvents));
    }

    @Test
    void theirBatchesStayWithinTheQuotaUntilThePortTakesThem() {
        final List<CompletableFuture<Result>> consumers = Stream.generate(this::consume).limit(20).toList();
        queue.offer("x".repeat(1 << 20));
        runPool();
        assertEquals(8, consumers.stream().filter(WokenConsumersTest::hasEvents).count());

        member.onTime();
        final CompletableFuture<Result> again = consume();
        runPool();
        assertTrue(hasEvents(again));
    }
}
