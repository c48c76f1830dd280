package io.balsa.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

import io.balsa.node.BalsaHost;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.FreePorts;
import org.agrona.CloseHelper;

/** Runs two hosts with one group, and lists the names that they offer. */
final class HostNames implements AutoCloseable {
    private static final List<String> PATHS = List.of("", "live", "ready", "metrics", "groups/a/", "groups/a/live",
        "groups/a/ready", "groups/a/state", "groups/a/metrics");

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<String> urls = new ArrayList<>();
    private final SortedSet<String> names = new TreeSet<>();

    /** Starts a group with sessions and a lease, since both add metrics. */
    void start(Path dir, Duration timeout) {
        final List<RaftNode<Long>> members = new ArrayList<>();
        final int port = FreePorts.neighbours(4);
        final Map<Integer, String> hosts = Map.of(0, "127.0.0.1:" + port, 1, "127.0.0.1:" + (port + 2));
        for (final int id : hosts.keySet()) {
            final BalsaHost host = closeLater(BalsaHost.of(id, hosts, dir.resolve("" + id))
                .network(network -> names.add("id of-hosts " + Long.toHexString(network.build().clusterId()))).open());
            final RaftNode<Long> node = host.group("a").bootstrap(true)
                .start(ExactlyOnce.of((index, term, command, offset, length) -> index, Codec.LONG));
            members.add(node);
            names.add("id of-group-a " + Long.toHexString(node.status().clusterId()));
            final Monitor monitor = closeLater(Monitor.of(node).directory(dir.resolve(id + "/a")).start());
            urls.add(closeLater(MonitorServer.open(HttpSettings.onPort(0))).serve(monitor, Access.OPEN).url());
        }
        members.getFirst().openSession(timeout).orElseThrow();
        final ChangeOutcome lease = members.getFirst().setLease(Duration.ofMillis(250), timeout);
        if (!(lease instanceof ChangeOutcome.Done)) {
            throw new AssertionError(lease);
        }
    }

    private <T extends AutoCloseable> T closeLater(T part) {
        opened.addFirst(part);
        return part;
    }

    /** Returns the ids that stand in the handshakes, and the routes and metrics that any host has shown so far. */
    SortedSet<String> names() throws IOException {
        for (final String url : urls) {
            for (final String path : PATHS) {
                addRoute(url, path);
            }
        }
        return names;
    }

    private void addRoute(String url, String path) throws IOException {
        final HttpURLConnection http =
            (HttpURLConnection) URI.create(url + path).toURL().openConnection(Proxy.NO_PROXY);
        if (http.getResponseCode() == HttpURLConnection.HTTP_OK) {
            names.add("route /" + path + " " + http.getContentType());
            if (path.equals("metrics")) {
                try (InputStream text = http.getInputStream()) {
                    new String(text.readAllBytes(), UTF_8).lines().forEach(this::addMetric);
                }
            }
        }
        http.disconnect();
    }

    private void addMetric(String line) {
        if (line.startsWith("# TYPE")) {
            names.add(line.replace("# TYPE", "metric"));
        } else if (!line.startsWith("#")) {
            names.add("series " + line.replaceAll("=\"[^\"]*\"| \\S+$", ""));
        }
    }

    @Override
    public void close() {
        CloseHelper.closeAll(opened);
    }
}
