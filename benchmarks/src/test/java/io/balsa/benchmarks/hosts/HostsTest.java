package io.balsa.benchmarks.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.harness.OwnThread;
import io.balsa.harness.Poll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks real namespaces, by counts and by bounds that a busy computer cannot break. */
@OwnThread
@Tag("system")
final class HostsTest {
    private static final int PACKETS = 2000;
    private static final int PACKET_BYTES = 1000;
    private static final int HEADER_BYTES = 28;
    private static final Optional<String> OBSTACLE = Hosts.obstacle();

    private Hosts hosts;

    /** Sends datagrams to host 1, or tells which receive buffer it is granted. */
    static final class Probe {
        private Probe() {
        }

        public static void main(String[] args) throws Exception {
            try (DatagramSocket socket = new DatagramSocket()) {
                socket.setReceiveBufferSize(1 << 20);
                final byte[] payload = new byte[PACKET_BYTES - HEADER_BYTES];
                final InetSocketAddress to = new InetSocketAddress(Hosts.address(1), 9);
                for (int i = 0; i < Integer.parseInt(args[0]); i++) {
                    socket.send(new DatagramPacket(payload, payload.length, to));
                }
                System.out.println(socket.getReceiveBufferSize());
            }
        }
    }

    @BeforeEach
    void makeHosts(@TempDir Path scratch) throws Exception {
        OBSTACLE.ifPresent(obstacle -> System.err.println("HostsTest is skipped: " + obstacle));
        assumeTrue(OBSTACLE.isEmpty(), OBSTACLE::get);
        hosts = Hosts.create(2, scratch);
    }

    @AfterEach
    void removeHosts() {
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    void tcpIsHeldToTheRoundTripAndTheRate() throws Exception {
        hosts.use(Link.parse("8mbit+50ms+1000kib"));
        try (TcpStream stream = new TcpStream(hosts)) {
            stream.connect();
            assertTrue(stream.send(1, Long.MAX_VALUE).ns() >= 50_000_000);
            final TcpStream.Sent sent = stream.send(500_000, Long.MAX_VALUE);
            assertEquals(500_000, sent.bytes());
            assertTrue(sent.ns() >= 550_000_000, sent.toString());
            assertTrue(hosts.traffic(1).delivered() > 500_000);
        }
    }

    @Test
    void everyByteIsCounted() throws Exception {
        assertEquals(PACKETS, deliveredOver("lan+4000kib"));
        assertEquals(PACKETS * PACKET_BYTES, hosts.traffic(0).sent());
    }

    @Test
    void lossTakesItsShare() throws Exception {
        assertEquals(0.75 * PACKETS, deliveredOver("25%+4000kib"), 140); // seven standard deviations
    }

    @Test
    void aCutDropsAllUntilItIsMended() throws Exception {
        hosts.cut(0, List.of(1));
        assertEquals(0, deliveredOver("lan+4000kib"));
        hosts.cut(0, List.of());
        try (TcpStream stream = new TcpStream(hosts)) {
            stream.connect();
            assertEquals(1, stream.send(1, Long.MAX_VALUE).bytes());
        }
    }

    @Test
    void aFullQueueDrops() throws Exception {
        hosts.use(Link.parse("1mbit+8kib"));
        final long startNs = System.nanoTime();
        sendAll();
        final long mostBytes = (System.nanoTime() - startNs) / 8_000 + (8 << 10);
        hosts.use(Link.parse("lan+999999kib"));
        try (TcpStream stream = new TcpStream(hosts)) {
            stream.connect(); // its handshake arrives behind all that was queued
        }
        final long delivered = hosts.traffic(1).delivered();
        assertTrue(delivered >= 8 * PACKET_BYTES && delivered <= mostBytes + PACKET_BYTES, delivered + " bytes");
    }

    @Test
    void socketBuffersAreLimited() throws Exception {
        hosts.limitSocketBuffers(50_000);
        assertEquals("50000", probe(0));
    }

    @Test
    void aHostHasNoRouteOut() throws Exception {
        assertEquals("198.18.0.0/24 dev wire scope link", output("ip", "route"));
    }

    @Test
    void theNamespacesGoWithTheHosts() throws Exception {
        final String namespace = output("stat", "-L", "-c", "%i", "/proc/self/ns/net");
        final List<String> listed = List.of("sh", "-c", "ls -l /proc/[0-9]*/ns/net | grep -qw " + namespace);
        Responder.run(listed, "");
        hosts.close();
        assertThrows(IOException.class, () -> Responder.run(listed, ""));
    }

    private double deliveredOver(String link) throws Exception {
        hosts.use(Link.parse(link + "+999999mbit")); // so fast that a packet is due as soon as it is counted
        sendAll();
        return (double) hosts.traffic(1).delivered() / PACKET_BYTES;
    }

    private void sendAll() throws Exception {
        probe(PACKETS);
        Poll.await("all packets are counted", () -> hosts.traffic(1).addressed() >= PACKETS * PACKET_BYTES);
    }

    private String probe(int packets) throws Exception {
        return output(Jvm.of(Probe.class, List.of()).with(packets).words().toArray(String[]::new));
    }

    private String output(String... command) throws Exception {
        return Launch.of(hosts.on(0, List.of(command))).errorsApart().run().output().strip();
    }
}
