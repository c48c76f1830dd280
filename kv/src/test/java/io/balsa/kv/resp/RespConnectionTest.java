package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import com.sun.management.ThreadMXBean;
import io.balsa.harness.Poll;
import io.balsa.kv.ManualClock;
import io.balsa.raft.testkit.internal.HeldCarriers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a client's connection needs of the JVM around it. */
@Tag("system")
final class RespConnectionTest {
    @Test
    @SuppressWarnings("try") // carriers are held, not used
    void aLongCommandIsSentWithoutAFreeCarrier() throws Exception {
        final byte[] value = new byte[1 << 20];
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
             RespConnection client = new RespConnection(HostPort.parse("127.0.0.1:" + port.getLocalPort()),
                 (InetSocketAddress) port.getLocalSocketAddress(), Optional.empty(), ManualClock.patientDeadlineNs());
             Socket node = port.accept();
             HeldCarriers held = HeldCarriers.hold()) {
            client.send(List.of(value));
            client.flush();
            node.setSoTimeout((int) Poll.PATIENCE.toMillis());
            assertEquals(value.length, node.getInputStream().readNBytes(value.length).length);
        }
    }

    @Test
    void longImmutableWordsAreSentWithoutACopy() throws Exception {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final String text = "x".repeat(4_000_000);
        final byte[] word = text.getBytes(US_ASCII);
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
             RespConnection client = new RespConnection(HostPort.parse("127.0.0.1:" + port.getLocalPort()),
                 (InetSocketAddress) port.getLocalSocketAddress(), Optional.empty(), ManualClock.patientDeadlineNs());
             Socket node = port.accept()) {
            final long before = threads.getCurrentThreadAllocatedBytes();
            client.sendImmutable(List.of(word, new byte[] {'a'}, word));
            client.flush();
            assertTrue(threads.getCurrentThreadAllocatedBytes() - before < word.length);
            node.setSoTimeout((int) Poll.PATIENCE.toMillis());
            final String expected = "*3\r\n$4000000\r\n" + text + "\r\n$1\r\na\r\n$4000000\r\n" + text + "\r\n";
            assertEquals(expected, new String(node.getInputStream().readNBytes(expected.length()), US_ASCII));
        }
    }

    @Test
    void longCommandsShareOneThreadThatEndsWithTheConnection() throws Exception {
        final Set<Thread> before = Thread.getAllStackTraces().keySet();
        final List<Thread> senders;
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
             RespConnection client = new RespConnection(HostPort.parse("127.0.0.1:" + port.getLocalPort()),
                 (InetSocketAddress) port.getLocalSocketAddress(), Optional.empty(), ManualClock.patientDeadlineNs())) {
            final byte[] word = new byte[16 << 20]; // more than the kernel takes while nobody reads
            for (int i = 0; i < 3; i++) {
                client.sendImmutable(List.of(word));
                client.flush();
            }
            senders = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("resp-send") && !before.contains(thread)).toList();
        }
        assertEquals(1, senders.size());
        assertTrue(senders.getFirst().join(Poll.PATIENCE));
    }
}
