package io.balsa.kv.server;

import static io.balsa.kv.server.AtLevel2.assertBegins;
import static io.balsa.kv.server.AtLevel2.say;
import static io.balsa.kv.store.Commands.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import io.balsa.harness.Poll;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvException;
import io.balsa.kv.ManualClock;
import io.balsa.kv.server.FakeCluster.Fate;
import io.balsa.kv.store.Commands;
import io.balsa.raft.Reading;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A command whose outcome is unknown takes no effect behind a later call of its connection or client. */
@Tag("system")
final class UnknownOrderTest {
    private static final int LEADER = 0;
    private static final int FOLLOWER = 1;

    private final FakeCluster cluster = new FakeCluster(2);
    private final ManualClock clock = new ManualClock();
    private final FakeNodes nodes = new FakeNodes(cluster, Duration.ofMillis(60), clock);

    @BeforeEach
    void tellTime() {
        cluster.tellTime(AtLevel2.START);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        SET k old                            | SET k new     | GET k
        MULTI; SET k old; EXEC               | SET k new     | GET k
        EVAL redis.call('set','k','old') 0   | SET k new     | GET k
        SET k old                            | EVAL return 0 | GET k
        BLPOP jobs 0                         | RPUSH jobs a  | LLEN jobs
        SET k old                            | GET k         | GET k
        SET k old                            | WATCH k       | GET k
        SET k old; READONLY                  | GET k         | GET k
        SET k old; BALSA.READS 2000          | GET k         | GET k
        """)
    void aLaterCommandIsTheLastWord(String unknown, String later, String read) throws IOException {
        for (final int node : List.of(LEADER, FOLLOWER)) {
            try (RespSocket client = connect(node); RespSocket other = nodes.client(LEADER)) {
                holdBack(client, unknown);
                cluster.usualFate = Fate.COMMIT;
                final String reply = say(client, later);
                assertFalse(reply.startsWith("-"), reply);
                final String seen = say(other, read);
                cluster.release();
                assertEquals(seen, say(other, read));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void onlyStaleReadsPassUntilTheSessionIsClosed(int node) throws IOException {
        try (RespSocket client = connect(node)) {
            holdBack(client, "SET k old");
            for (final String later : List.of("GET k", "SET k new", "BLPOP jobs 0", "EVAL return 0")) {
                assertBegins("-UNAVAILABLE an earlier command", say(client, later));
            }
            assertEquals("+PONG", say(client, "PING"));
            assertEquals("start", say(client, "BALSA.READS STALE; GET k"));
            cluster.usualFate = Fate.REFUSE_DISK_FULL;
            assertTrue(say(client, "READWRITE; GET k").matches("-UNAVAILABLE .*disk is full.*"));
        }
    }

    @Test
    void aReadInTheSamePipelineWaitsToo() throws IOException {
        try (RespSocket client = connect(LEADER)) {
            cluster.usualFate = Fate.HOLD_BACK;
            client.add("SET", "k", "old").add("GET", "k").add("PING").send();
            assertBegins("-UNKNOWN", client.read());
            assertBegins("-UNAVAILABLE an earlier command", client.read());
            assertEquals("+PONG", client.read());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void theSessionOfAClientThatLeavesIsClosedOnceThatIsPossible(int node) throws IOException {
        try (RespSocket client = connect(node)) {
            holdBack(client, "SET k old");
            cluster.fates.add(Fate.REFUSE_DISK_FULL);
        }
        Poll.await("the refusal", cluster.fates::isEmpty);
        cluster.usualFate = Fate.COMMIT;
        Poll.await("the session is closed", () -> cluster.machines.get(LEADER).sessionCount() == 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void aClientsOwnSessionStaysOpenForItsRetry(int node) throws IOException {
        try (RespSocket client = connect(node)) {
            final String write = "BALSA.DO " + say(client, "BALSA.OPEN") + " 1 0 INCR n";
            holdBack(client, write);
            cluster.usualFate = Fate.COMMIT;
            assertEquals("+OK", say(client, "SET k new"));
            assertEquals("1", say(client, write));
            cluster.release();
            assertEquals("1", say(client, "GET n"));
        }
    }

    @Test
    void onlyTheFirstCommandAfterAnUnknownOnePays() throws IOException {
        try (RespSocket client = connect(LEADER)) {
            holdBack(client, "SET k old");
            cluster.usualFate = Fate.COMMIT;
            final long before = cluster.applied();
            for (int i = 0; i < 3; i++) {
                assertEquals("+OK", say(client, "SET k new"));
            }
            assertEquals(before + 5, cluster.applied(), "one session closed, one opened, three writes");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "read", "read anywhere", "read within 2 s", "close"})
    void aLaterCallOfAJavaClientIsTheLastWord(String later) throws IOException {
        try (RespSocket other = nodes.client(LEADER); KvClient client = javaClientAfterAnUnknownWrite()) {
            cluster.usualFate = Fate.COMMIT;
            final Runnable close = client::close;
            switch (later) {
                case "write" -> client.set(bytes("k"), bytes("new"));
                case "read" -> client.get(bytes("k"));
                case "read anywhere" -> client.reads(Reading.ANYWHERE).get(bytes("k"));
                case "read within 2 s" -> client.reads(Reading.atMost(Duration.ofSeconds(2))).get(bytes("k"));
                default -> close.run();
            }
            final String seen = say(other, "GET k");
            cluster.release();
            assertEquals(seen, say(other, "GET k"));
        }
    }

    @Test
    void aJavaClientMakesOnlyStaleReadsUntilItsSessionIsClosed() {
        try (KvClient client = javaClientAfterAnUnknownWrite()) {
            assertThrows(KvException.Unavailable.class, () -> client.set(bytes("k"), bytes("new")));
            assertThrows(KvException.Unavailable.class, () -> client.get(bytes("k")));
            assertEquals("start", Commands.text(client.reads(Reading.STALE).get(bytes("k")).orElseThrow()));
        }
    }

    private KvClient javaClientAfterAnUnknownWrite() {
        final KvClient client = clock.client(nodes.addresses(), Duration.ofMillis(100));
        client.set(bytes("k"), bytes("start"));
        cluster.usualFate = Fate.HOLD_BACK;
        assertThrows(KvException.Unknown.class, () -> client.set(bytes("k"), bytes("old")));
        return client;
    }

    /** Returns a connection that has a session. */
    private RespSocket connect(int node) throws IOException {
        final RespSocket client = nodes.client(node);
        assertEquals("+OK", say(client, "DEL jobs; SET k start"));
        return client;
    }

    /** Sends commands, one of which ends as unknown. From now on the group holds back every command. */
    private void holdBack(RespSocket client, String commands) throws IOException {
        cluster.usualFate = Fate.HOLD_BACK;
        final List<String> lines = List.of(commands.split("; ", -1));
        lines.forEach(line -> client.add(line.split(" ", -1)));
        client.send();
        final List<Object> replies = client.read(lines.size());
        assertTrue(replies.stream().anyMatch(reply -> reply.toString().startsWith("-UNKNOWN")), replies::toString);
    }
}
