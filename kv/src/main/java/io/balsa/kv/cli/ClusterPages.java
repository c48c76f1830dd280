package io.balsa.kv.cli;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.cli.UsageException;
import io.balsa.raft.spi.RaftException;
import picocli.CommandLine.Option;

/**
 * Chooses the HTTP ports of a cluster on this host. By default the system picks them: a fixed range could take the
 * ports that another cluster's command line names.
 */
final class ClusterPages {
    /** Lets a node start without HTTP when its port has been taken since it was picked. */
    static final String OPTIONAL = "--http-optional";

    @Option(names = "--http-port", paramLabel = "PORT",
        description = "where node 0 serves the status page and /metrics; node i is at PORT + i (default: free ports, "
            + "which are printed)")
    private Integer first;

    @Option(names = "--no-http", description = "serve no page, metrics or probes")
    private boolean off;

    private final SortedMap<Integer, Integer> ports = new TreeMap<>();

    /** Chooses a port for each node, before any node starts. */
    void choose(ClusterLayout layout) {
        if (off && first != null) {
            throw new UsageException("--http-port and --no-http contradict each other; give one of them");
        }
        if (first != null) {
            layout.present().forEach(node -> ports.put(node, checked(first + node, layout)));
        } else if (!off) {
            for (final int node : layout.present()) {
                Stream.generate(() -> tryPort(0)).takeWhile(OptionalInt::isPresent).map(OptionalInt::getAsInt)
                    .filter(port -> !isForClients(port, layout) && !ports.containsValue(port))
                    .findFirst().ifPresent(port -> ports.put(node, port));
            }
        }
    }

    private int checked(int port, ClusterLayout layout) {
        if (first < 1 || first > 0x10000 - layout.nodes()) {
            throw new UsageException("--http-port: 1 to " + (0x10000 - layout.nodes()) + ", not " + first);
        }
        if (isForClients(port, layout)) {
            throw new UsageException("--http-port and --port both take port " + port + "; move one of them");
        }
        return tryPort(port).orElseThrow(() -> new RaftException("TCP port " + port + " of " + ClusterLayout.HOST
            + " cannot be used; stop what uses it, or choose another --http-port"));
    }

    private static boolean isForClients(int port, ClusterLayout layout) {
        return port >= layout.port() && port < layout.port() + layout.nodes();
    }

    /** Returns the port if it is free on loopback, or any free port for 0. */
    private static OptionalInt tryPort(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(ClusterLayout.HOST, port));
            return OptionalInt.of(socket.getLocalPort());
        } catch (IOException e) {
            return OptionalInt.empty();
        }
    }

    /** Tells whether a node with {@link #OPTIONAL} can have its port, and says so if it cannot. */
    static boolean isStillFree(int port) {
        final boolean free = tryPort(port).isPresent();
        if (!free) {
            Messages.info("TCP port " + port + " is taken, so this node serves no page; give another --http-port");
        }
        return free;
    }

    List<String> asArguments(int node) {
        if (!ports.containsKey(node)) {
            return List.of();
        }
        final List<String> arguments = new ArrayList<>(List.of("--http-port", ports.get(node).toString(),
            "--http-peers",
            ports.keySet().stream().map(id -> id + "=" + address(id)).collect(Collectors.joining(","))));
        if (first == null) {
            arguments.add(OPTIONAL);
        }
        return List.copyOf(arguments);
    }

    /** Prints the address of a node's page to standard error, since scripts parse standard output. */
    void announce(int node, boolean tls) {
        if (ports.containsKey(node)) {
            Messages.info("watch the cluster at " + (tls ? "https://" : "http://") + address(node) + "/");
        }
    }

    private String address(int node) {
        return ClusterLayout.HOST + ":" + ports.get(node);
    }
}
