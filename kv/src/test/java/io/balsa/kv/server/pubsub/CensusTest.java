package io.balsa.kv.server.pubsub;

import static io.balsa.kv.server.GuardedNodes.ask;
import static io.balsa.kv.server.GuardedNodes.assertStarts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.balsa.harness.Poll;
import io.balsa.kv.server.FakeNodes;
import io.balsa.kv.server.RespSocket;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Asks PUBSUB in a group of three, of which node 0 leads. */
@Tag("system")
class CensusTest {
    private static final Duration SHORT = Duration.ofMillis(300);

    private final List<RespSocket> clients = new ArrayList<>();
    private FakeNodes nodes;

    private void start(Duration requestDeadline) {
        nodes = new FakeNodes(3, requestDeadline);
        nodes.cluster.tellTime(1_000);
        nodes.cluster.level = Levels.FLOOR;
    }

    private RespSocket at(int node) throws IOException {
        clients.add(nodes.client(node));
        return clients.getLast();
    }

    private void subscribeAtEachNode() throws IOException {
        for (int node = 0; node < 3; node++) {
            ask(at(node), "SUBSCRIBE news");
            ask(at(node), "SUBSCRIBE né" + node);
        }
    }

    @AfterEach
    void stop() throws IOException {
        for (final RespSocket client : clients) {
            client.close();
        }
        nodes.close();
    }

    @Test
    void eachNodeAnswersForAll() throws IOException {
        start(Poll.NEVER);
        subscribeAtEachNode();
        for (int node = 0; node < 3; node++) {
            final RespSocket client = at(node);
            assertEquals(List.of("news", 3L, "no", 0L, "né2", 1L), ask(client, "PUBSUB NUMSUB news no né2"));
            assertEquals(List.of(), ask(client, "PUBSUB NUMSUB"));
            assertEquals(List.of("né0", "né1", "né2"), ask(client, "PUBSUB CHANNELS né*"));
            assertEquals(List.of("news"), ask(client, "PUBSUB CHANNELS *s"));
            assertEquals(List.of("news", 3L), client.ask("EVAL", "return redis.call('PUBSUB', 'NUMSUB', 'news')", "0"));
        }
    }

    @Test
    void aDirectConnectionCountsItsNodeAlone() throws IOException {
        start(Poll.NEVER);
        subscribeAtEachNode();
        final RespSocket peer = at(1);
        ask(peer, "BALSA.DIRECT");
        assertEquals(List.of("news", 1L), ask(peer, "PUBSUB NUMSUB news"));
    }

    @Test
    void patternsAtSeveralNodesCountOnce() throws IOException {
        start(Poll.NEVER);
        final RespSocket client = at(1);
        assertEquals(0L, ask(client, "PUBSUB NUMPAT"));
        ask(at(2), "PSUBSCRIBE a*");
        ask(at(2), "PSUBSCRIBE b*");
        assertEquals(2L, ask(client, "PUBSUB NUMPAT"));
        ask(at(0), "PSUBSCRIBE a*");
        ask(at(1), "PSUBSCRIBE c*");
        assertEquals(3L, ask(client, "PUBSUB NUMPAT"));
    }

    @Test
    void aNodeThatTheLeaderDoesNotHearIsLeftOutByTheOthers() throws IOException {
        start(Poll.NEVER);
        subscribeAtEachNode();
        nodes.cluster.unheard.add(2);
        assertEquals(List.of("news", 2L), ask(at(0), "PUBSUB NUMSUB news"));
        assertEquals(List.of("news", 2L), ask(at(1), "PUBSUB NUMSUB news"));
        assertEquals(List.of("news", 3L), ask(at(2), "PUBSUB NUMSUB news"));
    }

    @Test
    void aNodeThatTheLeaderHearsHasToAnswer() throws IOException {
        start(SHORT);
        nodes.servers.get(2).close();
        assertStarts("-UNAVAILABLE the subscriptions at all nodes cannot be counted", ask(at(1), "PUBSUB CHANNELS"));
        nodes.cluster.leadNobody();
        assertStarts("-UNAVAILABLE the subscriptions at all nodes cannot be counted (no leader",
            ask(at(1), "PUBSUB NUMPAT"));
    }

    @Test
    void aScriptThatCannotCountChangesNothingAlsoIfTwoMembersHaveOneAddress() throws IOException {
        start(Poll.NEVER);
        nodes.cluster.advertise(2, nodes.address(1));
        final RespSocket client = at(0);
        final String reply =
            client.ask("EVAL", "redis.call('SET', 'k', 1) return redis.pcall('PUBSUB', 'NUMPAT')", "0").toString();
        assertTrue(reply.startsWith("-ERR the script has changed nothing, since the subscriptions"), reply);
        assertEquals("absent", ask(client, "GET k"));
    }
}
