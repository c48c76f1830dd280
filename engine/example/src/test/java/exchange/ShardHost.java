package exchange;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import exchange.Tally.Add;
import io.balsa.aeron.ClientKeys;
import io.balsa.aeron.ClusterKey;
import io.balsa.client.ClientPort;
import io.balsa.client.Query;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftException;
import io.balsa.typed.TypedNode;

/** Runs one host's member of each shard, behind one client port. */
final class ShardHost implements AutoCloseable {
    static final List<String> SHARDS = IntStream.range(0, 8).mapToObj(shard -> "tally-" + shard).toList();
    static final Query<String, Long> SUM = new Query<>("sum", Codec.STRING, Codec.LONG);

    private final BalsaHost host;
    private final ClientPort port;

    ShardHost(int id, Map<Integer, String> hosts, Path dir, ClusterKey key, String address, ClientKeys keys,
              Map<String, String> restoredIds, boolean firstStart) {
        host = BalsaHost.of(id, hosts, dir).clusterKey(key).open();
        ClientPort.Builder shards = ClientPort.on(address).keys(keys);
        for (String name : SHARDS) {
            Tally tally = new Tally();
            BalsaNode member = host.group(name).bootstrap(firstStart).raft(raft -> raft.advertise(address));
            if (restoredIds.containsKey(name)) {
                member.clusterId(restoredIds.get(name));
            }
            try {
                TypedNode<Add, Long> node = TypedNode.start(member, tally);
                shards.serve(node).answer(node, SUM, whose -> tally.sums.get(whose));
            } catch (RaftException e) { // The other shards start, and the other hosts serve this one.
                System.getLogger("shards").log(System.Logger.Level.ERROR, name + " does not start: " + e.getMessage());
            }
        }
        port = shards.start();
    }

    @Override
    public void close() {
        port.close();
        host.close(); // hands over all leaderships, and closes the members
    }
}
