package limits;

import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

import com.sun.management.ThreadMXBean;
import io.balsa.aeron.ClientKeys;
import io.balsa.aeron.ClusterKey;
import io.balsa.client.ClientPort;
import io.balsa.client.Query;
import io.balsa.node.BalsaNode;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftException;

/** Runs one member with its client port. With {@code -Dlimits.load=N}, the leader makes local calls on N accounts. */
final class LimitsServer {
    static final Query<Long, Long> LIMIT = new Query<>("limit", Codec.LONG, Codec.LONG);
    static final int MAX_ACCOUNTS = 10_000_000;

    /** The host of each member. Beyond loopback, {@code BALSA_CLUSTER_KEY_FILE} must name the cluster key. */
    private static final List<String> HOSTS = List.of("127.0.0.1", "127.0.0.1", "127.0.0.1");

    /** Arguments: id (0 to 2), directory, the first of nine ports, the key list, and {@code new} at the founding. */
    public static void main(String[] args) throws InterruptedException {
        if (args.length < 4 || !args[0].matches("[012]") || !args[2].matches("\\d{1,5}")
            || (args.length > 4 && !args[4].equals("new"))) {
            System.err.println("usage: LimitsServer 0|1|2 DIRECTORY FIRST_PORT KEY_LIST [new]");
            System.exit(2);
        }
        try {
            run(args, UnaryOperator.identity());
        } catch (IllegalArgumentException | UncheckedIOException | RaftException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    static void run(String[] args, UnaryOperator<RaftConfig.Builder> settings) throws InterruptedException {
        final int id = Integer.parseInt(args[0]);
        final int clients = Integer.parseInt(args[2]); // one port for each member
        final int peers = clients + 3; // two ports for each member
        final Map<Integer, String> members =
            Map.of(0, address(0, peers), 1, address(1, peers + 2), 2, address(2, peers + 4));
        final BalsaNode member = BalsaNode.of(id, members, Path.of(args[1])).cluster("limits")
            .bootstrap(args.length > 4 && args[4].equals("new"))
            .raft(config -> settings.apply(config).advertise(address(id, clients + id)));
        ClusterKey.fromEnvironment(System.getenv()).ifPresent(member::clusterKey);
        serve(member, ClientKeys.read(Path.of(args[3]))).ifPresent(failure -> {
            System.err.println(failure);
            System.exit(1);
        });
    }

    /** Serves until the member or its port ends, and returns the reason if that was a failure. */
    private static Optional<String> serve(BalsaNode member, ClientKeys keys) throws InterruptedException {
        final Limits limits = new Limits(MAX_ACCOUNTS);
        try (RaftNode<Reply> node = member.start(ExactlyOnce.of(limits, Reply.CODEC));
             ClientPort port = ClientPort.on(node.config().advertise()).keys(keys)
                 .serve(node, Command.CODEC, Reply.CODEC).answer(node, LIMIT, limits::limit).start()) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(port, node)));
            final int accounts = Integer.getInteger("limits.load", 0);
            final LocalLoad load = new LocalLoad(node, limits);
            final CompletableFuture<Optional<String>> ended = node.ended();
            while (!ended.isDone() && port.failure().isEmpty()) {
                if (accounts > 0 && node.leadership().leaderId() == node.config().nodeId()) {
                    passAndReport(load, accounts);
                }
                Thread.sleep(1000);
            }
            return port.failure().or(ended::join);
        }
    }

    static String address(int id, int port) {
        return HOSTS.get(id) + ':' + port;
    }

    private static void passAndReport(LocalLoad load, int accounts) throws InterruptedException {
        final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        final long before = threads.getTotalThreadAllocatedBytes();
        final int commands = load.pass(accounts);
        System.out.printf("%d local commands, each after a read; the whole process allocated %d KiB%n", commands,
            (threads.getTotalThreadAllocatedBytes() - before) >> 10);
    }

    private static void stop(ClientPort port, RaftNode<Reply> node) {
        port.close(); // first, so that its clients move on at once
        node.stop(Duration.ofSeconds(20)); // the default 5 s are too short for a snapshot of MAX_ACCOUNTS
    }
}
