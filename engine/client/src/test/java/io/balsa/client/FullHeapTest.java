package io.balsa.client;

import static io.balsa.harness.Poll.NEVER;
import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

import io.balsa.client.ClientException.Kind;
import io.balsa.client.Tally.Add;
import io.balsa.harness.FullHeap;
import io.balsa.harness.Jvm;
import io.balsa.harness.Poll;
import io.balsa.monitor.Access;
import io.balsa.monitor.HttpSettings;
import io.balsa.monitor.Monitor;
import io.balsa.monitor.MonitorServer;
import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills the heap of a child JVM, so that the handlers of the first failure cannot allocate either. */
@Tag("system")
class FullHeapTest {
    private static final String REASON = "Java heap space";
    /** Lets the other threads run between the collections. */
    private static final long POLL_NS = 100_000_000;

    @TempDir
    private Path dir;

    private void run(Class<?> child) throws IOException, InterruptedException {
        Jvm.withFlags(child, "-Xmx48m", "-XX:+UseSerialGC", "-Dbalsa.warmUp=false").with(dir, FreePorts.neighbours(3))
            .run().expect(0);
    }

    @Test
    void aClientAnswersAllItsCallers() throws IOException, InterruptedException {
        run(Caller.class);
    }

    @Test
    void aPortGivesItsReasonAndFailsLive() throws IOException, InterruptedException {
        run(Service.class);
    }

    private static TypedNode<Add, Long> start(String[] args) {
        return TypedNode.start(BalsaNode.of(0, Map.of(0, "127.0.0.1:" + args[1]), Path.of(args[0])).bootstrap(true),
            new Tally());
    }

    private static String address(String[] args) {
        return "127.0.0.1:" + (Integer.parseInt(args[1]) + 2);
    }

    /** Has calls of each kind under way at a port that has gone. */
    static final class Caller {
        private static volatile SubmitOutcome<Long> blocked;

        public static void main(String[] args) {
            try (BalsaClient client = BalsaClient.of(List.of(address(args))).open()) {
                final CommandStream<Add, Long> stream;
                try (TypedNode<Add, Long> node = start(args);
                     ClientPort port = ClientPort.on(address(args)).serve(node).start()) {
                    stream = client.stream(Tally.CODECS, PATIENCE);
                    assertEquals(Optional.empty(), port.failure());
                }
                final Add add = new Add("a", 1);
                final CompletableFuture<?> streamed = stream.submitAsync(add, NEVER);
                final CompletableFuture<?> named = client.submitAsync(new CommandId(1, 1), add, Tally.CODECS, NEVER);
                final CompletableFuture<?> query = client.queryAsync(Tally.SUM, "a", Reading.STALE, NEVER);
                final Thread caller = Thread.ofPlatform().daemon().start(() -> blocked = client.openSession(NEVER));
                final Thread virtual = Thread.ofVirtual().start(() -> client.openSession(NEVER));
                Poll.await("the callers wait",
                    () -> caller.getState() == Thread.State.WAITING && virtual.getState() == Thread.State.WAITING);
                assertThrows(ClientException.class, () -> client.versionAt(1, Duration.ZERO)); // The others have begun.

                // A blocked caller may hold the memory itself, so it must return while the heap is still full.
                final long deadlineNs = System.nanoTime() + PATIENCE.toNanos();
                while (blocked == null && System.nanoTime() - deadlineNs < 0) {
                    FullHeap.fill();
                    LockSupport.parkNanos(POLL_NS);
                }
                final SubmitOutcome<Long> inFullHeap = blocked;
                FullHeap.free();

                assertInstanceOf(SubmitOutcome.Unknown.class, inFullHeap);
                Poll.await("all calls end", () -> streamed.isDone() && named.isDone() && query.isDone());
                Poll.await("the virtual caller returns", () -> !virtual.isAlive());
                assertInstanceOf(SubmitOutcome.Unknown.class, streamed.join());
                assertInstanceOf(SubmitOutcome.Unknown.class, named.join());
                assertTrue(stream.failure().orElseThrow().contains(REASON), stream.failure()::toString);
                assertTrue(query.exceptionNow().getMessage().contains(REASON), query::toString);
                assertEquals(Kind.CLOSED, assertThrows(ClientException.class, () -> client.versionAt(1, NEVER)).kind());
            }
        }
    }

    /** Keeps the heap full until the port and a reading of the monitor have met it. */
    static final class Service {
        private static volatile int readings;

        /** Holds the first reading of a ready node, and then fails it. */
        private static Optional<String> onReading(Semaphore gate) {
            final int number = readings + 1;
            readings = number;
            if (number == 1) {
                gate.acquireUninterruptibly();
            }
            return Optional.of("reading " + number);
        }

        private static boolean isFree(int port) {
            try (DatagramSocket socket = new DatagramSocket(port, InetAddress.getLoopbackAddress())) {
                return socket.isBound();
            } catch (SocketException e) {
                return false;
            }
        }

        public static void main(String[] args) throws IOException {
            final Semaphore gate = new Semaphore(0);
            try (TypedNode<Add, Long> node = start(args);
                 Monitor monitor = Monitor.of(node.raft()).unreadyWhen(() -> onReading(gate)).start();
                 MonitorServer http = MonitorServer.open(HttpSettings.onPort(0)).serve(monitor, Access.OPEN)) {
                try (ClientPort port = ClientPort.on(address(args)).serve(node).start()) {
                    assertEquals(200, FailedPartsTest.probe(http, "live"));
                    Poll.await("a reading waits", gate::hasQueuedThreads);
                    final long deadlineNs = System.nanoTime() + PATIENCE.toNanos();
                    while ((port.failure().isEmpty() || gate.hasQueuedThreads())
                        && System.nanoTime() - deadlineNs < 0) {
                        FullHeap.fill();
                        gate.release();
                        LockSupport.parkNanos(POLL_NS);
                    }
                    FullHeap.free();

                    assertTrue(port.failure().orElseThrow().contains(REASON), port.failure()::toString);
                    assertEquals(503, FailedPartsTest.probe(http, "live"));
                }
                Poll.await("another port can take the address", () -> isFree(Integer.parseInt(args[1]) + 2));
                Poll.await("the monitor reads again, unless the member has ended",
                    () -> readings > 1 || node.raft().ended().isDone());
            }
        }
    }
}
