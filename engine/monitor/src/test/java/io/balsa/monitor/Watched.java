package io.balsa.monitor;

import static io.balsa.harness.Poll.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.harness.Poll;
import io.balsa.mmap.MmapConfig;
import io.balsa.node.BalsaNode;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.FreePorts;

/** Runs a real node with its monitor and its HTTP port, on loopback. */
record Watched(RaftNode<Long> node, Monitor monitor, MonitorServer http) implements AutoCloseable {
    /** Outlasts the pauses of a busy computer. A single member leads at once. */
    private static final Duration ELECTION_TIMEOUT = PATIENCE.dividedBy(20);

    static Watched alone(Path dir, StateMachine<Long> machine, boolean bootstrap) {
        return start(0, 1, FreePorts.neighbours(3), dir, machine, bootstrap);
    }

    /** Starts one of {@code size} members, each of which takes three ports from {@code port} on. */
    static Watched start(int id, int size, int port, Path dir, StateMachine<Long> machine, boolean bootstrap) {
        final Path own = dir.resolve("node-" + id);
        final MonitorServer http = MonitorServer
            .open(new HttpSettings("127.0.0.1", port + 3 * id + 2, Set.of("Kv.Example"), addresses(size, port + 2)));
        final RaftNode<Long> node = BalsaNode.of(id, addresses(size, port), own).bootstrap(bootstrap)
            .raft(raft -> raft.electionTimeout(ELECTION_TIMEOUT))
            .log(new MmapConfig(16 << 20, MmapConfig.defaults().tailBytes())).start(machine);
        final Monitor monitor = Monitor.of(node).directory(own).start();
        return new Watched(node, monitor, http.serve(monitor, Access.OPEN));
    }

    private static Map<Integer, String> addresses(int size, int port) {
        return IntStream.range(0, size).boxed()
            .collect(Collectors.toMap(id -> id, id -> "127.0.0.1:" + (port + 3 * id)));
    }

    /** Starts a further monitor, whose readings of the node have this difference of states. */
    Monitor monitorWith(Supplier<Optional<String>> difference) {
        return Monitor.of(node).readings(() -> {
            final RaftMetrics own = node.metrics();
            return new RaftMetrics(own.status(), own.clockNs(), own.leaderContactNs(), own.leaderCommitIndex(),
                own.elections(), own.calls(), own.stages(), own.disk(), own.followers(), own.clockOffsets(),
                own.leases(), own.replies(), own.pendingForce(), own.earlyElections(), own.versions(),
                difference.get());
        }).start();
    }

    Watched ready() {
        Poll.await("the node is ready", () -> {
            monitor.refresh();
            return monitor.health().ready() && monitor.disk().isPresent();
        });
        return this;
    }

    /** Sends a request with these header lines, and returns the whole response. */
    static String ask(MonitorServer http, String request, String... headers) throws IOException {
        try (Socket socket = connect(http)) {
            socket.getOutputStream().write((request + " HTTP/1.1\r\n" + String.join("\r\n", headers)
                + "\r\nConnection: close\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    static Socket connect(MonitorServer http) throws IOException {
        final Socket socket = new Socket(InetAddress.getLoopbackAddress(), URI.create(http.url()).getPort());
        socket.setSoTimeout((int) PATIENCE.toMillis());
        return socket;
    }

    /** Ends without handing leadership over, as a killed process does. */
    @Override
    public void close() {
        http.close();
        monitor.close();
        node.close();
    }
}
