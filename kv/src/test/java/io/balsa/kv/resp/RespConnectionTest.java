package io.balsa.kv.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.balsa.raft.testkit.HeldCarriers;
import org.junit.jupiter.api.Test;

/** What a client's connection needs of the JVM around it. */
final class RespConnectionTest {
    private static final int PATIENCE_MS = 20_000;

    @Test
    @SuppressWarnings("try") // carriers are held, not used
    void aLongCommandIsSentWithoutAFreeCarrier() throws Exception {
        final byte[] value = new byte[1 << 20];
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
             RespConnection client = new RespConnection(HostPort.parse("127.0.0.1:" + port.getLocalPort()),
                 Optional.empty(), System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MS));
             Socket node = port.accept();
             HeldCarriers held = HeldCarriers.hold()) {
            client.send(List.of(value));
            client.flush();
            node.setSoTimeout(PATIENCE_MS);
            assertEquals(value.length, node.getInputStream().readNBytes(value.length).length);
        }
    }
}
