package io.balsa.kv.server.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

import io.balsa.admin.NodeStatus;
import io.balsa.harness.Poll;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvException;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.server.FakeCluster;
import io.balsa.kv.server.FakeNodes;
import io.balsa.kv.server.RespSocket;
import io.balsa.kv.server.forward.FollowerHeaps;
import io.balsa.kv.server.forward.PeerPorts;
import io.balsa.kv.store.HeapShare;
import io.balsa.kv.store.Sessions;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Memory ends as a disk does: writes are refused before anything is proposed, and all else goes on. */
@Tag("system")
final class GrowthGateTest {
    private static final HeapShare LARGE = new HeapShare(1 << 30, 1 << 30);
    private static final HeapShare SMALL = new HeapShare(100_000, 1 << 20);

    private final FakeNodes nodes =
        new FakeNodes(new FakeCluster(Sessions.Bounds.DEFAULT, List.of(SMALL, LARGE)), Poll.NEVER);

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void whatWouldNotFitIsRefusedAndAllElseGoesOn() throws IOException {
        final String value = "v".repeat(40_000);
        for (int node = 0; node < 2; node++) { // also where the follower passes it on
            try (RespSocket client = nodes.client(node)) {
                assertEquals("+OK", client.ask("MSET", "a", value, "b", value));
                final int offered = nodes.cluster.offered.get();
                client.add("SET", "c", value).add("APPEND", "a", value).add("GET", "a").send();
                assertOutOfMemory(client.read());
                assertOutOfMemory(client.read());
                assertEquals(value, client.read());
                assertEquals(offered, nodes.cluster.offered.get(), "nothing was proposed");
                assertEquals("+OK", client.ask("SET", "a", value), "as long as before");
                assertEquals("+OK", client.ask("SET", "b", "short"));
                assertEquals(1L, client.ask("DEL", "a"));
                assertEquals("+OK", client.ask("SET", "c", value), "there is room again");
                assertEquals(2L, client.ask("DEL", "b", "c"));
            }
        }
    }

    @Test
    void theStatusNamesAFullStoreUntilItHasRoom() throws IOException {
        try (RespSocket client = nodes.client(0)) {
            assertEquals("+OK", client.ask("SET", "a", "v".repeat(92_000)));
            assertFalse(isFull(client));
            assertOutOfMemory(client.ask("SET", "b", "v".repeat(10_000)));
            assertTrue(isFull(client));
            assertEquals(1L, client.ask("DEL", "a"));
            assertFalse(isFull(client));
        }
    }

    private static boolean isFull(RespSocket client) throws IOException {
        return NodeStatus.parse((String) client.ask("BALSA.STATUS")).hindrances().stream()
            .anyMatch(hindrance -> hindrance.node() == 0 && hindrance.why().startsWith("has a full store"));
    }

    /** Client libraries send the requests of many callers over one connection, as one pipeline. */
    @Test
    void aRefusedWriteTakesNothingBehindItAlong() throws IOException {
        final String value = "v".repeat(40_000);
        for (int node = 0; node < 2; node++) {
            try (RespSocket client = nodes.client(node)) {
                assertEquals("+OK", client.ask("MSET", "a", value, "b", value));
                final int sessions = nodes.cluster.machines.get(0).sessionCount();
                client.add("SET", "c", value).add("GET", "a").add("SET", "d", value).add("DEL", "b")
                    .add("EXISTS", "a", "b", "c", "d").send();
                assertOutOfMemory(client.read());
                assertEquals(value, client.read());
                assertOutOfMemory(client.read());
                assertEquals(1L, client.read());
                assertEquals(1L, client.read());
                if (node == 0) { // a follower may have to give it up
                    assertEquals(sessions, nodes.cluster.machines.get(0).sessionCount());
                }
                assertEquals(1L, client.ask("DEL", "a"));
            }
        }
    }

    /** A follower has heard the leader's answer to the last of these when it comes to the one between. */
    @Test
    void anAnswerBetweenWritesIsNotTakenForAnother() throws IOException {
        final String value = "v".repeat(40_000);
        try (RespSocket client = nodes.client(1)) {
            assertEquals("+OK", client.ask("MSET", "a", value, "b", value));
            client.add("SET", "c", value).add("BALSA.OPEN").add("DEL", "a", "b").send();
            assertOutOfMemory(client.read());
            assertInstanceOf(Long.class, client.read());
            assertEquals(2L, client.read());
        }
    }

    @Test
    void aRefusalLeavesTheNumberOfASessionFree() throws IOException {
        try (RespSocket client = nodes.client(0)) {
            final String session = client.ask("BALSA.OPEN").toString();
            final String refused =
                client.ask("BALSA.DO", session, "1", "0", "SET", "k", "v".repeat(200_000)).toString();
            assertTrue(refused.startsWith("-OOM command not allowed"), refused);
            assertEquals("+OK", client.ask("BALSA.DO", session, "1", "0", "SET", "k", "v"), "the number is free");
        }
    }

    @Test
    void aClientIsToldAndGoesOn() {
        try (KvClient client = KvClient.connect(nodes.addresses(), Poll.PATIENCE)) {
            final byte[] key = "k".getBytes(StandardCharsets.UTF_8);
            assertTrue(
                assertThrows(KvException.Unavailable.class, () -> client.set(key, new byte[200_000])).getMessage()
                    .contains("delete keys"));
            client.set(key, new byte[10]);
        }
    }

    @Test
    void theLeaderHeedsTheSmallestHeapOfItsFollowers() {
        nodes.cluster.lead(1);
        final GrowthGate gate = new GrowthGate(nodes.cluster.machines.get(1));
        final FollowerHeaps heaps = new FollowerHeaps(nodes.cluster.member(1), gate,
            new PeerPorts(nodes.cluster.member(1), Connector.PLAIN));
        assertEquals(LARGE.growth(), gate.limit());
        heaps.ask();
        assertEquals(SMALL.growth(), gate.limit());
        nodes.cluster.advertise(0, "127.0.0.1:" + FreePorts.neighbours(1));
        heaps.ask();
        assertEquals(SMALL.growth(), gate.limit(), "one that is away comes back");
    }

    private static void assertOutOfMemory(Object reply) {
        assertTrue(reply.toString().startsWith("-OOM command not allowed"), reply::toString);
    }
}
