package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.logging.Logger;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.balsa.aeron.internal.driver.SegmentingSocket;
import io.balsa.harness.Jvm;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.Transport;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends runs of datagrams from node 0 to node 1 through the real kernel, on a clock that the test steps. */
@Tag("system")
@EnabledOnOs(OS.LINUX)
@DisabledIfSystemProperty(named = "os.version", matches = "([34]|5\\.[0-3])\\..*")
class UdpOffloadTest {
    private static final long SECOND_NS = 1_000_000_000;
    private static final long LONG_TURN_NS = 5_000_000;
    private static final int FRAME = 10_000;

    private final Logger logger = Logger.getLogger(AeronTransport.class.getName());
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final List<AeronTransport> nodes = new ArrayList<>();
    /** The lengths of the writes that are longer than a heartbeat or a handshake. */
    private final List<Integer> writes = new ArrayList<>();
    private final List<byte[]> received = new ArrayList<>();
    private final Random random = new Random(1);
    @TempDir
    private Path directory;
    private long nowNs = System.nanoTime();
    private String refusal = "";
    private long turnNs = 100_000;
    /** Tells by its length whether a write with the option is lost without an error. */
    private IntPredicate isLost = length -> false;

    @AfterEach
    void close() {
        logger.setFilter(null);
        CloseHelper.closeAll(nodes);
    }

    @ParameterizedTest(name = "{0}, sealed: {1}, MTU {2}")
    @CsvSource({"127.0.0.1, false, 1280", "127.0.0.1, true, 1500", "::1, false, 576", "::1, true, 1280"})
    void aFrameTakesOneSystemCall(String host, boolean sealed, int mtu) throws IOException {
        assumeTrue(NetworkInterface.getByInetAddress(InetAddress.getAllByName(host)[0]) != null, "no IPv6 here");
        final ClusterKey key = ClusterKey.generate();
        start(host, config -> (sealed ? config.clusterKey(key) : config).mtu(mtu));
        assertEquals(1, transfer(FRAME));
        assertEquals(List.of(), lines);
    }

    @Test
    void aRunWithoutAShortDatagramLeavesInTheSameCycle() {
        start("127.0.0.1", config -> config);
        assertEquals(1, transfer(3 * (1216 - 32)));
        assertEquals(3 * 1216, writes.getFirst());
    }

    @ParameterizedTest(name = "{0}, sealed: {1}")
    @CsvSource({"Input/output error, true", "Invalid argument, false", "Message too long, true"})
    void aRefusalLosesNothingAndIsLoggedOnce(String error, boolean sealed) {
        final ClusterKey key = ClusterKey.generate();
        start("127.0.0.1", config -> sealed ? config.clusterKey(key) : config);
        assertEquals(1, transfer(FRAME));
        refusal = error;
        assertEquals(9, transfer(FRAME));
        assertEquals(9, transfer(FRAME));
        transfer(Transport.SNAPSHOT, FRAME / 2); // through a second socket
        assertEquals(1, lines.size(), lines::toString);
        assertTrue(lines.getFirst().contains("refuses UDP offload") && lines.getFirst().contains(error));
        assertEquals(0, nodes.getFirst().counters().errors());
    }

    @ParameterizedTest(name = "runs are lost: {0}, single datagrams are lost: {1}, sealed: {2}")
    @CsvSource({"true, false, true", "false, true, false", "true, true, true"})
    void silentLossEndsTheOffloadAndIsLoggedOnce(boolean losesRuns, boolean losesSingles, boolean sealed) {
        final ClusterKey key = ClusterKey.generate();
        start("127.0.0.1", config -> sealed ? config.clusterKey(key) : config);
        isLost = length -> length > 1280 ? losesRuns : losesSingles;
        transferFor(8);
        assertEquals(1, lines.size(), lines::toString);
        assertTrue(lines.getFirst().contains("with UDP offload"), lines::toString);
        assertFalse(sendsRuns());
    }

    @Test
    void aPeerThatPausedGetsRunsAgainWithoutAWarning() {
        start("127.0.0.1", config -> config);
        assertTrue(sendsRuns());
        for (int i = 0; i < 8; i++) {
            nowNs += SECOND_NS / 10;
            nodes.getFirst().doWork();
        }
        assertFalse(sendsRuns());
        transferFor(1);
        assertTrue(sendsRuns());
        assertEquals(List.of(), lines);
    }

