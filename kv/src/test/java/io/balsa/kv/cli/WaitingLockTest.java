package io.balsa.kv.cli;

import static io.balsa.kv.cli.InProcess.assertEnds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

import io.balsa.harness.Child;
import io.balsa.harness.Jvm;
import io.balsa.harness.Poll;
import io.balsa.mmap.MmapStorage;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore under a waiting node goes ahead only if the restored nodes are sure to be a majority. */
@Tag("system")
final class WaitingLockTest {
    private static final String REFUSED = "stop all nodes";

    @TempDir
    private Path root;
    private Path dir;
    private final int port = FreePorts.neighbours(7);

    @BeforeEach
    void unpackBackup() throws IOException {
        dir = root.resolve("0");
        try (InputStream in =
            new GZIPInputStream(Files.newInputStream(Path.of("src/test/resources/fcb8a450/backup.gz")))) {
            Files.copy(in, root.resolve("backup"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRefusedRestoreChangesNothingAndWorksOnceTheNodeHasEnded(boolean isKilled) throws Exception {
        try (Child node = startWaiting(3)) {
            final List<Path> before = files();
            assertEnds(ExitStatus.FAILED, REFUSED, restore(3));
            assertEquals(before, files());
            if (isKilled) {
                node.kill();
            } else {
                node.terminate();
            }
            node.awaitExit();
        }
        assertEnds(ExitStatus.OK, "restored node 0", restore(3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWaitingNodeStartsAfterInitOrAfterTheRestoreOfAClusterOfOne(boolean isRestored) throws Exception {
        try (Child node = startWaiting(1)) {
            assertEnds(ExitStatus.OK, dir.toString(), isRestored ? restore(1) : "init " + dir);
            awaitLine(node, "serves clients at");
            assertEnds(ExitStatus.OK, "", "put city Quito --timeout 1m --cluster 127.0.0.1:" + port);
            assertFalse(Files.exists(dir.resolve(".waiting")));
        }
    }

    @Test
    void aWaitingNodeDoesNotStartBetweenTheFilesOfARestore() throws Exception {
        final Path restored = root.resolve("restored");
        assertEnds(ExitStatus.OK, "restored node 0", restore(1).replace(dir.toString(), restored.toString()));
        try (Child node = startWaiting(1); Stream<Path> files = Files.list(restored)) {
            final Path unfinished = Files.createDirectory(dir.resolve(".0123456789abcdef.restoring"));
            for (final Path file : files.filter(one -> !one.endsWith("vote")).toList()) {
                Files.move(file, dir.resolve(file.getFileName()));
            }
            awaitLine(node, "waits for the restore");

            Files.move(restored.resolve("vote"), dir.resolve("vote"));
            Files.delete(unfinished);
            awaitLine(node, "serves clients at");
        }
    }

    @ParameterizedTest
    @CsvSource({"2, '', false", "2, ' --founding 1f', true", "3, ' --founding 1f', true", "4, ' --founding 1f', false"})
    void theFirstRestoredNodeCountsTowardsTheMajority(int members, String founding, boolean works) throws IOException {
        try (WaitingLock lock = new WaitingLock(dir)) {
            lock.hold();
            assertEnds(works ? ExitStatus.OK : ExitStatus.FAILED, works ? "restored node 0" : REFUSED,
                restore(members) + founding);
            assertEquals(works, MmapStorage.isFormatted(dir));
        }
    }

    @Test
    void allNodesOfOneHostAreRestoredAtOnce() throws IOException {
        try (WaitingLock lock = new WaitingLock(dir)) {
            lock.hold();
            assertEnds(ExitStatus.OK, "restored node 2",
                "backup restore " + root.resolve("backup") + " --cluster-name second --dir " + root);
        }
    }

    @Test
    void theLockReturnsAfterTheDirectoryWasDeleted() throws IOException {
        try (WaitingLock lock = new WaitingLock(dir)) {
            lock.hold();
            Files.delete(dir.resolve(".waiting"));
            Files.delete(dir);
            assertFalse(WaitingLock.isHeld(dir));
            lock.hold();
            assertTrue(WaitingLock.isHeld(dir));
            assertTrue(MmapStorage.isEmpty(dir));
        }
    }

    private Child startWaiting(int members) throws Exception {
        final Child node = Jvm.withFlags(Main.class, "-Xmx128m").withoutSettings()
            .with("node", "--id", 0, "--members", members(members), "--dir", dir, "--resp-port", port, "--discover",
                "127.0.0.1:" + port, "--aeron-dir", root)
            .outputTo(root.resolve("log")).start();
        try {
            awaitLine(node, "waits for a member");
            return node;
        } catch (final Exception | AssertionError e) {
            node.close();
            throw e;
        }
    }

    private void awaitLine(Child node, String part) throws Exception {
        Poll.await("the node says: " + part, () -> {
            final String log = Files.readString(root.resolve("log"));
            assertTrue(node.isAlive(), log);
            return log.contains(part);
        });
    }

    private String restore(int members) {
        return "backup restore " + root.resolve("backup") + " --cluster-name second --id 0 --members "
            + members(members) + " --dir " + dir;
    }

    private String members(int count) {
        return IntStream.range(0, count).mapToObj(id -> id + "=127.0.0.1:" + (port + 1 + 2 * id))
            .collect(Collectors.joining(","));
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(dir)) {
            return files.sorted().toList();
        }
    }
}
