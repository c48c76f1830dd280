package io.balsa.kv.server.connection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.balsa.kv.command.Glob;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.server.admin.SentinelCommands;
import io.balsa.kv.server.net.ClientSocket;
import io.balsa.kv.server.net.Response;
import io.balsa.kv.store.KvView;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Durability;

/**
 * Describes a node in the terms of Redis, for {@code INFO}, {@code ROLE} and {@code CONFIG GET}. Every node is a master
 * without replicas: each takes writes, and libraries refuse to send those to a replica.
 */
final class NodeInfo {
    /** The version of Redis that this node reports. Client libraries choose their commands by it. */
    static final String REDIS_VERSION = "7.2.0";
    private static final Set<String> EVERYTHING = Set.of("default", "all", "everything");

    private final Shared shared;
    private final NodeServices node;
    private final RaftStatus status;
    private final StringBuilder text = new StringBuilder();

    /** Captures the replica's current status. An instance serves one request. */
    NodeInfo(Shared shared) {
        this.shared = shared;
        this.node = shared.node();
        this.status = shared.replica().status();
    }

    /** Returns the reply to ROLE: always a master without replicas, with the applied index as its offset. */
    KvReply role() {
        return KvReply.Many.array(Response.text("master"), new KvReply.Int(status.appliedIndex()),
            KvReply.Many.array());
    }

    /** Returns a map, sorted by name, of the Redis settings whose names match any of the glob {@code patterns}. */
    KvReply config(List<String> patterns) {
        final SortedMap<String, Object> settings = new TreeMap<>(Map.of(
            "appendonly", "yes",
            "appendfsync", status.durability() == Durability.FORCED ? "always" : "everysec",
            "save", "",
            "databases", 1,
            "maxclients", node.open().places(),
            "maxmemory", maxMemory(),
            "maxmemory-policy", "noeviction",
            "notify-keyspace-events", "",
            "tcp-keepalive", ClientSocket.KEEPALIVE_SECONDS,
            "timeout", 0));
        return Response.map(settings.keySet().stream()
            .filter(name -> patterns.stream().anyMatch(glob -> matches(glob, name)))
            .flatMap(name -> Stream.of(name, settings.get(name))).toArray());
    }

    /** Tells whether the glob {@code pattern}, converted to lower case, matches {@code name}. */
    private static boolean matches(String pattern, String name) {
        return Glob.matches(pattern.toLowerCase(Locale.ROOT).getBytes(ISO_8859_1), name.getBytes(ISO_8859_1));
    }

    /**
     * Returns the text of INFO with the {@code wanted} sections, whose names are in lower case. Unknown names are
     * ignored. Call it once, since {@code text} is never cleared.
     */
    KvReply info(List<String> wanted) {
        section(wanted, "Server", this::server);
        section(wanted, "Clients", this::clients);
        section(wanted, "Memory", this::memory);
        section(wanted, "Persistence", this::persistence);
        section(wanted, "Stats", this::stats);
        section(wanted, "Replication", this::replication);
        section(wanted, "Cluster", () -> field("cluster_enabled", 0));
        section(wanted, "Keyspace", this::keyspace);
        return Response.text(text.toString());
    }

    /**
     * Appends the heading {@code name} to {@code text} and runs {@code fields}, if the section is wanted. All sections
     * are wanted if {@code wanted} is empty or has a word of {@code EVERYTHING}.
     */
    private void section(List<String> wanted, String name, Runnable fields) {
        if (wanted.isEmpty()
            || wanted.stream().anyMatch(one -> name.equalsIgnoreCase(one) || EVERYTHING.contains(one))) {
            text.append(text.isEmpty() ? "# " : "\r\n# ").append(name).append("\r\n");
            fields.run();
        }
    }

    /**
     * Appends the line {@code name:value} to {@code text}. The methods named after INFO's sections append their lines
     * through this one.
     */
    private void field(String name, Object value) {
        text.append(name).append(':').append(value).append("\r\n");
    }

    private void server() {
        final Duration uptime = Duration.ofNanos(System.nanoTime() - node.startedNs());
        field("redis_version", REDIS_VERSION);
        field("server", "balsa");
        field("redis_mode", "standalone");
        field("os", System.getProperty("os.name"));
        field("process_id", ProcessHandle.current().pid());
        field("run_id", SentinelCommands.runId(status, status.nodeId()));
        field("tcp_port", node.address().port());
        field("uptime_in_seconds", uptime.toSeconds());
        field("uptime_in_days", uptime.toDays());
    }

    private void clients() {
        field("connected_clients", node.open().size());
        field("maxclients", node.open().places());
        field("blocked_clients", shared.router().waiters().size());
        field("pubsub_clients", node.channels().subscribers().size());
    }

    private void memory() {
        field("used_memory", shared.machine().heapBytes());
        field("used_memory_human", String.format(Locale.ROOT, "%.2fM", shared.machine().heapBytes() / 0x1p20));
        field("mem_clients_normal", shared.budget().used() + shared.pipelines().used());
        field("maxmemory", maxMemory());
        field("maxmemory_policy", "noeviction");
    }

    /** Returns the bytes to which the state may grow, or 0 if there is no limit, as in Redis. */
    private long maxMemory() {
        final long limit = shared.router().gate().limit();
        return limit == Long.MAX_VALUE ? 0 : limit;
    }

    private void persistence() {
        field("loading", 0);
        field("aof_enabled", 1);
        field("rdb_bgsave_in_progress", status.snapshots().writing() ? 1 : 0);
        field("rdb_last_bgsave_status", status.snapshots().failure().isPresent() ? "err" : "ok");
        field("log_durability", status.durability().name().toLowerCase(Locale.ROOT));
        field("log_first_index", status.snapshots().firstIndex());
        field("snapshot_index", status.snapshots().index());
        field("snapshots_taken", status.snapshots().taken());
        field("snapshots_installed", status.snapshots().installed());
    }

    private void stats() {
        field("total_connections_received", shared.connections().get());
        field("total_commands_processed", node.requests().sum());
        field("rejected_connections", node.open().refused());
        field("evicted_keys", 0);
        field("evicted_clients", shared.budget().evicted() + shared.pipelines().evicted() + node.open().replaced());
        field("pubsub_channels", node.channels().count(false));
        field("pubsub_patterns", node.channels().count(true));
    }

    private void replication() {
        field("role", "master");
        field("connected_slaves", 0);
        field("master_repl_offset", status.appliedIndex());
        field("raft_role", status.role().name().toLowerCase(Locale.ROOT));
        field("cluster_id", Long.toHexString(status.clusterId()));
        field("raft_term", status.term());
        field("raft_leader", status.leaderId());
        field("raft_applied_index", status.appliedIndex());
        field("sessions", shared.machine().sessionCount());
    }

    private void keyspace() {
        final KvView view = shared.machine().view();
        field("db0", "keys=" + view.map().size() + ",expires=" + view.expiries().size() + ",avg_ttl=0");
    }
}
