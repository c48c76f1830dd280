package exchange;

import java.time.Duration;
import java.util.Map;

import exchange.Tally.Add;
import io.balsa.client.BalsaClient;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Reading;
import io.balsa.typed.RecordCodec;

/** Sends each call to the shard of its name. */
record ShardClient(BalsaClient client, Map<String, CommandStream<Add, Long>> streams, Duration timeout) {
    static String shardOf(String name) {
        return ShardHost.SHARDS.get(Math.floorMod(name.hashCode(), ShardHost.SHARDS.size()));
    }

    long add(String name, long amount) {
        CommandStream<Add, Long> stream = streams.computeIfAbsent(shardOf(name),
            shard -> client.group(shard).stream(RecordCodec.ofMachine(Tally.class), timeout));
        return stream.submitAsync(new Add(name, amount), timeout).join().orElseThrow();
    }

    Long sum(String name) {
        return client.group(shardOf(name)).query(ShardHost.SUM, name, Reading.ANYWHERE, timeout);
    }
}
