package io.balsa.kv.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Optional;

import io.balsa.harness.Poll;
import io.balsa.kv.ManualClock;
import io.balsa.raft.testkit.HeldCarriers;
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
}
