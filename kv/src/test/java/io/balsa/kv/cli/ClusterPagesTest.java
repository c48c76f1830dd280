package io.balsa.kv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.balsa.cli.UsageException;
import io.balsa.raft.spi.RaftException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("system")
class ClusterPagesTest {
    @TempDir
    private Path dir;

    @Test
    void byDefaultEachNodeGetsAPortThatItCanDoWithout() {
        final ClusterPages pages = chosen();
        final List<String> ports = IntStream.range(0, 3).mapToObj(node -> pages.asArguments(node).get(1)).toList();

        assertEquals(3, Set.copyOf(ports).size());
        assertEquals(List.of("--http-port", ports.get(1), "--http-peers",
            "0=127.0.0.1:%s,1=127.0.0.1:%s,2=127.0.0.1:%s".formatted(ports.toArray()), "--http-optional"),
            pages.asArguments(1));
        assertEquals(List.of(), chosen("--no-http").asArguments(0));
    }

    @Test
    void aPortThatWasAskedForMustBeUsable() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThrows(RaftException.class, () -> chosen("--http-port=" + taken.getLocalPort()));
            assertFalse(ClusterPages.isStillFree(taken.getLocalPort()));
        }
        assertThrows(UsageException.class, () -> chosen("--http-port=7402"));
        assertThrows(UsageException.class, () -> chosen("--http-port=65534"));
        assertThrows(UsageException.class, () -> chosen("--http-port=8400", "--no-http"));
    }

    private ClusterPages chosen(String... arguments) {
        final ClusterPages pages = CommandLine.populateCommand(new ClusterPages(), arguments);
        pages.choose(new ClusterLayout(dir, 3, 7400, 9000));
        return pages;
    }
}
