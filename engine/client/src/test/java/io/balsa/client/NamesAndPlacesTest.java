package io.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.harness.Poll;
import io.balsa.node.BalsaNode;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group with a cluster id of its own, as after a restore, and buffers in directories of the program's choice. */
@Tag("system")
final class NamesAndPlacesTest {
    private static final Duration TIMEOUT = Poll.PATIENCE;
    private static final Query<Long, Long> ECHO = new Query<>("echo", Codec.LONG, Codec.LONG);

    @Test
    void aKeyWithAPrefixServesUnderTheNameAndSaysWhenThatIsMissing(@TempDir Path root) {
        final int first = FreePorts.neighbours(3);
        final Map<Integer, String> members = Map.of(0, "127.0.0.1:" + first);
        final String address = "127.0.0.1:" + (first + 2);
        final Path dir = root.resolve("member");
        final ClientKey key = ClientKey.generate();
        final BalsaClient.Builder clients =
            BalsaClient.of(List.of(address)).key(key).bufferDirectory(root.resolve("client"));
        BalsaNode member = BalsaNode.of(0, members, dir).cluster("tally").clusterId("9f3c51e07ab2d864");
        try (RaftNode<Long> node = member.bootstrap(true).start((index, term, command, offset, length) -> index);
             ClientPort port = ClientPort.on(address).keys(ClientKeys.parse("shop " + key.text() + " query tal"))
                 .bufferDirectory(root.resolve("port")).answer(node, ECHO, question -> question).start();
             BalsaClient nameless = clients.open();
             BalsaClient named = clients.cluster("tally").open()) {
            assertEquals(0x9f3c51e07ab2d864L, node.status().clusterId());
            assertEquals(7, named.query(ECHO, 7L, Reading.STALE, TIMEOUT));
            final String refusal =
                assertThrows(RaftException.class, () -> nameless.query(ECHO, 7L, Reading.STALE, TIMEOUT)).getMessage();
            assertTrue(refusal.contains("begin with tal; name the group with BalsaClient.Builder.cluster"), refusal);
            assertTrue(Files.isDirectory(root.resolve("client")) && Files.isDirectory(root.resolve("port")));
            assertTrue(port.failure().isEmpty());
        }
    }
}
