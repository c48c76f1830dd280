package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Logger;
import java.util.stream.Stream;

import com.sun.management.UnixOperatingSystemMXBean;
import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.PortManager;
import io.aeron.driver.media.UdpChannel;
import io.balsa.aeron.internal.Endpoints;
import io.balsa.aeron.internal.buffer.BufferPlan;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.harness.Poll;
import io.balsa.raft.spi.Transport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Breaks and mends the paths of real sockets, on a clock that the test steps. */
@Tag("system")
class HealingTest {
    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long HEALED_NS = TimeUnit.SECONDS.toNanos(15);
    private static final String HOST = "127.0.0.1";
    private static final String NO_ROUTE = "Network is unreachable";

    private final Logger logger = Logger.getLogger(AeronTransport.class.getName());
    private final Network network = new Network();
    @TempDir
    private Path directory;

    @AfterEach
    void stopReadingTheLog() {
        logger.setFilter(null);
    }

    @Test
    void aNewSocketConnectsWithItsHandshake(@TempDir Path base) throws IOException {
        try (RelayedPair pair = new RelayedPair(base, true)) {
            pair.transfer(0, Transport.APPEND, new byte[8]);
            final int helloBytes = pair.relay.recorded.getFirst().length;
            pair.relay.strand();
            Group.turnUntil("the socket is replaced", () -> pair.relay.sources.size() > 1, () -> {
                pair.relay.recorded.clear();
                pair.nowNs += 20 * RelayedPair.TURN_NS;
                pair.turn();
            });
            // The relay hides the new source, for which a peer would drop datagrams of the former session.
            assertTrue(pair.relay.recorded.stream().allMatch(sent -> sent.length == helloBytes), "data came first");
            final long replacedNs = pair.nowNs;
            pair.transfer(0, Transport.APPEND, new byte[8]);
            pair.transfer(0, Transport.CONTROL, new byte[8]);
            final long waitedMs = (pair.nowNs - replacedNs) / 1_000_000;
            assertTrue(waitedMs < 80, "it waited " + waitedMs + " ms, as for another heartbeat");
        }
    }

    @Test
    void aMemberStartsWithoutARouteNamesItOnceAndTriesAgain() {
        final List<String> lines = new CopyOnWriteArrayList<>();
        logger.setFilter(line -> lines.add(line.getMessage()));
        network.hasRoute = false;
        try (Group group = start(false)) {
            pass(70, group::turn);
            final String port = group.node(0).addressOf(1).substring(HOST.length() + 1);
            Poll.await("the peer is named", () -> lines.stream().anyMatch(line -> line.contains(port)));
            network.hasRoute = true;
            for (int stream = 0; stream < Transport.STREAMS; stream++) {
                assertHeals(group, stream, () -> {});
            }
            assertEquals(List.of("this machine does not send to /" + HOST + ":" + port + ", cause: "
                + "java.net.BindException: " + NO_ROUTE + "; the peer there hears nothing. Check routes and firewall"),
                lines.stream().filter(line -> line.contains(port)).toList());
        }
    }

    @Test
    void aClientNamesAMissingRouteUntilItIsBack() {
        network.hasRoute = false;
        try (RequestLink port = echo(LinkKind.CLIENT_KEY);
             RequestLink client = LinkKind.CLIENT_KEY.asking(HOST, directory, network)) {
            final CompletableFuture<byte[]> first = client.ask(port.address(), new byte[1], Poll.NEVER);
            assertEquals("this machine cannot send to " + port.address() + " (" + NO_ROUTE
                + "); check its route to there", Poll.awaitValue("an obstacle", () -> {
                    network.step();
                    return client.obstacle(port.address());
                }));
            assertFalse(first.isDone());
            network.hasRoute = true;
            awaitAnswer(client, port.address(), () -> {});
            Poll.await("the obstacle is gone", () -> client.obstacle(port.address()).isEmpty());
        }
    }

