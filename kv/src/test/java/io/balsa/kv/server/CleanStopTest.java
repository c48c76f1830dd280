package io.balsa.kv.server;

import static io.balsa.kv.server.GuardedNodes.ask;
import static io.balsa.kv.server.GuardedNodes.assertStarts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.balsa.harness.Poll;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drains a server of a group of two, of which node 0 leads. */
@Tag("system")
class CleanStopTest {
    private final FakeNodes nodes = new FakeNodes(2, Poll.NEVER);

    @BeforeEach
    void tellTime() {
        nodes.cluster.tellTime(1_000);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private CompletableFuture<Void> drain(int node) {
        final RespServer server = nodes.servers.get(node);
        return CompletableFuture.runAsync(() -> server.drain(Poll.NEVER), task -> Thread.ofPlatform().start(task));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aWriteUnderWayIsAnsweredAndAnIdleClientIsClosed(int node) throws IOException {
        final CompletableFuture<Void> drained;
        try (RespSocket busy = nodes.client(node); RespSocket idle = nodes.client(node)) {
            assertEquals(1L, ask(busy, "INCR k"));
            assertEquals("+PONG", ask(idle, "PING"));
            final int offered = nodes.cluster.offered.get();
            nodes.cluster.shutGate();
            busy.raw("INCR k\n").send();
            nodes.cluster.awaitOffered(offered + 1);
            drained = drain(node);
            assertEquals("closed", idle.read());
            assertThrows(ConnectException.class, () -> nodes.client(node).close());
            assertFalse(drained.isDone());
            nodes.cluster.openGate();
            assertEquals(List.of(2L, "closed"), busy.read(2));
        }
        drained.join();
    }

    @Test
    void aClientThatKeepsSendingGetsTheReplyOfEachWriteThatRan() throws IOException {
        final CompletableFuture<Void> drained;
        long answered = 0;
        try (RespSocket client = nodes.client(1); RespSocket idle = nodes.client(1)) {
            assertEquals("+OK", ask(client, "SET k 0"));
            assertEquals("+PONG", ask(idle, "PING"));
            final int offered = nodes.cluster.offered.get();
            nodes.cluster.shutGate();
            client.raw("INCR k\n".repeat(5_000)).send(); // more than one read, and more than one batch
            nodes.cluster.awaitOffered(offered + 1);
            drained = drain(1);
            assertEquals("closed", idle.read());
            nodes.cluster.openGate();
            for (Object reply = client.read(); !reply.equals("closed"); reply = client.read()) {
                assertEquals(++answered, reply);
            }
        }
        drained.join();
        try (RespSocket other = nodes.client(0)) {
            assertEquals(Long.toString(answered), ask(other, "GET k"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"BLPOP list 0", "XREAD BLOCK 0 STREAMS stream $", "WAIT 5 0"})
    void aRequestThatWaitsWithoutEndDoesNotHoldTheStop(String request) throws IOException {
        nodes.cluster.level = Levels.FLOOR;
        final CompletableFuture<Void> drained;
        try (RespSocket client = nodes.client(0)) {
            client.raw("INCR k\n" + request + "\n").send();
            assertEquals(1L, client.read());
            drained = drain(0);
            if (request.startsWith("WAIT")) {
                assertStarts("-UNAVAILABLE this node stops", client.read());
            }
            assertEquals("closed", client.read());
        }
        drained.join();
    }

    @Test
    void theTimeoutEndsTheWaitForARequest() throws IOException {
        try (RespSocket client = nodes.client(0)) {
            nodes.cluster.shutGate();
            client.raw("INCR k\n").send();
            nodes.cluster.awaitOffered(1);
            nodes.servers.getFirst().drain(Duration.ofMillis(1));
            nodes.servers.getFirst().close();
            assertEquals("closed", client.read());
        }
    }
}
