package io.balsa.aeron.internal.buffer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.Loopback;
import io.balsa.raft.testkit.NodeBuffers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the test kit finds a node's buffers where the transport puts them. */
@Tag("system")
final class NodeBuffersTest {
    @Test
    void onlyTheBuffersOfTheGivenPortsAreRemoved(@TempDir Path data) throws IOException {
        final Map<Integer, Endpoint> members = Loopback.members(1);
        final int port = members.values().iterator().next().port();
        final BufferDirectory left = BufferDirectory.choose(AeronConfig.of(7, 0, members, data),
            new SocketBuffers(1 << 20, 1 << 20), true, new ScarceSpace(data), Long.MAX_VALUE);
        try {
            Files.createDirectories(left.path().resolve("publications"));
            NodeBuffers.remove(port + 1, 1);
            assertTrue(Files.exists(left.path()));
            NodeBuffers.remove(port, 2);
            assertFalse(Files.exists(left.path()));
        } finally {
            left.remove();
        }
    }
}