    @ParameterizedTest(name = "sealed: {0}")
    @ValueSource(booleans = {false, true})
    void eachStreamOfAMemberGetsPastADeadMapping(boolean isSealed) throws IOException {
        try (Group group = start(isSealed)) {
            final Endpoint inner = group.members.get(1);
            final Endpoint outer = Loopback.members(1).get(0);
            try (Relay first = new Relay(outer, inner);
                 Relay second = new Relay(Endpoints.forSnapshots(outer), Endpoints.forSnapshots(inner))) {
                group.node(0).locate(1, first.address());
                for (int stream = 0; stream < Transport.STREAMS; stream++) {
                    final Relay relay = stream == Transport.SNAPSHOT ? second : first;
                    assertHeals(group, stream, relay::turn);
                    final int sockets = relay.sources.size();
                    relay.strand();
                    assertHeals(group, stream, relay::turn);
                    assertEquals(sockets + 1, relay.sources.size());
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(LinkKind.class)
    void aLinkGetsPastADeadMapping(LinkKind kind) throws IOException {
        try (RequestLink port = echo(kind);
             RequestLink client = kind.asking(HOST, directory, network);
             Relay relay = new Relay(port.address())) {
            final Endpoint outer = Endpoint.parse(relay.address());
            awaitAnswer(client, outer, relay::turn);
            final int sockets = relay.sources.size();
            relay.strand();
            Poll.await("a new socket", () -> {
                pass(1, relay::turn);
                return relay.sources.size() > sockets;
            });
            awaitAnswer(client, outer, relay::turn);
        }
    }

    @Test
    void aPathWithRareRepliesKeepsItsSocket() throws IOException {
        try (Group group = start(false); Relay relay = new Relay(group.members.get(1))) {
            group.node(0).locate(1, relay.address());
            assertHeals(group, Transport.CONTROL, relay::turn);
            for (int i = 0; i < 10; i++) {
                pass(3, group::turn);
                relay.turn();
            }
            assertEquals(1, relay.sources.size());
        }
    }

    @Test
    void aSlowHandshakeKeepsItsSocket() throws IOException {
        try (Group group = start(true); Relay relay = new Relay(group.members.get(1))) {
            relay.delayTurns = (int) (TimeUnit.MILLISECONDS.toNanos(1_800) / STEP_NS);
            group.node(0).locate(1, relay.address());
            assertHeals(group, Transport.CONTROL, relay::turn);
            assertEquals(1, relay.sources.size());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {11, 16})
    void aPeerThatWasPausedAnswersTheNewSocketAtOnce(int seconds) {
        try (Group group = start(false)) {
            assertHeals(group, Transport.CONTROL, () -> {});
            pass(seconds, group.node(0)::doWork);
            for (int i = 0; i < 1_000; i++) {
                group.node(1).doWork(); // its backlog begins with requests from the former socket
            }
            final long resumedNs = network.nanoTime();
            Group.awaitHeard(group.node(0), group.node(1), Transport.CONTROL, network::step);
            final long waitedMs = TimeUnit.NANOSECONDS.toMillis(network.nanoTime() - resumedNs);
            assertTrue(waitedMs < 400, waitedMs + " ms");
        }
    }

    @Test
    void aNameThatNeverAnsweredIsResolvedAgain() {
        final Map<Integer, Endpoint> members = Loopback.members(2);
        final AtomicReference<String> meaning = new AtomicReference<>("127.0.0.3");
        final AeronConfig named = Loopback.config(0,
            Map.of(0, members.get(0), 1, new Endpoint("peer.test", members.get(1).port())), directory);
        try (AeronTransport a = AeronTransport.open(small(named),
            host -> InetAddress.getByName(host.equals("peer.test") ? meaning.get() : host), network);
             AeronTransport b =
                 AeronTransport.open(small(Loopback.config(1, members, directory)), InetAddress::getByName, network)) {
            meaning.set(HOST);
            assertTrue(Group.awaitHeard(a, b, Transport.CONTROL, network::step) > 0);
        }
    }

    @Test
    void aDeadPeerCostsNoDescriptorsAndNoLargeBuffers() throws IOException {
        final UnixOperatingSystemMXBean system =
            (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        final BufferPoolMXBean direct = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
            .filter(pool -> pool.getName().equals("direct")).findFirst().orElseThrow();
        try (Group group = start(true)) {
            assertHeals(group, Transport.APPEND, () -> {});
            group.nodes.removeLast().close();
            pass(20, group::turn);
            final List<Path> files = largeFiles();
            final long descriptors = system.getOpenFileDescriptorCount();
            final long directBytes = direct.getMemoryUsed();
            pass(Integer.getInteger("dead.seconds", 300), group::turn);
            assertEquals(files, largeFiles());
            // The margins are for other threads of this JVM. Sixty sockets would exceed them.
            assertTrue(system.getOpenFileDescriptorCount() < descriptors + 20, "descriptors");
            assertTrue(direct.getMemoryUsed() < directBytes + (1 << 20), "direct memory");
        }
    }

    private List<Path> largeFiles() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toFile().length() > 4L * BufferPlan.CONTROL_TERM).sorted().toList();
        }
    }

    private AeronConfig small(AeronConfig config) {
        return config.withDirectoryBase(directory).withProfile(Profile.SMALL);
    }

    private Group start(boolean isSealed) {
        final ClusterKey key = ClusterKey.parse("A".repeat(43) + "=");
        return Group.start(2, directory,
            config -> small(isSealed ? config.toBuilder().clusterKey(key).build() : config), network);
    }

    private RequestLink echo(LinkKind kind) {
        return kind.answering(HOST, RequestLink.ANY_PORT, directory, network,
            (question, reply) -> reply.send(question));
    }

    private void pass(int seconds, Runnable turn) {
        for (long ns = 0; ns < TimeUnit.SECONDS.toNanos(seconds); ns += STEP_NS) {
            network.step();
            turn.run();
        }
    }

    /** Requires that node 1 hears node 0 in time, and then lets the other frames on their way arrive. */
    private void assertHeals(Group group, int stream, Runnable path) {
        final long startNs = network.nanoTime();
        Group.awaitHeard(group.node(0), group.node(1), stream, () -> {
            network.step();
            path.run();
            assertTrue(network.nanoTime() - startNs < HEALED_NS, "stream " + stream + " stays silent");
        });
        pass(1, () -> {
            group.turn();
            path.run();
        });
    }

    /** Asks again and again, since a link may lose questions. */
    private void awaitAnswer(RequestLink client, Endpoint port, Runnable path) {
        final List<CompletableFuture<byte[]>> answers = new ArrayList<>();
        Poll.await("an answer", () -> {
            network.step();
            path.run();
            answers.add(client.ask(port, new byte[1], Poll.NEVER));
            return answers.stream().anyMatch(answer -> answer.state() == Future.State.SUCCESS);
        });
    }

    /** Gives drivers a stepped clock, and fails the opening of their sending sockets while there is no route. */
    private static final class Network extends BetweenHosts implements PortManager {
        volatile boolean hasRoute = true;
        private long steppedNs = System.nanoTime();

        synchronized void step() {
            steppedNs += STEP_NS;
        }

        @Override
        public synchronized long nanoTime() {
            return steppedNs;
        }

        @Override
        public void apply(MediaDriver.Context driver, Aeron.Context client) {
            super.apply(driver, client);
            driver.senderPortManager(this);
        }

        @Override
        public InetSocketAddress getManagedPort(UdpChannel channel, InetSocketAddress address) throws BindException {
            if (!hasRoute) {
                throw new BindException(NO_ROUTE);
            }
            return address;
        }

        @Override
        public void freeManagedPort(InetSocketAddress address) {
            // the system chooses the ports
        }
    }
}
