package io.balsa.benchmarks.drill;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.balsa.aeron.ClusterKey;
import io.balsa.harness.Jvm;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvGroup;
import io.balsa.node.GroupMembers;
import io.balsa.raft.Change;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftException;

/** Runs the store through its launcher, in today's version or in the former one. */
final class StoreProgram implements Program {
    private static final byte[] PADDING_KEY = "padding".getBytes(StandardCharsets.UTF_8);

    private final List<String> addresses;
    private final List<String> jvmOptions;
    private final Path keyFile;
    private final Credentials operator;
    private final KvGroup group;
    private final KvClient padding;
    private final Set<Node> outdated = ConcurrentHashMap.newKeySet();
    private volatile String clusterId = "";
    private volatile boolean hasMonotonicTime;

    StoreProgram(List<Site.Place> places, Path keyFile, List<String> jvmOptions) {
        final ClusterKey key = ClusterKey.generate();
        key.write(keyFile);
        this.keyFile = keyFile;
        this.addresses = places.stream().map(Site.Place::clientAddress).toList();
        this.jvmOptions = jvmOptions;
        this.operator = Credentials.NONE.withClusterKey(key);
        this.group = KvGroup.of(addresses, TIMEOUT, operator);
        this.padding = KvClient.connect(addresses, TIMEOUT, operator);
    }

    /** Returns the nodes whose next start is of the former version, for the caller to change. */
    Set<Node> outdated() {
        return outdated;
    }

    /** Returns whether some member has shown a level at which lifetimes count monotonic time. */
    boolean hasMonotonicTime() {
        return hasMonotonicTime;
    }

    @Override
    public List<String> command(Node node, Start start, List<Node> members) {
        final Path root = outdated.contains(node) ? FormerVersion.LAST_RELEASE.root() : Drill.ROOT;
        final Site.Place place = node.place();
        // The load has no password: without the optimising compiler, its hash would stall each start for seconds.
        final List<String> command = new ArrayList<>(List.of("env", "BALSA_NODE_INSECURE=true",
            "BALSA_JAVA=" + Jvm.JAVA,
            "BALSA_OPTS=-XX:+PerfDisableSharedMem " + String.join(" ", jvmOptions),
            root.resolve("kv/bin/balsa").toString(), "node", "--stop-with-parent", "--id", "" + node.id(), "--dir",
            place.data().toString(), "--aeron-dir", place.buffers().toString(), "--resp-bind", place.host(),
            "--resp-port", "" + place.clientPort(), "--log-segment", (SEGMENT_BYTES >> 20) + "MiB",
            "--snapshot-every", (SNAPSHOT_EVERY_BYTES >> 20) + "MiB", "--keep-log", (KEEP_LOG_BYTES >> 20) + "MiB"));
        command.addAll(List.of("--cluster-key-file", keyFile.toString()));
        final String peers = Program.peers(members);
        command.addAll(switch (start) {
            case FOUND -> List.of("--members", peers, "--bootstrap");
            case AGAIN -> List.of("--members", peers);
            case REBUILD -> List.of("--members", peers, "--rebuild", "--cluster-id", clusterId);
            case JOIN -> List.of("--raft", place.peerAddress(), "--replace", "" + members.getFirst().id(), "--join",
                members.stream().filter(other -> other != node).map(other -> other.place().clientAddress())
                    .collect(Collectors.joining(",")));
        });
        return command;
    }

    @Override
    public Status status(Node node) {
        final JsonObject status =
            JsonParser.parseString(KvClient.status(node.place().clientAddress(), TIMEOUT, operator)).getAsJsonObject();
        final int level = status.get("level").getAsInt();
        if (clusterId.isEmpty()) {
            clusterId = status.get("clusterId").getAsString();
        }
        if (level >= Levels.MONOTONIC_TIME) {
            hasMonotonicTime = true;
        }
        return new Status("store", status.get("role").getAsString().equalsIgnoreCase("leader"),
            status.get("standing").getAsString().equals("voter"), level, status.get("commitIndex").getAsLong(),
            status.get("appliedIndex").getAsLong(), status.get("durableIndex").getAsLong());
    }

    @Override
    public void handOver(Node to) {
        group.handOver(OptionalInt.of(to.id()));
    }

    /** The newcomer has asked for the change itself, by {@code --replace}. */
    @Override
    public boolean replace(Node leaving, Node newcomer) {
        final GroupMembers members = group.list();
        return members.find(leaving.id()).isEmpty() && members.find(newcomer.id()).isPresent();
    }

    void raiseLevel() {
        group.apply(Change.upgrade());
    }

    @Override
    public synchronized void pad(int bytes) {
        padding.set(PADDING_KEY, new byte[bytes]);
    }

    @Override
    public FloodCount flood(List<Node> members, Duration length, Journal journal) throws InterruptedException {
        return new StoreFlood(journal).run(members, length);
    }

    @Override
    public synchronized void probe() {
        pad(1);
        padding.get(PADDING_KEY);
    }

    /** Writes at every node, since a follower has connections of its own to the leader. */
    @Override
    public void probeAll(List<Node> members, Journal journal) {
        probe();
        for (Node node : members) {
            try (StoreConnection connection = new StoreConnection(node.place()::clientAddress, false, journal)) {
                if (!(connection.ask(List.of(List.of("SET", "probe", "1"))) instanceof StoreConnection.Done)) {
                    throw new RaftException(node + " takes no write");
                }
            }
        }
    }
}
