package io.balsa.benchmarks.drill;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.aeron.ClusterKey;
import io.balsa.client.ClientPort;
import io.balsa.mmap.MmapConfig;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.RaftException;
import io.balsa.typed.TypedNode;

/**
 * Runs one process of the typed service until its input ends: a single member, or a host with one member of each shard.
 * {@link ServiceProgram} gives the arguments.
 */
public final class LedgerNode {
    static final String CLIENT_KEY = "client.key";
    static final String CLUSTER_KEY = "service.key";

    private static final long HANG_POLL_MS = 50;

    private LedgerNode() {
    }

    /** Ends with status 4 if a member fails, as a node of the store does. */
    public static void main(String[] args) {
        Run.whenInputEnds(() -> Runtime.getRuntime().halt(ExitStatus.OK));
        try {
            System.err.println("the member has stopped: " + CompletableFuture.anyOf(start(List.of(args).iterator())
                .stream().map(node -> node.raft().ended()).toArray(CompletableFuture<?>[]::new)).join());
        } catch (RaftException e) {
            System.err.println("the member does not start: " + e);
        }
        System.exit(ExitStatus.FAILED);
    }

    private static List<TypedNode<Ledger.Order, String>> start(Iterator<String> arguments) {
        final int id = Integer.parseInt(arguments.next());
        final Program.Start start = Program.Start.valueOf(arguments.next());
        final Map<Integer, String> members = Stream.of(arguments.next().split(",", -1)).map(pair -> pair.split("=", 2))
            .collect(Collectors.toMap(pair -> Integer.valueOf(pair[0]), pair -> pair[1]));
        final String address = arguments.next();
        final Path data = Path.of(arguments.next());
        final Path buffers = Path.of(arguments.next());
        final Path keys = Path.of(arguments.next());
        final Bug bug = Bug.valueOf(arguments.next());
        final int shards = Integer.parseInt(arguments.next());

        final ClusterKey key = ClusterKey.read(keys.resolve(CLUSTER_KEY));
        final Function<String, BalsaNode> described;
        if (shards == 1) {
            described = BalsaNode.of(id, members, data).clusterKey(key)
                .network(network -> network.directoryBase(buffers))
                .log(new MmapConfig(Program.SEGMENT_BYTES, MmapConfig.defaults().tailBytes()))::cluster;
        } else {
            described = BalsaHost.of(id, members, data).network(network -> network.directoryBase(buffers))
                .clusterKey(key).open()::group;
        }
        final ClientPort.Builder port = ClientPort.on(address).keys(
            ClientKeys.parse("drill " + ClientKey.read(keys.resolve(CLIENT_KEY)).text() + " query,submit,feed,admin"));
        final List<TypedNode<Ledger.Order, String>> nodes = new ArrayList<>();
        for (int shard = 0; shard < shards; shard++) {
            final BalsaNode member = described.apply(Shard.name(shard, shards)).bootstrap(start == Program.Start.FOUND)
                .rebuild(start == Program.Start.REBUILD).joining(start == Program.Start.JOIN)
                // The shards share the padding, and take snapshots as often as a single member.
                .raft(raft -> raft.advertise(address).snapshotEveryBytes(Program.SNAPSHOT_EVERY_BYTES / shards)
                    .keepLogBytes(Program.KEEP_LOG_BYTES / shards));
            final Path mark = hangMark(Shard.name(shard, shards));
            nodes.add(serve(member, new Ledger(bug, LedgerNode::sleep, () -> hangWhileExists(mark)), port));
        }
        port.start();
        if (start == Program.Start.FOUND && id == 0) {
            Parallel.map(nodes, node -> node.enableFeed(Group.TIMEOUT)).forEach(SubmitOutcome::orElseThrow);
        }
        return nodes;
    }

    private static TypedNode<Ledger.Order, String> serve(BalsaNode member, Ledger ledger, ClientPort.Builder port) {
        final TypedNode<Ledger.Order, String> node = TypedNode.start(member, ledger);
        port.serve(node.raft(), Ledger.ORDERS, Ledger.REPLIES).answer(node.raft(), Ledger.TEXT, ledger::text)
            .answer(node.raft(), Ledger.STATE, any -> ledger.snapshot())
            .answer(node.raft(), Ledger.SLOW, ledger::slowly);
        return node;
    }

    /** Returns the file in the working directory that makes the state machine of this shard hang. */
    static Path hangMark(String shard) {
        return Path.of(shard + ".hangs");
    }

    private static void hangWhileExists(Path mark) {
        while (Files.exists(mark) && !Thread.currentThread().isInterrupted()) {
            sleep(HANG_POLL_MS);
        }
    }

    private static void sleep(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
