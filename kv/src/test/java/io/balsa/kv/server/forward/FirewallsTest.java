package io.balsa.kv.server.forward;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.balsa.harness.Poll;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvException;
import io.balsa.kv.ManualClock;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.server.CuttingProxy;
import io.balsa.kv.server.FakeCluster;
import io.balsa.kv.server.FakeNodes;
import io.balsa.kv.server.Replica;
import io.balsa.kv.server.RespSocket;
import io.balsa.kv.server.pipeline.Pipeline;
import io.balsa.kv.server.pipeline.Router;
import io.balsa.kv.server.pipeline.SessionPool;
import io.balsa.kv.server.route.Slot;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends requests to a leader whose client port is closed, far away, or behind a firewall that forgets. */
@Tag("system")
class FirewallsTest {
    private static final int LARGE = 1 << 20;
    private static final Duration DEADLINE = Duration.ofSeconds(10);

    private final ManualClock clock = new ManualClock();
    private final FakeNodes nodes = new FakeNodes(2, Poll.NEVER);
    private final CuttingProxy path;

    FirewallsTest() throws IOException {
        path = new CuttingProxy(nodes.servers.getFirst().port());
        nodes.cluster.advertise(0, path.address());
    }

    @AfterEach
    void stop() throws IOException {
        path.close();
        nodes.close();
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 1", "true, 400000"})
    @Tag("slow")
    void aWriteOnAForgottenConnectionRunsOnceAndAllOthersAreDropped(boolean arrives, int length) throws Exception {
        keepConnections(20);
        try (RespSocket client = nodes.client(1)) {
            assertEquals("+OK", client.ask("SET", "k", ""));
            path.forget(arrives);
            client.add("APPEND", "k", "x".repeat(length)).add("APPEND", "k", "y").add("STRLEN", "k").send();
            assertEquals(List.of((long) length, length + 1L, length + 1L), client.read(3));
            assertEquals(1, path.forgottenInUse(), "the forgotten connections that were tried");
        }
    }

    private void keepConnections(int count) throws Exception {
        final List<RespSocket> clients = new ArrayList<>();
        nodes.cluster.shutGate();
        while (clients.size() < count) {
            clients.add(nodes.client(1));
            clients.getLast().add("KEYS", "*").send(); // it shares no connection
        }
        path.accepted.acquire(count);
        nodes.cluster.openGate();
        for (final RespSocket client : clients) {
            try (client) {
                assertEquals(List.of(), client.read());
            }
        }
    }

    @Test
    @Tag("slow")
    void aLargeValueCrossesANarrowLinkOnceInEachDirection() throws IOException {
        try (RespSocket client = nodes.client(1)) {
            assertEquals("+OK", client.ask("SET", "k", ""));
            path.accepted.drainPermits();
            path.nanosPerByte = 1_200;
            assertEquals("+OK", client.ask("SET", "k", "x".repeat(LARGE)));
            assertEquals((long) LARGE, client.ask("STRLEN", "k"));
            assertEquals(LARGE, client.ask("GET", "k").toString().length());
            assertEquals(0, path.accepted.availablePermits(), "new connections");
        }
    }

    @Test
    @Tag("slow")
    void aLeaderThatIsTooSlowForTheReceiptIsWaitedForAtTheSecondAttempt() throws IOException {
        final String[] script = {"EVAL", "return redis.call('INCR', KEYS[1])", "1", "k"};
        nodes.cluster.tellTime(1_800_000_000_000L);
        nodes.cluster.level = Levels.newest();
        try (RespSocket client = nodes.client(1)) {
            assertEquals(1L, client.ask(script));
            path.replyDelayNs = Duration.ofMillis(1_200).toNanos();
            assertEquals(2L, client.ask(script));
            path.replyDelayNs = 0;
            assertEquals("2", client.ask("GET", "k"));
        }
    }

    @Test
    void aRepeatAfterSilenceTakesNoneOfTheConnectionsThatOtherClientsGiveBack() throws IOException {
        final HostPort leader = HostPort.parse(path.address());
        final long timeoutNs = Poll.PATIENCE.toNanos();
        try (Upstreams upstreams = new Upstreams(new PeerPorts(nodes.cluster.member(1), Connector.PLAIN))) {
            final long byNs = System.nanoTime() + timeoutNs;
            final Upstream ofAnother = upstreams.borrow(0, leader, () -> true, byNs, byNs);
            path.forget(false); // it brings no receipt, however often it is given back
            final Replica follower = nodes.cluster.member(1);
            final Replica busy = (Replica) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[] {Replica.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("leadership")) { // asked just before a connection is borrowed
                        upstreams.giveBack(leader, ofAnother);
                    }
                    return method.invoke(follower, arguments);
                });
            final List<KvReply> replies = new ArrayList<>();
            final KvStateMachine machine = nodes.cluster.machines.get(1);
            final Router router = new Router(busy, machine, new Forwarder(busy, machine, upstreams, LARGE));
            new Pipeline(router, new SessionPool(1), timeoutNs)
                .run(List.of(Slot.of(new Call.OpenSession())), (position, reply) -> replies.add(reply));
            assertInstanceOf(KvReply.Int.class, replies.getFirst());
        }
    }

    @Test
    void aLeaderThatIsSlowToCommitGivesItsReceiptAndIsWaitedFor() throws IOException {
        final Upstream upstream = new Upstream(
            Connector.PLAIN.open(HostPort.parse(path.address()), ManualClock.patientDeadlineNs()), clock);
        try (upstream.connection) {
            nodes.cluster.shutGate();
            upstream.connection.send(List.of("BALSA.OPEN".getBytes(UTF_8)));
            upstream.begin(false, 0);
            assertThrows(IOException.class, () -> upstream.checkSilence(DEADLINE.toNanos()));
            Poll.await("the receipt comes", () -> {
                assertThrows(SocketTimeoutException.class, () -> upstream.connection.receive(0));
                return upstream.isHeard();
            });
            assertDoesNotThrow(() -> upstream.checkSilence(DEADLINE.toNanos()));
            nodes.cluster.openGate();
            assertEquals(new KvReply.Int(1), upstream.connection.receive(ManualClock.patientDeadlineNs()));
        }
    }

    @Test
    void everyRoundOfSeveralWritesAsksForAReceiptSinceARepeatCouldLoseReplies() throws IOException {
        try (FakeNodes quick = new FakeNodes(new FakeCluster(2), Poll.NEVER, clock);
             CuttingProxy link = new CuttingProxy(quick.servers.getFirst().port());
             RespSocket client = quick.client(1)) {
            quick.cluster.advertise(0, link.address());
            assertEquals("+OK", client.ask("SET", "k", "0"));
            link.receiptsAsked.set(0);
            for (long round = 0; round < 20; round++) {
                client.add("INCR", "k").add("INCR", "k").send();
                assertEquals(List.of(2 * round + 1, 2 * round + 2), client.read(2));
            }
            assertEquals(20, link.receiptsAsked.get());
        }
    }

    @Test
    void theClientLeavesAForgottenConnection() {
        final byte[] key = {'k'};
        try (KvClient client = clock.client(List.of(path.address()), DEADLINE)) {
            client.set(key, new byte[0]);
            path.forget(true);
            clock.expireNextWait();
            assertEquals(LARGE, client.append(key, new byte[LARGE]));
        }
    }

    @Test
    void theClientWaitsForANarrowLink() {
        final byte[] key = {'k'};
        try (KvClient client = clock.client(List.of(path.address()), DEADLINE)) {
            client.set(key, new byte[0]);
            final long applied = nodes.cluster.applied();
            path.nanosPerByte = 1_000;
            clock.takeLongestWaitNs();
            client.set(key, new byte[LARGE]);
            assertTrue(clock.takeLongestWaitNs() > LARGE * path.nanosPerByte, "the attempt outlasts the upload");
            assertEquals(applied + 1, nodes.cluster.applied(), "one copy has reached the log");
        }
    }

    @Test
    void aClosedPortIsNamedAndNothingIsExecuted() throws IOException {
        final String closed = "127.0.0.1:" + FreePorts.neighbours(1);
        try (FakeNodes hurried = new FakeNodes(new FakeCluster(2), Duration.ofMillis(500), clock);
             RespSocket client = hurried.client(1)) {
            hurried.cluster.advertise(0, closed);
            client.add("INCR", "k").add("GET", "k").send();
            for (final Object reply : client.read(2)) {
                assertTrue(reply.toString().matches("-UNAVAILABLE the leader node 0 cannot be reached at TCP " + closed
                    + " .*firewall.*; not executed"), reply::toString);
            }
            assertEquals(0, hurried.cluster.applied());
        }
    }

    @Test
    @Tag("slow")
    void theClientNamesTheClosedPortOfTheLeader() {
        final String closed = "127.0.0.1:" + FreePorts.neighbours(1);
        nodes.cluster.advertise(0, closed);
        try (KvClient client = clock.client(List.of(nodes.address(1)), Duration.ofSeconds(2))) {
            final String message = assertThrows(KvException.class, () -> client.get(new byte[1])).getMessage();
            assertTrue(message.contains("the leader at TCP " + closed + " did not answer"), message);
        }
    }
}
