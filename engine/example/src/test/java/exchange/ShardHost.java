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
import io.balsa.node.StoredGroup;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftException;
import io.balsa.typed.TypedNode;

/** Runs one host's member of each shard, behind one client port. */
final class ShardHost implements AutoCloseable {
    static final List<String> SHARDS = IntStream.range(0, 8).mapToObj(shard -> "tally-" + shard).toList();
    static final Query<String, Long> SUM = new Query<>("sum", Codec.STRING, Codec.LONG);

    final BalsaHost host;

    private final String address;
    private final ClientPort port;

    ShardHost(int id, Map<Integer, String> hosts, Path dir, ClusterKey key, String address, ClientKeys keys,
              boolean firstStart) {
        this.address = address;
        host = BalsaHost.of(id, hosts, dir).clusterKey(key).open();
        ClientPort.Builder shards = ClientPort.on(address).keys(keys);
        if (firstStart) {
            SHARDS.forEach(name -> serve(host.group(name).bootstrap(true), shards));
        } else {
            for (StoredGroup shard : host.storedGroups()) {
                try {
                    serve(shard.member(), shards);
                } catch (RaftException e) { // The other shards start, and the other hosts serve this one.
                    System.getLogger("shards").log(System.Logger.Level.ERROR, shard.name() + ": " + e.getMessage());
                }
            }
        }
        port = shards.start();
    }

    private void serve(BalsaNode member, ClientPort.Builder shards) {
        Tally tally = new Tally();
        TypedNode<Add, Long> node = TypedNode.start(member.raft(raft -> raft.advertise(address)), tally);
        shards.serve(node).answer(node, SUM, whose -> tally.sums.get(whose));
    }

    void add(BalsaNode member) { // a shard that is new, restored or rebuilt
        port.add(more -> serve(member, more));
    }

    @Override
    public void close() {
        port.close();
        host.close(); // hands over all leaderships, and closes the members
    }
}
