package exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.aeron.ClusterKey;
import io.balsa.client.BalsaClient;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The sharded service that the documentation quotes. */
@Timeout(180)
class ShardsTest {
    @Test
    void allShardsOutliveAHostAndADamagedMember(@TempDir Path dir) throws IOException {
        final int port = FreePorts.neighbours(9);
        final Map<Integer, String> hosts =
            Map.of(0, "127.0.0.1:" + port, 1, "127.0.0.1:" + (port + 2), 2, "127.0.0.1:" + (port + 4));
        final List<String> addresses = IntStream.range(6, 9).mapToObj(next -> "127.0.0.1:" + (port + next)).toList();
        final ClusterKey key = ClusterKey.generate();
        final ClientKey clientKey = ClientKey.generate();
        final ClientKeys keys = ClientKeys.parse("shop " + clientKey.text() + " query,submit,admin tally-");
        final List<String> names = List.of("a", "b", "c", "d", "e", "f", "g", "h"); // one in each shard
        final List<ShardHost> running = new ArrayList<>();
        BalsaClient client = BalsaClient.of(addresses).key(clientKey).open();
        ShardClient tally = new ShardClient(client, new ConcurrentHashMap<>(), Duration.ofMinutes(1));
        try (client) {
            for (int id = 0; id < 3; id++) {
                running.add(new ShardHost(id, hosts, dir.resolve("host-" + id), key, addresses.get(id), keys, true));
            }
            names.forEach(name -> assertEquals(5, tally.add(name, 5)));
            running.removeLast().close();
            names.forEach(name -> assertEquals(7, tally.add(name, 2)));
            names.forEach(name -> assertEquals(7, tally.sum(name)));

            Files.delete(dir.resolve("host-2/tally-0/vote"));
            running.add(new ShardHost(2, hosts, dir.resolve("host-2"), key, addresses.get(2), keys, false));
            names.forEach(name -> assertEquals(8, tally.add(name, 1)));
            final ShardHost restarted = running.getLast();
            restarted.add(restarted.host.storedGroup("tally-0").orElseThrow().member().rebuild(true));
            for (final String shard : ShardHost.SHARDS) {
                final RaftStatus status = client.group(shard).admin().status(addresses.get(2), Duration.ofMinutes(1));
                assertEquals(2, status.nodeId());
            }
        } finally {
            running.forEach(ShardHost::close);
        }
    }
}
