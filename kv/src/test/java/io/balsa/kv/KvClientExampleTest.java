package io.balsa.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example that docs/kv.md quotes. */
@Timeout(300)
final class KvClientExampleTest {
    @Test
    void theClientCountsAndReads(@TempDir Path dir) {
        final Map<Integer, String> members = Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2));
        try (KvNode node = KvNode.start(KvNode.Options.of(0, members, 0, dir).withBootstrap(true))) {
            final List<String> addresses = List.of(node.respAddress());
            try (KvClient client = KvClient.connect(addresses, Duration.ofMinutes(1))) {
                byte[] key = "visits".getBytes(UTF_8);
                long visits = client.increment(key, 1); // at most once, also across an election
                Optional<byte[]> value = client.get(key);
                assertEquals(1, visits);
                assertArrayEquals("1".getBytes(UTF_8), value.orElseThrow());
            }
        }
    }
}
