package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.PortManager;
import io.aeron.driver.media.UdpChannel;
import io.balsa.harness.Poll;
import io.balsa.raft.spi.Transport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

    private Group start(boolean isSealed) {
        final ClusterKey key = ClusterKey.parse("A".repeat(43) + "=");
        return Group.start(2, directory, config -> (isSealed ? config.toBuilder().clusterKey(key).build() : config)
            .withDirectoryBase(directory).withProfile(Profile.SMALL), network);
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
