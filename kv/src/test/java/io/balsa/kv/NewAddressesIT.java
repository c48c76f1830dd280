package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.balsa.kv.server.RespSocket;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that come back at other addresses, as pods do. */
@Tag("processes")
class NewAddressesIT {
    @TempDir
    private Path dir;

    @Test
    @DisplayName("a group serves on after a rolling restart in which each node's address changes")
    void aRollingRestartWithNewAddresses() throws Exception {
        final Path hosts = dir.resolve("hosts");
        write(hosts, 0);
        try (ProcessCluster cluster = new ProcessCluster(3, dir)) {
            cluster.named(hosts);
            cluster.startAll();
            cluster.awaitLeader(PATIENCE);
            for (int node = 0; node < cluster.size(); node++) {
                cluster.kill(node);
                write(hosts, node + 1);
                cluster.start(node);
                cluster.awaitCaughtUp(node, PATIENCE);
                try (RespSocket client = new RespSocket(cluster.respPort(node))) {
                    assertEquals(node + 1L, client.ask("INCR", "restarts"));
                }
            }
        }
    }

    private static void write(Path hosts, int moved) throws IOException {
        final StringBuilder lines = new StringBuilder();
        for (int node = 0; node < 3; node++) {
            lines.append(node < moved ? "127.0.0.2" : "127.0.0.1").append(" node-").append(node).append('\n');
        }
        Files.writeString(hosts, lines);
    }
}
