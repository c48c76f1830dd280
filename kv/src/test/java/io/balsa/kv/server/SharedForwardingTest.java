package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The clients of a follower share connections to the leader, and all that holds for forwarding still does. */
final class SharedForwardingTest extends ForwardingTest {
    private static final int CLIENTS = 20;

    private final FakeCluster cluster = nodes.cluster;
    private final List<RespSocket> clients = new ArrayList<>();

    SharedForwardingTest() {
        cluster.level = Levels.FLOOR;
    }

    /** Opens the clients' sessions, and has the follower reach the leader through a new proxy. */
    private CuttingProxy connect() throws IOException {
        cluster.tellTime(AtLevel2.START);
        cluster.level = Levels.FLOOR;
        while (clients.size() < CLIENTS) {
            clients.add(nodes.client(1));
            clients.getLast().ask("DEL", "opens-its-session");
        }
        final CuttingProxy path = new CuttingProxy(nodes.servers.getFirst().port());
        cluster.advertise(0, path.address());
        return path;
    }

    @AfterEach
    void closeClients() throws IOException {
        for (final RespSocket client : clients) {
            client.close();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void fewConnectionsCarryAllClientsInTheirOrderAndOnce(int lostReplies) throws IOException {
        try (CuttingProxy path = connect()) {
            path.repliesToLose.set(lostReplies);
            final long before = cluster.applied();
            for (int round = 0; round < 5; round++) {
                for (int i = 0; i < CLIENTS; i++) {
                    clients.get(i).add("APPEND", "k" + i, "a").add("APPEND", "k" + i, "b").add("GET", "k" + i).send();
                }
                for (final RespSocket client : clients) {
                    assertEquals(List.of(2L * round + 1, 2L * round + 2, "ab".repeat(round + 1)), client.read(3));
                }
            }
            assertEquals(lostReplies, path.lost.availablePermits());
            if (lostReplies == 0) {
                assertTrue(path.accepted.availablePermits() <= 8, path.accepted + " connections");
                assertEquals(before + 10 * CLIENTS, cluster.applied(), "no read went through the log");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void aCrowdOfNewClientsOpensItsSessionsAndWritesOnFewConnections(int lostReplies) throws IOException {
        try (CuttingProxy path = connect()) {
            path.repliesToLose.set(lostReplies);
            path.replyDelayNs = TimeUnit.MILLISECONDS.toNanos(10); // or one connection could serve them in turn
            while (clients.size() < 2 * CLIENTS) {
                clients.add(nodes.client(1));
            }
            final List<RespSocket> crowd = clients.subList(CLIENTS, clients.size());
            for (int i = 0; i < crowd.size(); i++) {
                crowd.get(i).add("APPEND", "k" + i, "a").add("APPEND", "k" + i, "b").add("GET", "k" + i).send();
            }
            for (final RespSocket client : crowd) {
                assertEquals(List.of(1L, 2L, "ab"), client.read(3));
            }
            assertEquals(lostReplies, path.lost.availablePermits());
            if (lostReplies == 0) {
                assertTrue(path.accepted.availablePermits() <= 8, path.accepted + " connections");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLeaderProposesSeveralSessionsAtOnceOnlyOnASharedConnection(boolean isShared) throws IOException {
        try (RespSocket link = nodes.client(0); RespSocket other = nodes.client(0)) {
            final List<String> sessions = List.of("" + link.ask("BALSA.OPEN"), "" + link.ask("BALSA.OPEN"));
            if (isShared) {
                assertEquals("+OK", link.ask("BALSA.SHARED"));
            }
            other.ask("SET", "k", "");
            final int before = cluster.offered.get();
            cluster.shutGate();
            sessions.forEach(session -> link.add("BALSA.DO", session, "1", "0", "APPEND", "k", "x"));
            link.send();
            cluster.awaitOffered(before + 1);
            other.add("APPEND", "k", "y").send(); // the same loop reads it after the whole batch
            cluster.awaitOffered(before + (isShared ? 3 : 2));
            cluster.openGate();
            assertEquals(isShared ? List.of(1L, 2L) : List.of(1L, 3L), link.read(2));
        }
    }

    @Test
    void blockedClientsAndUnreadLongRepliesHoldUpNoOtherClient() throws IOException {
        try (CuttingProxy path = connect()) {
            final RespSocket quick = clients.getFirst();
            quick.ask("SET", "long", "v".repeat(1 << 20));
            for (int i = 1; i < 6; i++) {
                clients.get(i).add("BLPOP", "queue", "0").send();
                for (int j = 0; j < 8; j++) {
                    clients.get(i + 5).add("GET", "long");
                }
                clients.get(i + 5).send();
            }
            path.accepted.acquireUninterruptibly(5); // each long round has a connection of its own
            for (long i = 1; i <= 20; i++) {
                quick.add("INCR", "k").send();
                assertEquals(i, quick.read());
                assertEquals("" + i, quick.ask("GET", "k"));
            }
            quick.ask("RPUSH", "queue", "x", "x", "x", "x", "x");
            for (int i = 1; i < 6; i++) {
                assertEquals(List.of("queue", "x"), clients.get(i).read());
            }
        }
    }

    @Test
    void repliesThatAreLongerThanExpectedArriveWhole() throws IOException {
        cluster.tellTime(AtLevel2.START);
        cluster.level = Levels.FLOOR;
        final RespSocket client = nodes.client(1);
        clients.add(client);
        final String value = "v".repeat(100_000);
        client.ask("SET", "long", value);
        client.add("RENAME", "long", "t").add("GETDEL", "t").add("SET", "u", "v").send();
        assertEquals(List.of("+OK", value, "+OK"), client.read(3));
        client.ask("SET", "long", value);
        client.add("RENAME", "long", "t").add("GET", "t").add("GET", "t").add("GET", "u").send();
        assertEquals(List.of("+OK", value, value, "v"), client.read(4));
    }

    @Test
    void eachClientStaysItsUser() throws IOException {
        try (GuardedNodes guarded = new GuardedNodes(GuardedNodes.keyed(GuardedNodes.CHEAP))) {
            guarded.cluster.level = Levels.FLOOR;
            final RespSocket admin = guarded.lock();
            final RespSocket shop = guarded.login(GuardedNodes.FOLLOWER, "shop");
            final RespSocket other = guarded.login(GuardedNodes.FOLLOWER, "admin");
            assertEquals(List.of(1L, 2L), List.of(shop.ask("INCR", "k"), other.ask("INCR", "k")));
            guarded.holdFollowerBack(); // so only the leader can refuse
            assertEquals("+OK", GuardedNodes.ask(admin, "ACL SETUSER shop -@all"));
            for (long i = 3; i < 20; i++) {
                other.add("INCR", "k").send();
                shop.add(i % 2 == 0 ? "INCR" : "GET", "k").send();
                assertEquals(i, other.read());
                GuardedNodes.assertStarts("-NOPERM User shop", shop.read());
            }
        }
    }
}
