package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;

import io.balsa.raft.RaftEvent;
import io.balsa.raft.RaftNode;
import io.balsa.raft.shared.Trees;
import io.balsa.raft.shared.member.NodeAccess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An idle member notices by itself that its files are gone. */
@Tag("system")
final class LostFilesTest {
    private static final byte[] ONE = {1};

    @TempDir
    private Path temp;

    @Test
    void aMemberWhoseDirectoryIsMovedEndsAndMakesNoOther() throws Exception {
        final Path dir = temp.resolve("node");
        try (RaftNode<Long> node = BalsaNode.development(dir).start(BackupsTest.counter())) {
            node.submit(ONE, PATIENCE).orElseThrow();
            Files.move(dir, temp.resolve("away"));
            final String line = node.ended().get().orElseThrow();
            assertTrue(line.startsWith(dir.toString()) && line.contains(" was removed, moved "), line);
        }
        assertFalse(Files.exists(dir));
        Files.move(temp.resolve("away"), dir);
        assertNextCountIsTwo(dir);
    }

    @Test
    void removedSnapshotsAreWrittenAgain() throws Exception {
        final Path dir = temp.resolve("node");
        try (RaftNode<Long> node = BalsaNode.development(dir).start(BackupsTest.counter())) {
            final CountDownLatch taken = new CountDownLatch(2);
            node.addListener((event, at) -> {
                if (event instanceof RaftEvent.SnapshotTaken) {
                    taken.countDown();
                }
            });
            node.submit(ONE, PATIENCE).orElseThrow();
            node.takeSnapshot().get();
            Trees.delete(dir.resolve("snapshots"));
            taken.await();
            NodeAccess.of(node).openSnapshot().orElseThrow().close();
        }
        assertNextCountIsTwo(dir);
    }

    private static void assertNextCountIsTwo(Path dir) {
        try (RaftNode<Long> node = BalsaNode.development(dir).start(BackupsTest.counter())) {
            assertEquals(2, node.submit(ONE, PATIENCE).orElseThrow());
        }
    }
}
