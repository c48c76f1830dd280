package io.balsa.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.Endpoint;
import io.balsa.harness.Poll;
import io.balsa.mmap.MmapStorage;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts members and hosts whose address is beyond loopback. They have no peers, so they send nothing. */
@Tag("system")
final class BeyondLoopbackTest {
    @TempDir
    private Path temp;
    private final int port = FreePorts.neighbours(2);
    private final Map<Integer, String> members = Map.of(0, "192.0.2.1:" + port);

    @Test
    void aMemberWithoutAKeyIsRefusedBeforeItsDirectoryIsMade() {
        assertRefused(BalsaNode.of(0, members, dir()).bootstrap(true));
        assertRefused(BalsaNode.of(0, members, dir()).joining(true));
        assertRefused(BalsaNode.of(0, members, dir()).rebuild(true));
        assertRefused(bound("0.0.0.0", Map.of(0, "127.0.0.1:" + port)));
        assertFalse(Files.exists(dir()));

        bound("0.0.0.0", members).bootstrap(true).insecure(true).open().close();
        bound("0.0.0.0", members).clusterKey(ClusterKey.generate()).open().close();
    }

    @Test
    void aHostWithoutAKeyIsRefusedBeforeItsDirectoryIsMade() {
        final BalsaHost.Builder host =
            BalsaHost.of(0, members, dir()).network(network -> network.bind(new Endpoint("0.0.0.0", port)));
        final String message = assertThrows(IllegalArgumentException.class, host::open).getMessage();
        assertTrue(message.contains("without a cluster key"), message);
        assertFalse(Files.exists(dir()));

        try (BalsaHost insecure = host.insecure(true).open()) {
            assertEquals(List.of(), insecure.group("orders").check());
            assertThrows(IllegalArgumentException.class, () -> insecure.group("orders").insecure(true));
        }
    }

    @Test
    void aStoredAddressIsJudgedBeforeAStartOrRebuildWrites() throws IOException {
        final Storage.Identity owner;
        try (RaftNode<Void> node =
            bound("127.0.0.1", members).bootstrap(true).start((index, term, command, offset, length) -> null)) {
            Poll.await("the log names the members", () -> node.status().members().index() > 0
                && node.status().durableIndex() >= node.status().members().index());
            owner = MmapStorage.identityOf(dir()).orElseThrow();
        }
        assertStoredAddressIsRefused(BalsaNode.of(0, Map.of(), dir()));
        bound("127.0.0.1", Map.of()).open().close();
        bound("0.0.0.0", Map.of()).insecure(true).open().close();

        Files.move(dir().resolve("vote"), temp.resolve("vote"));
        assertStoredAddressIsRefused(BalsaNode.of(0, Map.of(), dir()).rebuild(true));

        MmapStorage.prepareRebuild(dir(), owner.clusterId(), 0);
        assertStoredAddressIsRefused(BalsaNode.of(0, Map.of(), dir()));
    }

    private void assertStoredAddressIsRefused(BalsaNode member) throws IOException {
        final List<String> before = files();
        assertRefused(member);
        assertEquals(before, files());
    }

    private static void assertRefused(BalsaNode member) {
        final String message = assertThrows(IllegalArgumentException.class, member::open).getMessage();
        assertTrue(message.contains("without a cluster key"), message);
        assertEquals(List.of(message), member.check());
    }

    private BalsaNode bound(String host, Map<Integer, String> given) {
        return BalsaNode.of(0, given, dir()).network(network -> network.bind(new Endpoint(host, port)));
    }

    private Path dir() {
        return temp.resolve("node");
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.walk(dir())) {
            return files.map(file -> file + " " + file.toFile().lastModified()).sorted().toList();
        }
    }
}
