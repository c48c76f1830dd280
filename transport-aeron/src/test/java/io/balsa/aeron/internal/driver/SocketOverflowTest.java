package io.balsa.aeron.internal.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class SocketOverflowTest {
    private static final int GRANTED = 8192;

    @Test
    void theSysctlIsNamedOnceAndOnlyWhenThisHostDropped() throws IOException {
        final List<String> lines = new ArrayList<>();
        final SocketOverflow overflow =
            new SocketOverflow(Path.of("/proc/self/net"), GRANTED, Runnable::run, lines::add, 0);
        try (DatagramChannel socket = DatagramChannel.open()) {
            socket.setOption(StandardSocketOptions.SO_RCVBUF, GRANTED);
            final int port = socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).socket()
                .getLocalPort();
            overflow.onLoss(port, 0);
            assertEquals(List.of(), lines);

            for (int i = 0; i < 100; i++) {
                socket.send(ByteBuffer.allocate(1_000), socket.getLocalAddress());
            }
            overflow.onLoss(port, TimeUnit.MINUTES.toNanos(1));
            overflow.onLoss(port, TimeUnit.MINUTES.toNanos(2));
            assertEquals(1, lines.size());
            assertTrue(lines.getFirst().matches("UDP port " + port + " dropped .* net.core.rmem_max=2097152 .*"),
                lines.getFirst());
        }
    }
}
