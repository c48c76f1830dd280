package io.balsa.benchmarks.drill;

import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.client.ClientPort;
import io.balsa.mmap.MmapConfig;
import io.balsa.node.BalsaNode;
import io.balsa.node.ExitStatus;
import io.balsa.raft.spi.RaftException;
import io.balsa.typed.TypedNode;

/** Runs one member of the typed service, until its input ends. {@link ServiceProgram} gives the arguments. */
public final class LedgerNode {
    static final String CLUSTER = "drill";

    private LedgerNode() {
    }

    /** Ends with status 4 if the member fails, as a node of the store does. */
    public static void main(String[] args) {
        Run.whenInputEnds(() -> Runtime.getRuntime().halt(ExitStatus.OK));
        try {
            System.err.println("the member has stopped: " + start(List.of(args).iterator()).raft().ended().join());
        } catch (RaftException e) {
            System.err.println("the member does not start: " + e);
        }
        System.exit(ExitStatus.FAILED);
    }

    private static TypedNode<Ledger.Order, String> start(Iterator<String> arguments) {
        final int id = Integer.parseInt(arguments.next());
        final Program.Start start = Program.Start.valueOf(arguments.next());
        final Map<Integer, String> members = Stream.of(arguments.next().split(",", -1)).map(pair -> pair.split("=", 2))
            .collect(Collectors.toMap(pair -> Integer.valueOf(pair[0]), pair -> pair[1]));
        final String address = arguments.next();
        final Path data = Path.of(arguments.next());
        final Path buffers = Path.of(arguments.next());
        final ClientKey key = ClientKey.read(Path.of(arguments.next()));
        final Ledger ledger = new Ledger(Bug.valueOf(arguments.next()), LedgerNode::sleep);

        final BalsaNode member = BalsaNode.of(id, members, data).cluster(CLUSTER)
            .bootstrap(start == Program.Start.FOUND).rebuild(start == Program.Start.REBUILD)
            .joining(start == Program.Start.JOIN)
            .log(new MmapConfig(Program.SEGMENT_BYTES, MmapConfig.defaults().tailBytes()))
            .network(network -> network.directoryBase(buffers))
            .raft(raft -> raft.advertise(address).snapshotEveryBytes(Program.SNAPSHOT_EVERY_BYTES)
                .keepLogBytes(Program.KEEP_LOG_BYTES));
        final TypedNode<Ledger.Order, String> node = TypedNode.start(member, ledger);
        ClientPort.on(address).keys(ClientKeys.parse("drill " + key.text() + " query,submit,feed,admin"))
            .serve(node.raft(), Ledger.ORDERS, Ledger.REPLIES).answer(node.raft(), Ledger.TEXT, ledger::text)
            .answer(node.raft(), Ledger.STATE, any -> ledger.snapshot())
            .answer(node.raft(), Ledger.SLOW, ledger::slowly).start();
        if (start == Program.Start.FOUND && id == 0) {
            node.enableFeed(Group.TIMEOUT).orElseThrow();
        }
        return node;
    }

    private static void sleep(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
