package io.balsa.kv.server;

import static io.balsa.kv.server.GuardedNodes.FOLLOWER;
import static io.balsa.kv.server.GuardedNodes.LEADER;
import static io.balsa.kv.server.GuardedNodes.ask;
import static io.balsa.kv.server.GuardedNodes.assertStarts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Asks a node what libraries and tools ask it, also as their Sentinel. */
@Tag("system")
class NodeCommandsTest {
    private final GuardedNodes nodes = new GuardedNodes(GuardedNodes.keyed(GuardedNodes.CHEAP));

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    @Test
    void theProtocolChangesAtItsPlaceInAPipeline() throws IOException {
        final RespSocket client = nodes.client(FOLLOWER);
        client.raw("GET k\nHELLO 3 SETNAME me\nGET k\nHELLO\nHELLO 2 AUTH no one\nGET k\nRESET\nGET k\n").send();
        for (final String start : List.of("absent", "%[server, balsa, version, 7.2.0, proto, 3, id, ", "_", "%[server",
            "-WRONGPASS", "_", "+RESET", "absent")) {
            assertStarts(start, client.read());
        }
    }

    @Test
    void aFollowerDescribesItselfAsAMaster() throws IOException {
        final RespSocket client = nodes.client(FOLLOWER);
        assertEquals(List.of("master", nodes.cluster.applied(), List.of()), ask(client, "ROLE"));
        assertStarts("# Replication\r\nrole:master\r\nconnected_slaves:0\r\n", ask(client, "INFO replication"));
        ask(client, "SET k v");
        assertEquals("# Cluster\r\ncluster_enabled:0\r\n\r\n# Keyspace\r\ndb0:keys=1,expires=0,avg_ttl=0\r\n",
            ask(client, "INFO KEYSPACE cluster other"));
        assertEquals(List.of("maxmemory", "0", "maxmemory-policy", "noeviction"), ask(client, "CONFIG GET MAXmem*"));
        assertEquals("[[mset, -3, [+write, +denyoom], 1, -1, 2, [], [], [], []], absent]",
            ask(client, "COMMAND INFO MSET other").toString());
        assertEquals(List.of("a", "b"), ask(client, "COMMAND GETKEYS MSET a 1 b 2"));
        assertEquals(List.of("week", "mon", "tue"), ask(client, "COMMAND GETKEYS ZUNIONSTORE week 2 mon tue"));
        assertStarts("-ERR Invalid arguments", ask(client, "COMMAND GETKEYS ZUNIONSTORE week 3 mon tue"));
    }

    @Test
    void theHelpIsAMapOfTheKnownCommandsAndNeedsALogin() throws IOException {
        final RespSocket admin = nodes.lock();
        assertStarts("-NOAUTH", ask(nodes.client(LEADER), "COMMAND DOCS"));
        assertEquals("[select, [summary, Chooses the store's only database., group, connection, arguments, "
            + "[[name, 0, type, pure-token, token, 0]]]]", ask(admin, "COMMAND DOCS Select other SELECT").toString());
        ask(admin, "HELLO 3");
        assertStarts("%[client|id, %[summary, ", ask(admin, "COMMAND DOCS CLIENT|ID"));
    }

    @Test
    void onlyAnAdminListsAndKillsClients() throws IOException {
        final RespSocket admin = nodes.lock();
        final RespSocket shop = nodes.login(LEADER, "shop");
        ask(shop, "CLIENT SETINFO LIB-NAME jedis");
        final String line = ask(admin, "CLIENT LIST ID " + ask(shop, "CLIENT ID")).toString();
        assertTrue(line.matches("id=\\d+ addr=127.0.0.1:\\d+ .* user=shop resp=2 lib-name=jedis lib-ver=\n"), line);
        assertStarts("-NOPERM", ask(shop, "CLIENT LIST"));
        assertStarts("-NOPERM", ask(shop, "CLIENT KILL USER admin"));
        assertEquals(1L, ask(admin, "CLIENT KILL USER shop"));
        assertEquals("closed", shop.read());
        assertEquals(0L, ask(admin, "CLIENT KILL USER admin"));
        assertEquals(1L, ask(admin, "CLIENT KILL USER admin SKIPME no"));
        assertEquals("closed", admin.read());
        for (final String request : List.of("SENTINEL MASTERS", "SUBSCRIBE +switch-master", "ROLE", "WAIT 0 0")) {
            assertStarts("-NOAUTH", ask(nodes.client(LEADER), request));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void waitCountsTheFollowersThatExist(int node) throws IOException {
        final RespSocket client = nodes.client(node);
        ask(client, "SET k v");
        assertEquals(1L, ask(client, "WAIT 1 0"));
        assertEquals(List.of(1L, 1L), ask(client, "WAITAOF 0 0 0"));
        client.raw("WAIT 2 100\n" + "PING\n".repeat(10_000)).send();
        assertEquals(1L, client.read());
        assertEquals(Collections.nCopies(10_000, "+PONG"), client.read(10_000), "what was read ahead is served");
    }

    @Test
    void aWaitEndsWithItsClient() throws IOException {
        final Socket socket = new Socket(InetAddress.getLoopbackAddress(), nodes.port(LEADER));
        try (RespSocket client = new RespSocket(socket)) {
            client.raw("WAIT 2 0\n").send();
            socket.shutdownOutput();
            assertInstanceOf(Long.class, client.read());
            assertEquals("closed", client.read());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void everyNodeNamesTheLeaderAndAnnouncesTheNext(int node) throws IOException {
        final RespSocket client = nodes.client(node);
        assertEquals(List.of("127.0.0.1", "" + nodes.port(LEADER)),
            ask(client, "SENTINEL get-master-addr-by-name mymaster"));
        assertTrue(ask(client, "SENTINEL SENTINELS mymaster").toString().contains("port, " + nodes.port(1 - node)));
        assertStarts("-ERR No such master", ask(client, "SENTINEL MASTER other"));
        ask(client, "SUBSCRIBE +switch-master");
        nodes.cluster.lead(FOLLOWER);
        assertEquals(List.of("message", "+switch-master",
            "mymaster 127.0.0.1 " + nodes.port(LEADER) + " 127.0.0.1 " + nodes.port(FOLLOWER)), client.read());
    }

    @Test
    void aNodeWithoutALeaderSendsItsClientsAwayAndRemainsTheirSentinel() throws IOException {
        try (FakeNodes alone = new FakeNodes(1, Duration.ofMillis(500));
             RespSocket reader = alone.client(0);
             RespSocket writer = alone.client(0);
             RespSocket late = alone.client(0);
             RespSocket watcher = alone.client(0)) {
            assertEquals(List.of("subscribe", "news", 1L), ask(reader, "SUBSCRIBE news"));
            alone.cluster.leadNobody();
            assertEquals("closed", reader.read());
            assertEquals(List.of("psubscribe", "[-+]sdown", 1L), ask(watcher, "PSUBSCRIBE [-+]sdown"));
            late.raw("SENTINEL MASTER mymaster\nSUBSCRIBE news\n").send();
            for (int i = 0; i < 3; i++) {
                assertStarts("-UNAVAILABLE", ask(writer, "INCR k"));
            }
            assertEquals("closed", writer.read());
            for (final String start : List.of("-UNAVAILABLE", "-UNAVAILABLE", "closed")) {
                assertStarts(start, late.read());
            }
            alone.cluster.lead(0);
            assertStarts("[pmessage, [-+]sdown, -sdown, master mymaster ", watcher.read());
        }
    }
}
