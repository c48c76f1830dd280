package exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import exchange.Tally.Add;
import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClientPort;
import io.balsa.client.Query;
import io.balsa.node.BalsaNode;
import io.balsa.node.Restore;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's queries for the caller's own data and for the cluster id. */
@Timeout(300)
class QueryRecipesTest {
    private static final Query<String, Long> MY_SUM = new Query<>("my-sum", Codec.STRING, Codec.LONG);
    private static final Query<String, Long> CLUSTER = new Query<>("cluster", Codec.STRING, Codec.LONG);

    private final Duration timeout = Duration.ofMinutes(1);
    private final Map<Integer, String> members = Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2));
    private final String address = "127.0.0.1:" + FreePorts.neighbours(1);
    private final ClientKey key = ClientKey.generate();

    @TempDir
    private Path root;

    @Test
    void aQuickQueryGetsTheCallersName() throws IOException {
        final Tally tally = new Tally();
        try (TypedNode<Add, Long> node = TypedNode.start(member("node").bootstrap(true), tally)) {
            node.submit(new Add("ada", 5), timeout).orElseThrow();
            node.submit(new Add("bob", 7), timeout).orElseThrow();
            final ClientPort.Builder builder = portOfAda();
            builder.answerLater(node, MY_SUM,
                (caller, unused) -> CompletableFuture.completedFuture(tally.sums.getOrDefault(caller, 0L)));
            try (ClientPort port = builder.start(); BalsaClient client = connect()) {
                Long sum = client.poll(MY_SUM, "", Reading.ANYWHERE, timeout);
                assertEquals(5, sum);
            }
        }
    }

    @Test
    void aCursorOutlivesARestartButNoRestore() throws IOException {
        final Path backup = root.resolve("backup");
        final long stored;
        try (TypedNode<Add, Long> node = TypedNode.start(member("old").bootstrap(true), new Tally())) {
            node.submit(new Add("ada", 5), timeout).orElseThrow();
            node.backup(backup, timeout);
            stored = node.raft().status().clusterId();
        }
        assertTrue(isValidAt(member("old"), stored));
        final long restored = Restore.of(backup, members).into(Map.of(0, root.resolve("new"))).clusterId();
        assertFalse(isValidAt(member("new").clusterId(restored), stored));
    }

    private boolean isValidAt(BalsaNode member, long storedClusterId) throws IOException {
        try (TypedNode<Add, Long> node = TypedNode.start(member, new Tally())) {
            final ClientPort.Builder builder = portOfAda();
            long clusterId = node.raft().status().clusterId();
            builder.answer(node, CLUSTER, unused -> clusterId);
            try (ClientPort port = builder.start(); BalsaClient client = connect()) {
                boolean cursorIsValid = client.query(CLUSTER, "", Reading.ANYWHERE, timeout).equals(storedClusterId);
                return cursorIsValid;
            }
        }
    }

    private BalsaNode member(String dir) {
        return BalsaNode.of(0, members, root.resolve(dir)).cluster("tally");
    }

    private ClientPort.Builder portOfAda() throws IOException {
        final Path keys = Files.createTempFile(root, "keys", ""); // for its owner alone
        Files.writeString(keys, "ada " + key.text() + " query");
        return ClientPort.on(address).keys(ClientKeys.read(keys));
    }

    private BalsaClient connect() {
        return BalsaClient.of(List.of(address)).cluster("tally").key(key).open();
    }
}
