package io.balsa.kv.server;

import static io.balsa.kv.server.GuardedNodes.CHEAP;
import static io.balsa.kv.server.GuardedNodes.FOLLOWER;
import static io.balsa.kv.server.GuardedNodes.KEY;
import static io.balsa.kv.server.GuardedNodes.LEADER;
import static io.balsa.kv.server.GuardedNodes.TIMEOUT;
import static io.balsa.kv.server.GuardedNodes.ask;
import static io.balsa.kv.server.GuardedNodes.assertStarts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.balsa.harness.Poll;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvException;
import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.resp.Request;
import io.balsa.kv.server.access.Permissions;
import io.balsa.kv.server.net.Origin;
import io.balsa.kv.store.Users;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a client on another host needs a credential. */
@Tag("system")
class OtherHostsTest {
    private static final String ADVICE = "a client on another host needs a password, and this user has none; log in as "
        + "a user that has one, or set one with 'balsa user set' and the cluster key";
    private static final String REFUSED = "-NOAUTH " + ADVICE;
    private static final Protection SECURE = GuardedNodes.keyed(CHEAP).withUsersIndex(0);
    private static final Protection INSECURE =
        new Protection(Optional.empty(), false, Optional.of(KEY), true, 0, CHEAP);

    private final GuardedNodes nodes = new GuardedNodes(SECURE);

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void aClientWithoutAPasswordIsRefusedAndLocalOnesAreServed(int node) throws IOException {
        nodes.startExposed(node, SECURE);
        assertEquals("+OK", ask(nodes.client(1 - node), "SET k v"));
        final RespSocket remote = nodes.client(node);
        final long entries = nodes.cluster.applied();
        for (final String line : List.of("GET k", "FLUSHALL", "KEYS *", "SCAN 0", "PING", "INFO", "HELLO 3", "MULTI",
            "EXEC", "WATCH k", "BLPOP k 0", "XREAD BLOCK 0 STREAMS s 0", "SUBSCRIBE c", "SUBSCRIBE +switch-master",
            "PUBSUB CHANNELS", "EVAL return(1) 0", "SENTINEL MASTERS", "CLIENT LIST", "READONLY", "SAVE", "ACL LIST",
            "ACL WHOAMI", "BALSA.SNAPSHOT", "BALSA.FETCH 1 0", "BALSA.NODES", "BALSA.MEMBER LIST",
            "BALSA.OPEN", "BALSA.CLOSE 1", "BALSA.DO 1 1 0 GET k", "BALSA.RANGE k 1", "BALSA.READINDEX")) {
            assertEquals(REFUSED, ask(remote, line), line);
        }
        for (final CommandSpec command : CommandTable.all()) {
            final List<String> words = Stream.concat(Stream.of(command.name()), Stream.generate(() -> "1"))
                .limit(Math.abs(command.arity())).toList();
            assertStarts("-", remote.ask(words.toArray(String[]::new)));
        }
        assertEquals(entries, nodes.cluster.applied());
        assertEquals("-ERR Protocol error: unauthenticated multibulk length", ask(remote, "DEL" + " k".repeat(10)));
    }

    @Test
    void aLoginAsAUserWithoutAPasswordIsRefusedAndNeverBecomesValid() throws IOException {
        nodes.startExposed(FOLLOWER, SECURE);
        final RespSocket admin = nodes.client(LEADER);
        assertEquals("+OK", ask(admin, "ACL SETUSER guest on nopass ~* +@all"));
        final RespSocket remote = nodes.client(FOLLOWER);
        for (final String line : List.of("AUTH any", "AUTH default any", "AUTH guest any", "HELLO 2 AUTH guest any")) {
            assertEquals("-WRONGPASS " + ADVICE, ask(remote, line), line);
        }
        assertEquals("+OK", ask(admin, "ACL SETUSER guest >any"));
        assertEquals(REFUSED, ask(remote, "GET k"));
        assertEquals("+OK", ask(remote, "AUTH guest any"));
        assertEquals(1L, ask(remote, "INCR k"));
        assertEquals("+RESET", ask(remote, "RESET"));
        assertEquals(REFUSED, ask(remote, "GET k"));
    }

    @Test
    void openConnectionsEndWhenTheirUserLosesItsPassword() throws IOException {
        nodes.startExposed(FOLLOWER, SECURE);
        nodes.cluster.tellTime(1);
        final RespSocket admin = nodes.client(LEADER);
        assertEquals("+OK", ask(admin, "ACL SETUSER shop on >shop-secret ~* +@all"));
        final RespSocket subscriber = nodes.login(FOLLOWER, "shop");
        assertEquals("[subscribe, c, 1]", ask(subscriber, "SUBSCRIBE c").toString());
        final RespSocket queueing = nodes.login(FOLLOWER, "shop");
        assertEquals("+OK", ask(queueing, "MULTI"));
        assertEquals("+QUEUED", ask(queueing, "DEL list"));
        final RespSocket waiting = nodes.login(FOLLOWER, "shop");
        final long entries = nodes.cluster.applied();
        waiting.add("BLPOP", "list", "0").send();
        Poll.await("the pop has made an attempt", () -> nodes.cluster.applied() > entries);

        assertEquals("+OK", ask(admin, "ACL SETUSER shop nopass"));
        assertEquals("closed", waiting.read());
        ask(admin, "PUBLISH c secret");
        assertEquals("closed", subscriber.read());
        assertEquals(REFUSED, ask(queueing, "EXEC"));
    }

    @Test
    void theJavaClientGivesTheAdviceAndIsServedWithTheKey() throws IOException {
        nodes.startExposed(LEADER, SECURE);
        final List<String> addresses = List.of(nodes.address(LEADER));
        final byte[] key = {'k'};
        for (final Credentials refused : List.of(Credentials.NONE, Credentials.NONE.withPassword("default", "any"))) {
            try (KvClient client = KvClient.connect(addresses, TIMEOUT, refused)) {
                final String message =
                    assertThrows(KvException.Refused.class, () -> client.increment(key, 1)).getMessage();
                assertTrue(message.endsWith(ADVICE), message);
            }
        }
        try (KvClient client = KvClient.connect(addresses, TIMEOUT, Credentials.NONE.withClusterKey(KEY))) {
            assertEquals(1, client.increment(key, 1));
        }
        assertEquals("1", ask(nodes.client(FOLLOWER), "GET k"));
    }

    @Test
    void anInsecureNodeServesOtherHostsAndIsReady() throws IOException {
        nodes.startExposed(FOLLOWER, INSECURE);
        assertEquals(1L, ask(nodes.client(FOLLOWER), "INCR k"));
        assertEquals(Optional.empty(), nodes.server(FOLLOWER).unreadiness());
    }

    @Test
    void aClientCertificateIsACredentialAndTheAdviceWaitsForTheUsers() {
        final Origin remote = new Origin("192.0.2.2", false);
        final Protection certified = new Protection(Optional.empty(), true, Optional.of(KEY), false, 0, CHEAP);
        assertNull(new Permissions(remote, certified, () -> true).refusal(Users.INITIAL, Request.Control.STATUS));
        assertEquals(Users.NOAUTH,
            new Permissions(remote, SECURE, () -> false).refusal(Users.INITIAL, Request.Control.STATUS));
    }

    @Test
    void aNodeThatRefusesOtherHostsIsReady() throws IOException {
        nodes.cluster.level = Levels.FLOOR;
        nodes.startExposed(LEADER, SECURE);
        assertEquals(REFUSED, ask(nodes.client(LEADER), "BALSA.STATUS"));
        assertEquals(Optional.empty(), nodes.server(LEADER).unreadiness());
    }
}
