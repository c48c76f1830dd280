package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.balsa.aeron.ClusterKey;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives a key to a cluster that runs, one node at a time. */
@Tag("slow")
class KeyChangeTest {
    private static final String KEY = "A".repeat(43) + "=";

    @TempDir
    private Path dir;
    private final int port = FreePorts.neighbours(6);
    private final Map<Integer, String> members =
        Map.of(0, "127.0.0.1:" + port, 1, "127.0.0.1:" + (port + 2), 2, "127.0.0.1:" + (port + 4));
    private final Map<Integer, KvNode> nodes = new TreeMap<>();
    private long writes;

    @AfterEach
    void closeAll() {
        nodes.values().forEach(KvNode::close);
    }

    @Test
    void everyMajorityOnTheWayServesAndANodeWithoutTheKeyIsThenKeptOut() {
        members.keySet().forEach(id -> nodes.put(id, KvNode.start(options(id).bootstrap(true).build())));
        write();
        for (final String step : List.of("none," + KEY, KEY + ",none", KEY)) {
            for (int id = 0; id < members.size(); id++) {
                nodes.remove(id).close();
                write();
                nodes.put(id, KvNode.start(options(id).clusterKey(ClusterKey.parse(step)).build()));
            }
        }
        assertEquals(ClusterKey.parse(KEY).fingerprints(), seal().get("key").getAsString());
        assertEquals(0, seal().get("unsealed").getAsLong());

        nodes.remove(2).close();
        try (KvNode stranger = KvNode.start(options(2).build())) {
            do {
                write();
                assertEquals(-1, stranger.status().leaderId());
            } while (seal().get("unsealed").getAsLong() < 5);
        }
    }

    private OptionsBuilder options(int id) {
        return KvNode.Options.builder(id, members, 0, dir.resolve("node" + id));
    }

    private void write() {
        try (KvClient client = KvClient.connect(nodes.values().stream().map(KvNode::respAddress).toList(), PATIENCE)) {
            assertEquals(++writes, client.increment("writes".getBytes(UTF_8), 1));
        }
    }

    private JsonObject seal() {
        return JsonParser.parseString(KvClient.status(nodes.get(0).respAddress(), PATIENCE)).getAsJsonObject()
            .getAsJsonObject("seal");
    }
}
