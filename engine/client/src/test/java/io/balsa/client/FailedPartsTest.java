package io.balsa.client;

import static io.balsa.harness.Poll.NEVER;
import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.balsa.client.ClientException.Kind;
import io.balsa.client.Tally.Add;
import io.balsa.client.internal.FirstFault;
import io.balsa.harness.Poll;
import io.balsa.monitor.Access;
import io.balsa.monitor.Health;
import io.balsa.monitor.HttpSettings;
import io.balsa.monitor.Monitor;
import io.balsa.monitor.MonitorServer;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.PortHealth;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails a port, a monitor or a client, beside members that must go on. */
@Tag("system")
class FailedPartsTest {
    private final int first = FreePorts.neighbours(3);
    private final String address = "127.0.0.1:" + (first + 2);

    @TempDir
    private Path dir;

    private BalsaHost openHost() {
        return BalsaHost.of(0, Map.of(0, "127.0.0.1:" + first), dir).open();
    }

    private static TypedNode<Add, Long> start(BalsaHost host, String group) {
        return TypedNode.start(host.group(group).bootstrap(true), new Tally());
    }

    static int probe(MonitorServer http, String path) throws IOException {
        final HttpURLConnection request = (HttpURLConnection) URI.create(http.url() + path).toURL().openConnection();
        try {
            return request.getResponseCode();
        } finally {
            request.disconnect();
        }
    }

    /** Uses reflection, since a port survives whatever the code of a service throws. */
    private static void fail(ClientPort port) throws ReflectiveOperationException {
        Object part = port;
        for (final String name : List.of("dispatcher", "answerRoom", "fault")) {
            final Field field = part.getClass().getDeclaredField(name);
            field.setAccessible(true);
            part = field.get(part);
        }
        ((FirstFault) part).note(new InternalError("planted"));
        assertTrue(Poll.awaitValue("the port fails", port::failure).contains("planted"));
    }

    @Test
    void aFailedPortFailsLiveUntilItIsClosed() throws IOException, ReflectiveOperationException {
        try (BalsaHost host = openHost();
             TypedNode<Add, Long> served = start(host, "served");
             TypedNode<Add, Long> other = start(host, "other");
             Monitor ofServed = Monitor.of(served.raft()).start();
             Monitor ofOther = Monitor.of(other.raft()).start();
             MonitorServer http = MonitorServer.open(HttpSettings.onPort(0))) {
            http.serve(ofServed, Access.OPEN).serve(ofOther, Access.OPEN);
            try (ClientPort port = ClientPort.on(address).serve(served).start()) {
                assertEquals(200, probe(http, "live"));
                fail(port);
                assertEquals(new Health(false, false, "the client port has failed"), ofServed.health());
                assertEquals(503, probe(http, "live"));
                assertEquals(200, probe(http, "groups/other/live"));
                assertEquals(1, served.submit(new Add("a", 1), PATIENCE).orElseThrow());
            }
            assertTrue(ofServed.health().live());
            try (ClientPort next = ClientPort.on(address).serve(served).start()) {
                served.raft().close();
                assertEquals(200, probe(http, "live"));
                assertEquals(Optional.empty(), next.failure());
            }
        }
    }

    @Test
    void aMonitorWhoseThreadEndsFailsLive() {
        final BalsaNode member = BalsaNode.of(0, Map.of(0, "127.0.0.1:" + first), dir).bootstrap(true);
        try (TypedNode<Add, Long> node = TypedNode.start(member, new Tally());
             Monitor monitor = Monitor.of(node.raft()).unreadyWhen(() -> {
                 Thread.currentThread().interrupt();
                 return Optional.empty();
             }).start()) {
            Poll.await("the monitor fails", () -> !monitor.health().live());
            assertEquals("the monitor has failed", monitor.health().reason());
            assertEquals(1, node.submit(new Add("a", 1), PATIENCE).orElseThrow());
        }
    }

    @Test
    void aFailedPortKeepsNoNodeInMemory() {
        final PortHealth health = new PortHealth();
        final Object[] node = {new Object()};
        final WeakReference<Object> weak = new WeakReference<>(node[0]);
        health.onServing(node[0]);
        health.onFailure();
        assertTrue(PortHealth.hasFailedFor(node[0]));
        node[0] = null;
        Poll.await("the node is collected", () -> {
            System.gc();
            return weak.refersTo(null);
        });
        health.onClosed();
    }

    @Test
    void anErrorAmidAnAnswerStopsTheClientWithItsReason() {
        final Codec<Long> failing = Codec.of(Tally.REPLIES::encode, bytes -> {
            throw new InternalError("planted");
        });
        try (BalsaHost host = openHost();
             TypedNode<Add, Long> node = start(host, "g");
             ClientPort port = ClientPort.on(address).serve(node)
                 .answerLater(node, Tally.SUM, (caller, name) -> new CompletableFuture<>()).start();
             BalsaClient client = BalsaClient.of(List.of(address)).cluster("g").open();
             CommandStream<Add, Long> stream = client.stream(Tally.COMMANDS, failing, PATIENCE)) {
            final CompletableFuture<Long> poll = client.pollAsync(Tally.SUM, "a", Reading.STALE, NEVER);
            assertEquals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.STOPPED),
                stream.submitAsync(new Add("a", 1), PATIENCE).join());
            final String reason = "the client of group g has stopped: planted; open another";
            assertEquals(Optional.of(reason), stream.failure());
            assertEquals(reason, assertThrows(CompletionException.class, poll::join).getCause().getMessage());
            assertEquals(Kind.CLOSED, assertThrows(ClientException.class, () -> client.versionAt(1, NEVER)).kind());
            assertFalse(assertThrows(AdminException.class, () -> client.admin().status(address, NEVER)).isRefusal());
            assertEquals(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.STOPPED), client.openSession(NEVER));
            assertInstanceOf(SubmitOutcome.Applied.class, client.group("g").openSession(PATIENCE));
            assertEquals(Optional.empty(), port.failure());
        }
    }
}
