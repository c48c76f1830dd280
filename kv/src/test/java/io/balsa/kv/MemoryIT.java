package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;

import io.balsa.kv.server.RespSocket;
import io.balsa.node.shared.ExitStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node processes whose heaps fill up: none dies, and one that cannot hold the state ends with a status and a line. */
@Tag("processes")
final class MemoryIT {
    private static final String MEGABYTE = "x".repeat(1_000_000);

    @TempDir
    private Path dir;

    @Test
    void theSmallestHeapDecidesAndATooSmallOneEndsItsNode() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(3, dir)) {
            cluster.withHeap(200).start(0);
            cluster.start(1);
            cluster.withHeap(96).start(2);
            final int leader = cluster.awaitLeader(PATIENCE).node();
            final long smallest = cluster.awaitNumber(2, "stateLimit", 1, PATIENCE);
            cluster.awaitText(leader, "\"stateLimit\":" + smallest, PATIENCE);
            int stored = 0;
            try (RespSocket client = new RespSocket(cluster.respPort(leader))) {
                Object answer = client.ask("SET", "k0", MEGABYTE);
                while (answer.equals("+OK")) {
                    stored++;
                    answer = client.ask("SET", "k" + stored, MEGABYTE);
                }
                assertTrue(answer.toString().startsWith("-OOM "), answer::toString);
                assertEquals(smallest / 1e6, stored, 3);
                for (int node = 0; node < 3; node++) {
                    cluster.awaitCaughtUp(node, PATIENCE);
                }
                assertEquals(MEGABYTE, client.ask("GET", "k1"));
                assertEquals(1L, client.ask("DEL", "k1"));
                assertEquals("+OK", client.ask("SET", "k1", MEGABYTE));
            }

            cluster.kill(2);
            cluster.withHeap(48).start(2);
            assertEquals(ExitStatus.FAILED, cluster.awaitExit(2));
            final String messages = cluster.allMessages();
            assertTrue(messages.contains("the state takes more than the"), messages);
        }
    }
}
