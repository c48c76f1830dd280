package io.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.balsa.aeron.shared.ClientGrant;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.QueryMessages;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.port.Dispatcher;
import io.balsa.client.internal.port.LocalMember;
import io.balsa.client.internal.port.QueryHandler;
import io.balsa.client.internal.port.ServedGroup;
import io.balsa.harness.Poll;
import io.balsa.node.LocalGroup;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Codec;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which thread of a real member sends a query's answer. */
@Tag("system")
final class QueryThreadsTest {
    private static final String NAME = "repeat";

    private final Dispatcher port = new Dispatcher(List.of());
    /** Holds the functions back, since the asking thread itself would send an answer that is ready at once. */
    private volatile CompletableFuture<Boolean> gate = new CompletableFuture<>();
    private LocalGroup<TypedNode<Tally.Add, Long>> members;

    private record Answer(Thread sender, Result result) {
    }

    @BeforeEach
    void serve(@TempDir Path dir) {
        members = LocalGroup.start(1, dir, member -> TypedNode.start(member, new Tally()));
        final RaftNode<?> node = members.leader().raft();
        final ServedGroup group = new ServedGroup(NAME, 5, Poll.PATIENCE, node::leadership, false, () -> 0, () -> 0);
        new QueryHandler(group, LocalMember.of(node), Runnable::run).add(NAME, Codec.LONG, Codec.STRING, count -> {
            gate.join();
            return "x".repeat(count.intValue());
        });
        port.add(group);
    }

    @AfterEach
    void close() {
        gate.complete(true);
        members.close();
    }

    private CompletableFuture<Answer> ask(long length) {
        final byte[] body =
            QueryMessages.query(new QueryMessages.Asked(NAME, Reading.STALE, Codec.LONG.encode(length)));
        final CompletableFuture<Answer> answer = new CompletableFuture<>();
        port.onRequest(ClientGrant.WITHOUT_KEYS,
            new PortRequest(PortOperation.QUERY.number(), NAME, OptionalLong.empty(), 0, body).encode(),
            bytes -> answer.complete(new Answer(Thread.currentThread(), PortAnswer.decode(bytes).result())));
        return answer;
    }

    /** Opens the gate, and returns whether the member's pool has sent the answer. */
    private boolean isFromPool(CompletableFuture<Answer> asked) {
        gate.complete(true);
        final Answer answer = asked.orTimeout(Poll.PATIENCE.toNanos(), TimeUnit.NANOSECONDS).join();
        assertEquals(Result.Status.DONE, answer.result().status());
        return answer.sender().getName().contains("-future-");
    }

    @Test
    void theLoopAnswersALoneQueryAndThePoolOneBesideIt() {
        final CompletableFuture<Answer> lone = ask(1);
        final CompletableFuture<Answer> second = ask(1);
        assertFalse(isFromPool(lone));
        assertTrue(isFromPool(second));
    }

    @Test
    void theLoopAnswersAgainFromTheSecondQueryAfterABurst() {
        List.of(ask(1), ask(1)).forEach(this::isFromPool);
        gate = new CompletableFuture<>();
        assertTrue(isFromPool(ask(1)));
        gate = new CompletableFuture<>();
        assertFalse(isFromPool(ask(1)));
    }

    @Test
    void thePoolSendsALongAnswer() {
        assertTrue(isFromPool(ask(10_000)));
    }

    @Test
    void aQueryThatFollowsAnAnswerAtOnceIsAlone() {
        assertFalse(isFromPool(ask(1).thenCompose(first -> ask(1))));
    }
}