    @Test
    void theSettingLeavesTheSocketsAlone() {
        start("127.0.0.1", config -> config.udpOffload(false));
        assertEquals(0, transfer(FRAME));
    }

    @Test
    void aJvmWithoutTheFlagSendsSinglyAndNamesIt() throws Exception {
        final String output = Jvm.withoutFlags(WithoutFlag.class, "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
            "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED").with(directory).run().expect(0).output();
        assertTrue(output.contains("UDP offload needs --add-opens java.base/sun.nio.ch=ALL-UNNAMED"), output);
    }

    /** The child process of the test above. */
    static final class WithoutFlag {
        private WithoutFlag() {
        }

        public static void main(String[] args) {
            final UdpOffloadTest test = new UdpOffloadTest();
            test.directory = Path.of(args[0]);
            test.start("127.0.0.1", config -> config);
            assertEquals(0, test.transfer(FRAME));
            assertEquals(List.of(), test.lines);
            System.out.println(test.nodes.getFirst().description());
            test.close();
        }
    }

    private void start(String host, UnaryOperator<AeronConfig.Builder> options) {
        logger.setFilter(record -> !(record.getMessage().contains("offload") && lines.add(record.getMessage())));
        final Map<Integer, Endpoint> members = Loopback.members(2);
        members.replaceAll((id, endpoint) -> new Endpoint(host, endpoint.port()));
        for (final int id : members.keySet()) {
            final AeronConfig.Builder config =
                Loopback.config(id, members, directory).toBuilder().directoryBase(directory).profile(Profile.SMALL);
            nodes.add(AeronTransport.open(options.apply(config).build(), InetAddress::getByName, new Watched()));
        }
        transfer(64);
    }

    private boolean sendsRuns() {
        transfer(FRAME);
        return writes.stream().anyMatch(length -> length > 1280);
    }

    private void transferFor(int seconds) {
        turnNs = LONG_TURN_NS;
        final long endNs = nowNs + seconds * SECOND_NS;
        while (nowNs - endNs < 0) {
            transfer(FRAME);
            transfer(64);
            for (int idle = 0; idle < 10; idle++) {
                turn();
            }
        }
    }

    private int transfer(int length) {
        return transfer(Transport.APPEND, length);
    }

    /** Sends a frame, checks its arrival, and returns the number of writes in the cycle after the offer. */
    private int transfer(int stream, int length) {
        final byte[] frame = new byte[length];
        random.nextBytes(frame);
        final AeronTransport sender = nodes.getFirst();
        Group.turnUntil("node 0 takes the frame",
            () -> sender.offer(1, stream, new UnsafeBuffer(frame), 0, length) == Transport.ACCEPTED, this::turn);
        writes.clear();
        sender.doWork();
        final int count = writes.size();
        Group.turnUntil("the frame is delivered", () -> !received.isEmpty() && sender.undeliveredBytes(1, stream) == 0,
            this::turn);
        assertArrayEquals(frame, received.removeFirst());
        GuardedLogger.flush(); // another thread writes the lines
        return count;
    }

    private void turn() {
        nowNs += turnNs;
        nodes.forEach(AeronTransport::doWork);
        nodes.getLast().poll((buffer, offset, length) -> {
            received.add(new byte[length]);
            buffer.getBytes(offset, received.getLast());
        }, Integer.MAX_VALUE);
    }

    private final class Watched extends BetweenHosts {
        @Override
        public void apply(MediaDriver.Context driver, Aeron.Context client) {
            driver.nanoClock(() -> nowNs);
            client.nanoClock(() -> nowNs);
        }

        @Override
        public SegmentingSocket intercept(SegmentingSocket socket) {
            return new SegmentingSocket() {
                private boolean isSegmenting;

                @Override
                public void setSegmentLength(int length) throws IOException {
                    socket.setSegmentLength(length);
                    isSegmenting = length > 0;
                }

                @Override
                public int write(ByteBuffer bytes) throws IOException {
                    if (isSegmenting && !refusal.isEmpty()) {
                        throw new SocketException(refusal);
                    }
                    if (bytes.remaining() > 256) {
                        writes.add(bytes.remaining());
                    }
                    return isSegmenting && isLost.test(bytes.remaining()) ? bytes.remaining() : socket.write(bytes);
                }
            };
        }
    }
}
