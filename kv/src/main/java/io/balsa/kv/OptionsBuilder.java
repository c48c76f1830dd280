package io.balsa.kv;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.ClusterKey;
import io.balsa.kv.server.RespServer;
import io.balsa.monitor.HttpSettings;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.spi.Durability;

/** Builds options of a node. Each setter sets the component of its name; {@link KvNode.Options} describes them all. */
public final class OptionsBuilder {
    private int id;
    private SortedMap<Integer, String> members;
    private Optional<String> raftBind = Optional.empty();
    private String respHost = "127.0.0.1";
    private int respPort;
    private Optional<String> respAdvertised = Optional.empty();
    private Path dir;
    private boolean bootstrap;
    private String clusterName = "balsa";
    private Duration electionTimeout;
    private Duration heartbeatInterval;
    private Duration requestDeadline = RespServer.Settings.DEFAULT.requestDeadline();
    private int maxConnections = RespServer.Settings.DEFAULT.maxConnections();
    private Optional<Path> aeronDirectory = Optional.empty();
    private KvNode.DiskUse disk;
    private boolean rebuild;
    private OptionalLong clusterId = OptionalLong.empty();
    private Optional<Durability> durability = Optional.empty();
    private boolean unsafeRecovery;
    private boolean joining;
    private Optional<ClusterKey> clusterKey = Optional.empty();
    private Optional<NodeTls> tls = Optional.empty();
    private Optional<HttpSettings> http = Optional.empty();
    private int mtu = AeronConfig.DEFAULT_MTU;

    /** Begins with the defaults. */
    OptionsBuilder(int id, Map<Integer, String> members, int respPort, Path dir) {
        final RaftConfig raft = RaftConfig.of(id, List.of(id)); // for its defaults
        this.id = id;
        this.members = new TreeMap<>(members);
        this.respPort = respPort;
        this.dir = dir;
        this.electionTimeout = raft.electionTimeout();
        this.heartbeatInterval = raft.heartbeatInterval();
        this.disk = KvNode.DiskUse.of(raft);
    }

    /** Begins with these options. */
    OptionsBuilder(KvNode.Options options) {
        id = options.id();
        members = options.members();
        raftBind = options.raftBind();
        respHost = options.respHost();
        respPort = options.respPort();
        respAdvertised = options.respAdvertised();
        dir = options.dir();
        bootstrap = options.bootstrap();
        clusterName = options.clusterName();
        electionTimeout = options.electionTimeout();
        heartbeatInterval = options.heartbeatInterval();
        requestDeadline = options.requestDeadline();
        maxConnections = options.maxConnections();
        aeronDirectory = options.aeronDirectory();
        disk = options.disk();
        rebuild = options.rebuild();
        clusterId = options.clusterId();
        durability = options.durability();
        unsafeRecovery = options.unsafeRecovery();
        joining = options.joining();
        clusterKey = options.clusterKey();
        tls = options.tls();
        http = options.http();
        mtu = options.mtu();
    }

    /**
     * Returns the options.
     *
     * @throws IllegalArgumentException when they do not fit together
     */
    public KvNode.Options build() {
        return new KvNode.Options(id, members, raftBind, respHost, respPort, respAdvertised, dir, bootstrap,
            clusterName, electionTimeout, heartbeatInterval, requestDeadline, maxConnections, aeronDirectory, disk,
            rebuild, clusterId, durability, unsafeRecovery, joining, clusterKey, tls, http, mtu);
    }

    public OptionsBuilder id(int id) {
        this.id = id;
        return this;
    }

    public OptionsBuilder members(Map<Integer, String> members) {
        this.members = new TreeMap<>(members);
        return this;
    }

    public OptionsBuilder raftBind(String raftBind) {
        return raftBind(Optional.of(raftBind));
    }

    OptionsBuilder raftBind(Optional<String> raftBind) {
        this.raftBind = raftBind;
        return this;
    }

    public OptionsBuilder respHost(String respHost) {
        this.respHost = respHost;
        return this;
    }

    public OptionsBuilder respPort(int respPort) {
        this.respPort = respPort;
        return this;
    }

    public OptionsBuilder respAdvertised(String respAdvertised) {
        return respAdvertised(Optional.of(respAdvertised));
    }

    OptionsBuilder respAdvertised(Optional<String> respAdvertised) {
        this.respAdvertised = respAdvertised;
        return this;
    }

    public OptionsBuilder dir(Path dir) {
        this.dir = dir;
        return this;
    }

    public OptionsBuilder bootstrap(boolean bootstrap) {
        this.bootstrap = bootstrap;
        return this;
    }

    public OptionsBuilder clusterName(String clusterName) {
        this.clusterName = clusterName;
        return this;
    }

    public OptionsBuilder electionTimeout(Duration electionTimeout) {
        this.electionTimeout = electionTimeout;
        return this;
    }

    public OptionsBuilder heartbeatInterval(Duration heartbeatInterval) {
        this.heartbeatInterval = heartbeatInterval;
        return this;
    }

    public OptionsBuilder requestDeadline(Duration requestDeadline) {
        this.requestDeadline = requestDeadline;
        return this;
    }

    public OptionsBuilder maxConnections(int maxConnections) {
        this.maxConnections = maxConnections;
        return this;
    }

    public OptionsBuilder mtu(int mtu) {
        this.mtu = mtu;
        return this;
    }

    public OptionsBuilder aeronDirectory(Path aeronDirectory) {
        this.aeronDirectory = Optional.of(aeronDirectory);
        return this;
    }

    public OptionsBuilder disk(KvNode.DiskUse disk) {
        this.disk = disk;
        return this;
    }

    public OptionsBuilder rebuild(boolean rebuild) {
        this.rebuild = rebuild;
        return this;
    }

    public OptionsBuilder clusterId(long clusterId) {
        this.clusterId = OptionalLong.of(clusterId);
        return this;
    }

    public OptionsBuilder durability(Durability durability) {
        this.durability = Optional.of(durability);
        return this;
    }

    public OptionsBuilder unsafeRecovery(boolean unsafeRecovery) {
        this.unsafeRecovery = unsafeRecovery;
        return this;
    }

    public OptionsBuilder joining(boolean joining) {
        this.joining = joining;
        return this;
    }

    public OptionsBuilder clusterKey(ClusterKey clusterKey) {
        this.clusterKey = Optional.of(clusterKey);
        return this;
    }

    public OptionsBuilder tls(NodeTls tls) {
        this.tls = Optional.of(tls);
        return this;
    }

    /** Serves the status page, metrics and probes, with the TLS files and the users of the RESP port. */
    public OptionsBuilder http(HttpSettings http) {
        this.http = Optional.of(http);
        return this;
    }
}
