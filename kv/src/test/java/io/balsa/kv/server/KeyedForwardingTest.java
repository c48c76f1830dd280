package io.balsa.kv.server;

import static io.balsa.kv.server.GuardedNodes.CHEAP;
import static io.balsa.kv.server.GuardedNodes.FOLLOWER;
import static io.balsa.kv.server.GuardedNodes.KEY;
import static io.balsa.kv.server.GuardedNodes.LEADER;
import static io.balsa.kv.server.GuardedNodes.TIMEOUT;
import static io.balsa.kv.server.GuardedNodes.ask;
import static io.balsa.kv.server.GuardedNodes.assertStarts;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.balsa.aeron.ClusterKey;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.resp.KeyProof;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches the bytes that reach a leader which has the cluster key and no certificate. */
@Tag("system")
class KeyedForwardingTest {
    private static final String VALUE = "card-4111";
    private static final String OLD = "O".repeat(42) + "A=";
    private static final String NEW = "N".repeat(42) + "A=";

    private final GuardedNodes nodes =
        new GuardedNodes(GuardedNodes.keyed(CHEAP).withUsersIndex(0)); // so that no node connects by itself
    private final StringBuffer seen = new StringBuffer();
    private CuttingProxy wire;

    KeyedForwardingTest() throws IOException {
        tapLeader();
    }

    private void tapLeader() throws IOException {
        wire = new CuttingProxy(nodes.port(LEADER));
        wire.onBytes = seen::append;
        nodes.cluster.advertise(LEADER, wire.address());
    }

    @AfterEach
    void close() throws IOException {
        wire.close();
        nodes.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {Levels.FIRST, Levels.FLOOR, Levels.KEYED_LINKS})
    void noValueIsForwardedInTheClear(int level) throws IOException {
        nodes.cluster.level = level;
        final RespSocket client = nodes.client(FOLLOWER);
        for (final int repeats : List.of(1, 2_500, 50_000)) { // one record, two in one write, and a long write
            final String value = VALUE.repeat(repeats);
            assertEquals("+OK", client.ask("SET", "k", value));
            assertEquals(value, client.ask("GET", "k"));
        }
        assertFalse(hasSeen(VALUE));
        assertFalse(hasSeen("BALSA"));
    }

    @Test
    void aLevelThatIsOnlyInTheLogRefusesNoPlainProof() throws IOException {
        nodes.cluster.level = Levels.KEYED_LINKS;
        nodes.cluster.lagging.put(LEADER, Levels.FLOOR);
        nodes.cluster.lagging.put(FOLLOWER, Levels.FLOOR);
        assertEquals("+OK", nodes.client(FOLLOWER).ask("SET", "k", VALUE));
        assertEquals("+OK", proveInTheClear(nodes.client(FOLLOWER)));
    }

    @Test
    void theRiseKeepsTheConnectionsOfNodesAndClients() throws IOException {
        nodes.cluster.level = Levels.FLOOR;
        final RespSocket client = nodes.client(FOLLOWER);
        try (KvClient tool = KvClient.connect(List.of(wire.address()), TIMEOUT, Credentials.NONE.withClusterKey(KEY))) {
            assertEquals(1, tool.increment(bytes("n"), 1));
            assertEquals(2L, ask(client, "INCR n"));
            wire.accepted.drainPermits();
            nodes.cluster.level = Levels.KEYED_LINKS;
            assertEquals(3L, ask(client, "INCR n"));
            assertEquals(4, tool.increment(bytes("n"), 1));
            assertEquals(0, wire.accepted.availablePermits());
            assertFalse(hasSeen("BALSA"));
        }
    }

    /** A client of 2.0.0 chooses TLS by this answer. */
    @Test
    void aNodeThatSealsTellsItsLevel() throws IOException {
        for (final int level : List.of(Levels.FLOOR, Levels.KEYED_LINKS)) {
            nodes.cluster.level = level;
            assertEquals((long) level, ask(nodes.client(LEADER), "BALSA.DIRECT LEVEL"));
        }
        restart(LEADER, "none," + NEW);
        assertEquals("+OK", ask(nodes.client(LEADER), "BALSA.DIRECT LEVEL"));
    }

    @Test
    void aProofInTheClearCountsOnlyUntilTheRise() throws IOException {
        nodes.lock();
        nodes.cluster.level = Levels.FLOOR;
        final RespSocket before = nodes.client(LEADER);
        assertEquals("+OK", proveInTheClear(before));
        assertEquals(1L, ask(before, "INCR n"));
        nodes.cluster.level = Levels.KEYED_LINKS;
        assertEquals("closed", ask(before, "INCR n"));

        final RespSocket after = nodes.client(LEADER);
        assertEquals("-WRONGPASS " + Connector.KEY_NEEDS_TLS, proveInTheClear(after));
        assertStarts("-NOAUTH", ask(after, "INCR n"));
        assertEquals(2L, ask(nodes.login(LEADER, "shop"), "INCR n"));
    }

    @Test
    void aNodeThatHasMissedTheRisePassesNoPlainProofOn() throws IOException {
        nodes.cluster.level = Levels.KEYED_LINKS;
        nodes.cluster.lagging.put(FOLLOWER, Levels.FLOOR);
        final RespSocket client = nodes.client(FOLLOWER);
        assertEquals("+OK", proveInTheClear(client));
        assertStarts("-NOTLEADER", ask(client, "INCR n"));
        assertStarts("-UNAVAILABLE this login", ask(client, "ACL SETUSER x on >secret ~* +@all"));
        assertEquals(0, nodes.cluster.applied());
        assertStarts("-WRONGPASS", proveInTheClear(nodes.client(FOLLOWER)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"9 | ' none,NEW NEW,none NEW'", "10 | ' none,NEW NEW,none NEW'",
        "10 | OLD OLD,NEW NEW,OLD NEW"})
    void nodesOfNeighbouringRoundsOfAKeyForwardToEachOther(int level, String rounds) throws IOException {
        nodes.cluster.level = level;
        final List<String> rings = List.of(rounds.replace("OLD", OLD).replace("NEW", NEW).split(" "));
        for (int round = 1; round < rings.size(); round++) {
            assertForwards(rings.get(round - 1), rings.get(round));
            assertForwards(rings.get(round), rings.get(round - 1));
        }
    }

    private void assertForwards(String followerRing, String leaderRing) throws IOException {
        wire.close();
        restart(LEADER, leaderRing);
        tapLeader();
        restart(FOLLOWER, followerRing);
        seen.setLength(0);
        assertEquals("+OK", nodes.client(FOLLOWER).ask("SET", "k", VALUE));
        assertEquals(followerRing.isEmpty() || followerRing.startsWith("none"), hasSeen(VALUE),
            followerRing + " to " + leaderRing);
    }

    private void restart(int id, String ring) {
        nodes.start(id, nodes.cluster.machines.get(id), new Protection(Optional.empty(), false,
            Optional.of(ring).filter(text -> !text.isEmpty()).map(ClusterKey::parse), false, 0, CHEAP), TIMEOUT);
    }

    private static Object proveInTheClear(RespSocket client) throws IOException {
        final byte[] challenge = bytes(client.ask("BALSA.KEY").toString());
        return client.ask("BALSA.KEY", new String(KeyProof.of(KEY, challenge, new byte[0]), US_ASCII));
    }

    private boolean hasSeen(String text) {
        return seen.indexOf(text) >= 0;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(US_ASCII);
    }
}
