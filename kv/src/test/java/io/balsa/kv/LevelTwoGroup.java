package io.balsa.kv;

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
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.balsa.aeron.ClusterKey;
import io.balsa.harness.Poll;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.KeyProof;
import io.balsa.kv.server.RespSocket;
import io.balsa.mmap.MmapConfig;
import io.balsa.monitor.HttpSettings;
import io.balsa.raft.testkit.FreePorts;

/** Runs nodes with a cluster key and HTTP ports in this JVM, and lists the names that they offer. */
final class LevelTwoGroup implements AutoCloseable {
    static final Duration PATIENCE = Poll.PATIENCE;
    /** Short segments, and snapshots only on request. */
    static final KvNode.DiskUse SMALL_DISK = new KvNode.DiskUse(0, 0, 16 << 20, PATIENCE,
        MmapConfig.Writer.MAPPED, MmapConfig.defaults().forcePause(), Duration.ZERO);
    private static final ClusterKey KEY = ClusterKey.parse("Q".repeat(43) + "=");
    private static final int PORTS_EACH = 3;

    final SortedMap<Integer, String> members = new TreeMap<>();
    final List<KvNode> nodes = new ArrayList<>();
    private final int firstPort;

    LevelTwoGroup(int size) {
        firstPort = FreePorts.neighbours(PORTS_EACH * size);
        for (int id = 0; id < size; id++) {
            members.put(id, "127.0.0.1:" + (firstPort + PORTS_EACH * id));
        }
    }

    void start(Path dir, boolean bootstrap) {
        for (final int id : members.keySet()) {
            nodes.add(KvNode.start(KvNode.Options.builder(id, members, 0, dir.resolve("" + id)).bootstrap(bootstrap)
                .disk(SMALL_DISK).clusterKey(KEY).requestDeadline(PATIENCE)
                .http(HttpSettings.onPort(httpPort(id))).build()));
        }
    }

    KvGroup admin() {
        return KvGroup.of(nodes.stream().map(KvNode::respAddress).toList(), PATIENCE,
            Credentials.ofNode(Optional.empty(), Optional.of(KEY)));
    }

    RespSocket client(int id) throws IOException {
        return new RespSocket(HostPort.parse(nodes.get(id).respAddress()).port());
    }

    /** Returns the commands, fields, routes and metrics that any of the nodes has, and a proof of the key. */
    SortedSet<String> names() throws IOException {
        final SortedSet<String> names = new TreeSet<>();
        names.add("key-proof " + new String(KeyProof.of(KEY, new byte[] {1}, new byte[] {2}), UTF_8));
        for (final int id : members.keySet()) {
            try (RespSocket client = client(id)) {
                ((List<?>) client.ask("COMMAND", "LIST")).forEach(name -> names.add("command " + name));
                client.ask("INFO", "everything").toString().lines().filter(line -> line.contains(":"))
                    .forEach(line -> names.add("info " + line.split(":")[0]));
                addFields("status ", JsonParser.parseString(client.ask("BALSA.STATUS").toString()), names);
            }
            for (final String path : List.of("/", "/live", "/ready", "/state", "/metrics")) {
                final HttpURLConnection http = get(id, path);
                if (http.getResponseCode() == HttpURLConnection.HTTP_OK) {
                    names.add("route " + path + " " + http.getContentType());
                }
                http.disconnect();
            }
            try (InputStream metrics = get(id, "/metrics").getInputStream()) {
                new String(metrics.readAllBytes(), UTF_8).lines().filter(line -> !line.startsWith("# HELP"))
                    .map(line -> line.startsWith("#") ? line.replace("# TYPE", "metric")
                        : "series " + line.replaceAll("=\"[^\"]*\"| \\S+$", ""))
                    .forEach(names::add);
            }
        }
        return names;
    }

    private static void addFields(String path, JsonElement value, SortedSet<String> names) {
        if (value.isJsonObject()) {
            value.getAsJsonObject().asMap().forEach((name, field) -> {
                names.add(path + "." + name);
                addFields(path + "." + name, field, names);
            });
        } else if (value.isJsonArray()) {
            value.getAsJsonArray().forEach(element -> addFields(path + "[]", element, names));
        }
    }

    private HttpURLConnection get(int id, String path) throws IOException {
        return (HttpURLConnection) URI.create("http://127.0.0.1:" + httpPort(id) + path).toURL()
            .openConnection(Proxy.NO_PROXY);
    }

    private int httpPort(int id) {
        return firstPort + PORTS_EACH * id + 2;
    }

    @Override
    public void close() {
        nodes.forEach(KvNode::close);
    }
}
