package io.balsa.kv.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Logger;

import io.balsa.aeron.AeronConfig;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvException;
import io.balsa.kv.KvGroup;
import io.balsa.kv.KvNode;
import io.balsa.kv.KvNode.Options;
import io.balsa.kv.OptionsBuilder;
import io.balsa.kv.resp.OptionNames;
import io.balsa.mmap.MmapStorage;
import io.balsa.monitor.cli.HttpOptions;
import io.balsa.node.ExitStatus;
import io.balsa.raft.Change;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** One node of a cluster, until SIGTERM. */
@Command(name = "node", preprocessor = NodeSettings.class,
    description = {"Runs one node of a cluster, until SIGTERM or Ctrl-C.",
        "An option such as --resp-port that is left out is taken from the variable BALSA_NODE_RESP_PORT, or else from "
            + "the line 'resp-port = 7400' of --config."})
final class NodeCommand implements Callable<Integer> {
    /** Ends with the process that holds the other end of standard input, see {@link NodeProcess}. */
    static final String STOP_WITH_PARENT = "--stop-with-parent";
    private static final Duration ADMISSION_TIMEOUT = Duration.ofMinutes(10);

    @Spec
    private CommandSpec spec;

    @Option(names = NodeSettings.CONFIG, paramLabel = "FILE", description = "settings, as lines of 'name = value'")
    @SuppressWarnings("UnusedVariable") // NodeSettings reads the file before the options are parsed
    private Path config;

    @Option(names = NodeSettings.PRINT,
        description = "print the effective settings and their origins, without secrets, and start nothing")
    private boolean printsConfig;

    @Option(names = "--id", required = true, paramLabel = "N", description = "this node")
    private int id;

    @Option(names = "--members", split = ",", paramLabel = "N=HOST:PORT",
        description = "all nodes, at the addresses their peers send to, the same on every node; a node uses its port "
            + "and the next one. For the first start; later the node's data names them, and these are where to look "
            + "first")
    private Map<Integer, String> members = Map.of();

    @Option(names = "--join", paramLabel = "HOST:PORT", split = ",",
        description = "client addresses of a running cluster, which this node joins if it has no data. Needs --raft")
    private List<String> join;

    @Option(names = "--raft", paramLabel = "HOST:PORT",
        description = "where peers send to this node, which uses the port and the next one (default: as --members or "
            + "the node's data say)")
    private String raft;

    @Option(names = "--replace", paramLabel = "N",
        description = "with --join: the member whose place the new one takes; it may be dead")
    private Integer replace;

    @Option(names = "--learner", description = "with --join: the new member is sent the log and does not vote")
    private boolean learner;

    @Option(names = "--resp-port", required = true, paramLabel = "PORT", description = "where clients connect")
    private int respPort;

    @Option(names = "--dir", required = true, paramLabel = "DIR", description = "the data of this node alone")
    private Path dir;

    @Option(names = "--bootstrap",
        description = "make an empty directory a voter of a new cluster; for the first start of all nodes only")
    private boolean bootstrap;

    @Option(names = "--discover", paramLabel = "HOST:PORT", split = ",",
        description = "where clients reach the members. On an empty directory the node waits until one of them shows "
            + "a log, and is then rebuilt, or until 'balsa init' makes it a founder. Safe at every start")
    private List<String> discover = List.of();

    @Option(names = "--bind", paramLabel = "HOST[:PORT]",
        description = "where to receive from peers (default: where they send to)")
    private String bind;

    @Option(names = "--resp-bind", defaultValue = "127.0.0.1", paramLabel = "HOST",
        description = "where to listen for clients (default: ${DEFAULT-VALUE})")
    private String respBind;

    @Option(names = "--advertise", paramLabel = "HOST:PORT",
        description = "where other nodes send clients of this one (default: --resp-bind and --resp-port)")
    private String advertise;

    @Option(names = "--cluster-name", defaultValue = "balsa", paramLabel = "NAME",
        description = "tells clusters apart, the same on every node (default: ${DEFAULT-VALUE})")
    private String clusterName;

    @Option(names = "--rebuild",
        description = "the directory is damaged or was wiped: set aside what it holds and let the other nodes fill it "
            + "again; until then this node neither votes nor counts. A sound directory is left as it is. Not for two "
            + "nodes at once")
    private boolean rebuild;

    @Option(names = "--cluster-id", paramLabel = "HEX", converter = Hexadecimal.class,
        description = "of the cluster, as 'balsa status --json' shows it; for a wiped directory of a cluster that was "
            + "restored from a backup or whose addresses have changed (default: follows from --cluster-name and "
            + "--members)")
    private Long clusterId;

    @Option(names = "--aeron-dir", paramLabel = "DIR",
        description = "where to make the folder of the network buffers, best in memory (default: /dev/shm where there "
            + "is one)")
    private Path aeronDir;

    @Option(names = "--mtu", paramLabel = "BYTES", defaultValue = "" + AeronConfig.DEFAULT_MTU,
        description = "the longest IP packet sent to a peer on another host; every path must carry it (default: "
            + "${DEFAULT-VALUE})")
    private int mtu;

    @Option(names = STOP_WITH_PARENT, hidden = true)
    private boolean stopWithParent;

    @Mixin
    private TimingOptions timing;

    @Mixin
    private DiskOptions disk;

    @Mixin
    private DurabilityOptions durability;

    @Mixin
    private ClusterKeyOptions clusterKey;

    @Mixin
    private NodeTlsOptions tls;

    @Mixin
    private HttpOptions http;

    @Option(names = ClusterPages.OPTIONAL, hidden = true)
    private boolean httpIsOptional;

