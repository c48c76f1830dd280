package io.balsa.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;

import io.balsa.harness.Poll;
import io.balsa.node.shared.ExitStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's process tells by its status that its files are gone. */
@Tag("processes")
final class LostFilesIT {
    @Test
    void aStopBySigtermJustAfterTheLossIsNoCleanOne(@TempDir Path dir) throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(1, dir)) {
            cluster.startAll();
            cluster.awaitLeader(Poll.PATIENCE);
            Files.delete(cluster.nodeDir(0).resolve("vote"));
            cluster.stop(0);
            assertEquals(ExitStatus.FAILED, cluster.awaitExit(0));
            assertEquals(1, cluster.allMessages().lines().filter(line -> line.contains("vote was removed")).count(),
                cluster.allMessages());
        }
    }
}
