package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;
import static io.balsa.kv.store.Commands.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

import io.balsa.harness.Poll;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.server.FakeNodes;
import io.balsa.kv.server.RespSocket;
import io.balsa.kv.store.Sessions;
import io.balsa.raft.Change;
import io.balsa.raft.Reading;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads at a learner beside one voter: real nodes whose roles cannot change during a test. */
@Tag("system")
class ReadsAtAnyNodeTest {
    private static final String AN_HOUR = "3600000";
    private static final byte[] KEY = bytes("k");

    @TempDir
    private Path dir;
    private final List<KvNode> nodes = new ArrayList<>();

    private void start() throws IOException {
        final int port = FreePorts.neighbours(4);
        nodes.add(KvNode.start(
            KvNode.Options.of(0, Map.of(0, "127.0.0.1:" + port), 0, dir.resolve("0")).withBootstrap(true)));
        final KvGroup group = KvGroup.of(List.of(nodes.getFirst().respAddress()), PATIENCE);
        group.apply(Change.upgrade());
        final String address = "127.0.0.1:" + (port + 2);
        nodes.add(KvNode.start(
            group.joining(KvNode.Options.of(1, Map.of(1, address), 0, dir.resolve("1")), OptionalInt.empty())));
        group.apply(Change.addLearner(1, address));
        Poll.await("the learner catches up",
            () -> nodes.getLast().status().appliedIndex() >= nodes.getFirst().status().lastIndex());
    }

    @AfterEach
    void closeAll() {
        nodes.forEach(KvNode::close);
    }

    private RespSocket atLearner() throws IOException {
        return new RespSocket(HostPort.parse(nodes.getLast().respAddress()).port());
    }

    @Test
    void readsShowTheOwnWritesBeforeThemAndNoneAfterThem() throws IOException {
        start();
        try (RespSocket socket = atLearner()) {
            for (final String reading : List.of("ANYWHERE", AN_HOUR, "LEADER")) {
                socket.add("BALSA.READS", reading).add("BALSA.READS");
                final List<Object> expected = new ArrayList<>(List.of("+OK", reading));
                for (long i = 1; i <= 20; i++) {
                    socket.add("INCR", reading).add("GET", reading).add("BALSA.AGE");
                    expected.addAll(List.of(i, Long.toString(i), 0L));
                }
                socket.send();
                assertEquals(expected, socket.read(expected.size()));
            }
            socket.add("BALSA.READS", "stale").add("GET", "k").add("SET", "k", "v").send();
            assertEquals(List.of("+OK", "absent", "+OK"), socket.read(3));

            socket.add("BALSA.DIRECT").add("READONLY").add("GET", "k").add("KEYS", "k*").add("READWRITE")
                .add("GET", "k").send();
            assertEquals(List.of("+OK", "+OK", "v", List.of("k"), "+OK",
                "-NOTLEADER " + nodes.getFirst().respAddress()), socket.read(6));
        }
    }

    @Test
    void withoutALeaderOnlyReadsThatMayBeSoOldAreServed() throws IOException {
        start();
        final List<String> learner = List.of(nodes.getLast().respAddress());
        try (KvClient client = KvClient.connect(learner, PATIENCE).reads(Reading.atMost(Duration.ofHours(1)));
             KvClient impatient = KvClient.connect(learner, Duration.ofMillis(200))) {
            for (int i = 1; i <= 20; i++) {
                client.increment(KEY, 1);
                assertArrayEquals(bytes(Integer.toString(i)), client.get(KEY).orElseThrow());
                assertEquals(Optional.of(Duration.ZERO), client.age());
            }
            nodes.removeFirst().close();
            final long goneNs = System.nanoTime();

            for (final Reading tooNew : List.of(Reading.ANYWHERE, Reading.atMost(Duration.ofMillis(100)))) {
                assertThrows(KvException.Unavailable.class, () -> impatient.reads(tooNew).get(KEY));
                assertEquals(Optional.empty(), impatient.age());
            }
            for (final Reading old : List.of(Reading.atMost(Duration.ofHours(1)), Reading.STALE)) {
                final long aloneNs = System.nanoTime() - goneNs;
                assertArrayEquals(bytes("20"), client.reads(old).get(KEY).orElseThrow());
                final Duration age = client.age().orElseThrow();
                assertTrue(age.toNanos() >= aloneNs && age.toMinutes() < 2, age::toString);
            }
        }
    }

    @Test
    void aClientMovesOnToAMemberThatItWasNotGiven() throws IOException {
        start();
        try (KvClient client = KvClient.connect(List.of(nodes.getFirst().respAddress()), PATIENCE)) {
            assertFalse(client.exists(KEY));
            nodes.removeFirst().close();
            assertFalse(client.reads(Reading.STALE).exists(KEY));
        }
    }

    @Test
    void atLevelOneTheLeaderServes() throws IOException {
        try (FakeNodes old = new FakeNodes(2, PATIENCE, Sessions.Bounds.DEFAULT); RespSocket socket = old.client(1);
             KvClient client = KvClient.connect(List.of(old.address(1)), PATIENCE).reads(Reading.ANYWHERE)) {
            socket.add("READONLY").add("SET", "k", "v").add("GET", "k").add("BALSA.AGE").add("BALSA.NODES").send();
            assertEquals(List.of("+OK", "+OK", "v", 0L, List.of()), socket.read(5));
            assertTrue(client.exists(KEY));
        }
    }

    @Test
    void aWrongSwitchChangesNothingAndResetSwitchesBack() throws IOException {
        try (FakeNodes one = new FakeNodes(1, PATIENCE, Sessions.Bounds.DEFAULT); RespSocket socket = one.client(0)) {
            assertEquals(-1L, socket.ask("BALSA.AGE"));
            assertEquals("+OK", socket.ask("BALSA.READS", Long.toString(Long.MAX_VALUE)));
            assertEquals("+OK", socket.ask("BALSA.READS", "0"));
            for (final String wrong : List.of("-1", "2s", "")) {
                assertTrue(socket.ask("BALSA.READS", wrong).toString().startsWith("-ERR BALSA.READS takes"));
            }
            socket.add("BALSA.READS").add("RESET").add("BALSA.READS").send();
            assertEquals(List.of("ANYWHERE", "+RESET", "LEADER"), socket.read(3));
        }
    }
}