    /** The cluster to be asked for admission, if this node has never been a member that votes. */
    private Optional<KvGroup> admission = Optional.empty();

    @Override
    public Integer call() {
        if (printsConfig) {
            return printConfig();
        }
        OptionNames.translateOutputOf(Logger.getLogger(""));
        final KvNode node = start();
        // Also runs on SIGTERM and Ctrl-C: the log gets its mark of a clean stop.
        Runtime.getRuntime().addShutdownHook(new Thread(node::close, "close-node"));
        node.notices().forEach(Messages::info);
        final CompletableFuture<Optional<String>> end = node.ended();
        admission.ifPresent(group -> new Admission(id, group, admittance(node.raftAddress()), end::isDone).begin());
        if (stopWithParent) {
            Thread.ofPlatform().daemon().name("parent-watch").start(() -> {
                awaitParent();
                end.complete(Optional.empty());
            });
        }
        final Optional<String> failure = end.join();
        failure.ifPresent(why -> Messages.error("node " + id + " has stopped: " + why));
        return failure.isPresent() ? ExitStatus.FAILED : ExitStatus.OK;
    }

    private KvNode start() {
        try {
            final Options given = options();
            new EffectiveSettings(spec, given).beyondCommandLine()
                .ifPresent(line -> Messages.info("settings from file and environment: " + line));
            final Credentials credentials = tls.credentials(given.clusterKey());
            final Options options = new Discovery(discover,
                peer -> KvClient.status(peer, Discovery.TIMEOUT, credentials), Messages::info).await(joined(given));
            final KvNode node = open(options);
            CatchUpReport.follow(node, credentials);
            Messages.info("node " + id + " serves clients at " + node.respAddress() + ", peers at "
                + options.raftBind().orElse(node.raftAddress()) + ", data in " + options.dir() + ", election timeout "
                + options.electionTimeout().toMillis() + " ms, heartbeat " + options.heartbeatInterval().toMillis()
                + " ms, heap at most " + (Runtime.getRuntime().maxMemory() >> 20) + " MiB");
            node.pageUrl().ifPresent(url -> Messages.info("node " + id + " serves its page and metrics at " + url));
            return node;
        } catch (final IllegalArgumentException e) {
            throw new UsageException(e.getMessage());
        } catch (final LogCorruptException e) {
            throw new RaftException(e.getMessage(), e); // it was to run, not to find damage
        }
    }

    private KvNode open(Options options) {
        try {
            return ProgressLines.during(progress -> {
                progress.report("node " + id + " checks and opens " + options.dir(), 0, 0);
                return KvNode.start(options);
            });
        } finally {
            new FoundingMark(options.dir()).clearIfUsed();
        }
    }

    private int printConfig() {
        try {
            new EffectiveSettings(spec, options()).asFile().forEach(Results::line);
            return ExitStatus.OK;
        } catch (final IllegalArgumentException e) {
            throw new UsageException(e.getMessage());
        }
    }

    /** Adds what the cluster says that this node is to join. Once it is a member its directory knows all that. */
    private Options joined(Options options) {
        if (join == null) {
            if (replace != null || learner) {
                throw new UsageException("--replace and --learner belong to --join");
            }
            return options;
        }
        final boolean isEmpty = MmapStorage.isEmpty(options.dir());
        if (isEmpty && !options.members().containsKey(id)) {
            throw new UsageException("--join needs --raft HOST:PORT, where the other nodes reach this one");
        }
        if (!isEmpty && MmapStorage.identityOf(options.dir())
            .filter(identity -> identity.standing() == Storage.Standing.JOINING).isEmpty()) {
            return options;
        }
        final KvGroup group = KvGroup.of(join, ADMISSION_TIMEOUT, tls.credentials(options.clusterKey()));
        admission = Optional.of(group);
        try {
            return group.joining(options, replace == null ? OptionalInt.empty() : OptionalInt.of(replace));
        } catch (final KvException e) {
            if (isEmpty) {
                throw e;
            }
            return options; // it was told before, and may know all it needs
        }
    }

    private Change admittance(String address) {
        return learner ? Change.addLearner(id, address)
            : replace == null ? Change.add(id, address) : Change.replace(replace, id, address);
    }

    private Options options() {
        final SortedMap<Integer, String> places = new TreeMap<>(members);
        if (raft != null) {
            places.put(id, raft);
        }
        final OptionsBuilder builder = Options.builder(id, places, respPort, dir.toAbsolutePath().normalize());
        clusterKey.load().ifPresent(builder::clusterKey);
        tls.files().ifPresent(builder::tls);
        http.settings().filter(settings -> !httpIsOptional || ClusterPages.isStillFree(settings.port()))
            .ifPresent(builder::http);
        final Options defaults = builder.mtu(mtu).build();
        Options options = defaults
            .withBootstrap(bootstrap)
            .withRebuild(rebuild)
            .withDisk(disk.or(defaults.disk()))
            .withClusterName(clusterName)
            .withAddresses(Optional.ofNullable(bind), respBind, Optional.ofNullable(advertise))
            .withTimeouts(timing.electionTimeoutOr(defaults.electionTimeout()),
                timing.heartbeatOr(defaults.heartbeatInterval()), defaults.requestDeadline());
        if (clusterId != null) {
            options = options.withClusterId(clusterId);
        }
        options = durability.addTo(options);
        return aeronDir == null ? options : options.withAeronDirectory(aeronDir.toAbsolutePath().normalize());
    }

    private void awaitParent() {
        try {
            while (System.in.read() >= 0) {
                // what is written means nothing, only the end does
            }
        } catch (final IOException e) {
            Messages.error("standard input cannot be read (" + e.getMessage() + "), so the parent counts as gone");
        }
    }
}
