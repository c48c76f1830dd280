package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.logging.Logger;

import io.aeron.Aeron;
import io.aeron.driver.DefaultUnicastFlowControlSupplier;
import io.aeron.driver.MediaDriver;
import io.balsa.aeron.internal.flow.Bottleneck.Shape;
import io.balsa.aeron.internal.peer.SilentPort;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.harness.OwnThread;
import io.balsa.harness.Poll;
import io.balsa.raft.spi.Transport;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends from node 0 to node 1 over real sockets and a {@link ShapedRelay}. Drivers and relay share a clock that the
 * test steps, so a busy machine changes no result.
 */
@OwnThread
@Tag("system")
class BetweenHostsTest {
    private static final Shape LAN = new Shape(1_000, 0, 1_000, 0);
    private static final long TURN_NS = 250_000;
    private static final int FRAME = 30_000;

    private final Logger logger = Logger.getLogger(AeronTransport.class.getName());
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[FRAME]);
    /** Links have threads of their own, so their time cannot be stepped. */
    private final TestClock linkClock = new BetweenHosts() {
        @Override
        public long giveUpNs() {
            return Poll.NEVER.toNanos();
        }
    };
    @TempDir
    private Path directory;
    private Group group;
    private ShapedRelay relay;
    private long nowNs = System.nanoTime();
    private int offered;
    private int received;
    private boolean checksOrder = true;

    @AfterEach
    void close() {
        logger.setFilter(null);
        CloseHelper.closeAll(group, relay);
    }

    @Test
    void aNarrowLossyPathCarriesEachByteAboutOnce() throws IOException {
        start(new Shape(10, 20, 64, 1), config -> config);
        final long beganNs = nowNs;
        transfer(200);
        assertTrue(relay.out.offeredBytes < 1.1 * 200 * FRAME, relay.out.offeredBytes + " bytes");
        assertTrue(nowNs - beganNs < relay.out.shape.transmissionNs(200 * FRAME) / 0.8, nowNs - beganNs + " ns");
        assertEquals(35e6, (double) group.node(0).roundTripNs(1), 20e6);
        turnUntil(() -> group.node(0).undeliveredBytes(1, Transport.APPEND) == 0);
    }

    @Test
    void termsGrowOnALongPathAndShrinkAfterTheLoadWhileFramesKeepTheirOrder() throws IOException {
        start(new Shape(400, 80, 4_000, 0.5), config -> config);
        final long before = longestLog();
        transfer(2_000);
        assertTrue(longestLog() > before, longestLog() + " bytes");
        turnUntil(() -> {
            nowNs += 20 * TURN_NS;
            return longestLog() == before;
        });
        transfer(10);
        assertEquals(0, group.node(0).counters().errors() + group.node(1).counters().errors());
    }

    @ParameterizedTest(name = "the late end: {0}")
    @ValueSource(ints = {0, 1})
    void framesGoOnWhileALongLogIsAllocatedAndNoneIsOverwritten(int late) throws IOException {
        final List<Runnable> allocations = new ArrayList<>();
        start(new Shape(400, 80, 4_000, 0.5), config -> config, new SteppedClock() {
            @Override
            public void offLoop(Runnable task) {
                allocations.add(task);
            }
        });
        turnUntil(() -> !offer() && allocations.size() == 2);
        allocations.get(1 - late).run();
        final int before = received;
        turnUntil(() -> !offer() && received > before + 100);
        allocations.get(late).run();
        transfer(200);
    }

    @Test
    void aPeerThatIsForgottenDuringAChangeOfTermsLeavesNoLog() throws IOException {
        start(new Shape(400, 80, 4_000, 0), config -> config);
        final long before = longestLog();
        turnUntil(() -> !offer() && longestLog() > before);
        final long switchedNs = nowNs + TimeUnit.MILLISECONDS.toNanos(130);
        turnUntil(() -> !offer() && nowNs > switchedNs);
        group.node(0).forget(1);
        checksOrder = false;
        turnUntil(() -> longestLog() == 0);
    }

    @Test
    void nothingStaysUndeliveredOnThisHostAtANodeThatListensOnAllAddresses() {
        group = Group.start(2, directory, config -> config.toBuilder().profile(Profile.SMALL).insecure(true)
            .bind(new Endpoint("0.0.0.0", config.bind().port())).build());
        group.connect();
        for (int stream = 0; stream < Transport.STREAMS; stream++) {
            final int each = stream;
            group.turnUntil("all is delivered", () -> group.node(0).undeliveredBytes(1, each) == 0);
        }
    }

    @Test
    void termsStayShortOnALan() throws IOException {
        start(LAN, config -> config.profile(Profile.BULK));
        final long before = longestLog();
        transfer(500);
        assertEquals(before, longestLog());
    }

    @Test
    void aConfiguredProfileBoundsTheTermsAndTheLogSaysSo() throws IOException {
        start(new Shape(400, 80, 4_000, 0), config -> config.profile(Profile.SMALL));
        final long before = longestLog();
        transfer(200);
        assertTrue(longestLog() <= 2 * before, longestLog() + " bytes");
        awaitLine("memory here limits sending to UDP " + relay.address);
    }

    @Test
    void sealedDatagramsFitTheLeastMtuOfIpv6() throws IOException {
        final ClusterKey key = ClusterKey.generate();
        start(LAN, config -> config.clusterKey(key));
        transfer(10);
        assertEquals(1216, relay.longestSeen);
    }

    @Test
    void aPathThatDropsLongDatagramsIsLoggedAndLosesNothing() throws IOException {
        start(LAN, config -> config.mtu(1500));
        relay.longestPassed = 1400;
        assertTrue(offer());
        awaitLine("short datagrams reach UDP " + relay.address + " and those of 1440 bytes");
        assertTrue(group.node(0).undeliveredBytes(1, Transport.APPEND) >= FRAME);
        relay.longestPassed = 1440;
        transfer(10);
    }

    @ParameterizedTest(name = "sealed: {0}")
    @ValueSource(booleans = {false, true})
    void aNewSourcePortBreaksNoConnection(boolean sealed) throws IOException {
        final ClusterKey key = ClusterKey.generate();
        start(LAN, config -> sealed ? config.clusterKey(key) : config);
        transfer(10);
        final AeronTransport.Counters before = group.node(0).counters();
        relay.rebind();
        transfer(100);
        assertEquals(before.notConnected(), group.node(0).counters().notConnected());
    }

    @Test
    void aClosedPortForSnapshotsIsNamed() throws IOException {
        start(LAN, config -> config); // the relay has only the first port
        turnUntil(() -> group.node(0).offer(1, Transport.SNAPSHOT, frame, 0, 100) == Transport.NOT_CONNECTED
            && count("needs a snapshot and does not answer on UDP port " + (relay.address.port() + 1)) == 1);
    }

    @Test
    void answersThatDoNotGetBackAreLoggedOnce() throws IOException {
        start(LAN, config -> config);
        relay.back.shape = new Shape(1_000, 0, 1_000, 100);
        final String line = "does not answer on UDP port " + relay.address.port() + ", though its host sends";
        awaitLine(line);
        final long endNs = nowNs + 2 * SilentPort.TIMEOUT_NS;
        turnUntil(() -> nowNs > endNs);
        assertEquals(1, count(line));
    }

    @Test
    void aeronRepairsLossForASenderThatIgnoresReports() throws IOException {
        startWithoutReports(new Shape(1_000, 2, 4_000, 2));
        transfer(200);
        assertEquals(0, group.node(0).roundTripNs(1), "no report was read");
    }

    @Test
    void naksDoNotFloodANarrowPathFromASenderThatIgnoresReports() throws IOException {
        startWithoutReports(new Shape(2, 80, 64, 0));
        final long endNs = nowNs + 2_000_000_000L;
        turnUntil(() -> {
            offer();
            return nowNs > endNs;
        });
        // Two seconds at NakPace's rate, the first window, and the gap that began the last pause.
        assertTrue(relay.out.offeredBytes < 13_000_000, relay.out.offeredBytes + " bytes");
    }

    /** Gives the senders the flow control that they use for a loopback address. */
    private void startWithoutReports(Shape shape) throws IOException {
        start(shape, config -> config, new SteppedClock() {
            @Override
            public void apply(MediaDriver.Context driver, Aeron.Context client) {
                super.apply(driver, client);
                driver.unicastFlowControlSupplier(new DefaultUnicastFlowControlSupplier());
            }
        });
    }

    @Test
    void aLinkCarriesItsLongestMessageAboutOnceAndSaysSoMeanwhile() throws IOException {
        final byte[] message = new byte[RequestLink.MAX_MESSAGE];
        new Random(1).nextBytes(message);
        try (RequestLink server = link((question, answer) -> answer.send(question));
             RequestLink client = link(RequestHandler.NONE)) {
            relay = new ShapedRelay(server.address(), new Shape(50, 20, 256, 1));
            assertFalse(client.isTransferring());
            final CompletableFuture<byte[]> answer = client.ask(relay.address, message, Poll.PATIENCE);
            boolean wasTransferring = false;
            while (!answer.isDone()) {
                relay.turn(linkClock.nanoTime());
                wasTransferring |= client.isTransferring() && client.isTransferring(relay.address)
                    && server.isTransferring();
                assertFalse(client.isTransferring(client.address()));
            }
            assertArrayEquals(message, answer.join());
            assertTrue(wasTransferring);
            assertTrue(relay.out.offeredBytes < 1.3 * message.length, relay.out.offeredBytes + " bytes");
        }
    }

    private RequestLink link(RequestHandler handler) {
        return RequestLink.open("127.0.0.1", RequestLink.ANY_PORT, directory, Optional.empty(), InetAddress::getByName,
            linkClock, handler);
    }

    private void start(Shape shape, UnaryOperator<AeronConfig.Builder> options) throws IOException {
        start(shape, options, new SteppedClock());
    }

    private void start(Shape shape, UnaryOperator<AeronConfig.Builder> options, SteppedClock tuning)
        throws IOException {
        logger.setFilter(record -> !lines.add(record.getMessage()));
        group = Group.start(2, directory,
            config -> options.apply(config.toBuilder().directoryBase(directory.resolve("node" + config.nodeId())))
                .build(),
            tuning);
        relay = new ShapedRelay(group.members.get(1), shape);
        group.node(0).forget(1);
        group.node(0).locate(1, relay.address.toString());
        final long connectedNs = nowNs + TimeUnit.SECONDS.toNanos(1);
        turnUntil(() -> nowNs > connectedNs && relay.back.offeredBytes > 0);
    }

    private boolean offer() {
        frame.putInt(FRAME - Integer.BYTES, offered);
        final boolean accepted = group.node(0).offer(1, Transport.APPEND, frame, 0, FRAME) == Transport.ACCEPTED;
        offered += accepted ? 1 : 0;
        return accepted;
    }

    private void transfer(int frames) {
        final int end = offered + frames;
        turnUntil(() -> {
            if (offered < end) {
                offer();
            }
            return received == end;
        });
    }

    private void turnUntil(BooleanSupplier happened) {
        final long deadlineNs = nowNs + TimeUnit.MINUTES.toNanos(5);
        while (!happened.getAsBoolean()) {
            nowNs += TURN_NS;
            assertTrue(nowNs < deadlineNs, () -> received + " of " + offered + " frames came; " + lines);
            group.node(0).doWork();
            relay.turn(nowNs);
            group.node(1).doWork();
            group.node(1).poll((buffer, offset, length) -> {
                if (checksOrder) {
                    assertEquals(received++, buffer.getInt(offset + FRAME - Integer.BYTES));
                }
            }, Integer.MAX_VALUE);
            group.node(1).doWork();
        }
    }

    private void awaitLine(String part) {
        turnUntil(() -> count(part) > 0);
    }

    private long count(String part) {
        return lines.stream().filter(line -> line.contains(part)).count();
    }

    private long longestLog() {
        final File logs = new File(directory.resolve("node0").toFile().listFiles()[0], "driver/publications");
        return Arrays.stream(logs.listFiles()).mapToLong(File::length).max().orElse(0);
    }

    private class SteppedClock extends BetweenHosts {
        @Override
        public void offLoop(Runnable task) {
            task.run();
        }

        @Override
        public void apply(MediaDriver.Context driver, Aeron.Context client) {
            driver.nanoClock(() -> nowNs);
            client.nanoClock(() -> nowNs);
        }
    }
}
