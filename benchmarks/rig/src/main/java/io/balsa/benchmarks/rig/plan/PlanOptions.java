package io.balsa.benchmarks.rig.plan;

import static io.balsa.benchmarks.rig.plan.OptionParser.require;
import static io.balsa.benchmarks.rig.plan.OptionParser.requireWithin;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.balsa.benchmarks.hosts.Link;
import io.balsa.benchmarks.rig.load.Timeline;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Layout;
import io.balsa.benchmarks.rig.peers.MapKind;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** Holds the options of a comparison, and makes its {@link Plan}. A preset overrides the options before it. */
public final class PlanOptions {
    static final String DEFAULT = " (default: ${DEFAULT-VALUE})";

    private static final List<String> ONLY_HOSTS =
        List.of("--link", "--measures", "--rmem-max", "--tcp", "--large", "--state");
    private static final List<String> NOT_HOSTS = List.of("--outstanding", "--rates", "--reads", "--warmup-cap",
        "--rounds", "--rate-seconds", "--snapshots", "--trim", "--mtu", "--retries", "--syscalls", "--keys");

    @Option(names = "--systems", paramLabel = "NAME", description = {
        "files, mapped, udp (the floors), balsa, typed (its submit), stream (its typed stream), sealed (with a cluster "
            + "key), jgroups, jgroupstyped and jgroupsstream (with the work of typed and stream), aeron, sofajraft, "
            + "ratis, etcd, redis (default: all that are installed)",
        "only when named: calls and typedcalls (balsa and typed with the log writer CALLS), "
            + "typedzgc and jgroupszgc (typed and jgroupstyped on ZGC), "
            + "batched (with a batch interval); in one JVM followerstream (stream at a follower); as processes "
            + "client (Balsa's remote stream) and ratisclient; at sockets follower (SET there), counter (INCR of one "
            + "key) and script (the same by EVAL)",
        "with --disk-us or --apply-ms: those of Balsa and jgroups-raft (default: typed,jgroupstyped)",
        "hosts: tcp (the limit), sealed, balsa, etcd, sofajraft (default: all but balsa)"})
    List<Contender> systems = Stream.of(Contender.values()).filter(any -> !any.isOptional()).toList();
    @Option(names = "--baseline", paramLabel = "DIR", description = Build.HELP)
    List<Path> baselines = List.of();
    @Option(names = "--syscalls", description = "counts system calls in a further turn of each closed loop; needs perf")
    boolean syscalls;
    @Option(names = "--layout", paramLabel = "NAME",
        description = "jvm; processes; sockets (servers as users start them); hosts" + DEFAULT)
    List<Layout> layouts = List.of(Layout.JVM);
    @Option(names = "--mtu", paramLabel = "BYTES", description = "puts each system on an address other than loopback, "
        + "of a device with this MTU, such as 1500; needs unshare and ip")
    int mtu;
    @Option(names = "--batch-ms", paramLabel = "MS", description = "the batch interval of batched" + DEFAULT)
    double batchMs = 2;
    @Option(names = "--durability", paramLabel = "NAME", description = "forced; memory" + DEFAULT)
    List<String> durability = List.of(Plan.durability(true));
    @Option(names = "--outstanding", paramLabel = "N",
        description = "operations under way in a closed loop; at sockets, connections; '' for none" + DEFAULT)
    List<Integer> outstanding = List.of(1, 16, 64, 256, 1024);
    @Option(names = "--size", paramLabel = "BYTES", description = "of a command; hosts: of a small value" + DEFAULT)
    List<Integer> sizes = List.of(64, 1024);
    @Option(names = "--keys", paramLabel = "N", description = "keeps a sum for each of so many names, and updates "
        + "them at random; for the typed systems (default: typed,jgroupstyped) and one --size (default: 64). A million "
        + "take about 120 MB in each member, so raise the heap by --jvm. As processes, each member's heap is reported")
    int keys;
    @Option(names = "--map", paramLabel = "NAME", description = "how each system keeps those sums: state-map; "
        + "persistent; copied; small (persistent, with only 1,024 of the keys)" + DEFAULT)
    List<MapKind> maps = List.of(MapKind.PERSISTENT);
    @Option(names = "--records",
        description = "keeps each of those sums in a record of four components; not with copied")
    boolean records;
    @Option(names = "--rates", paramLabel = "N", description = "operations a second in an open loop of the first size")
    List<Integer> rates = List.of();
    @Option(names = "--burst", paramLabel = "N", description = "how many of those are due at the same moment" + DEFAULT)
    int burst = 1;
    @Option(names = "--rate-seconds", paramLabel = "S",
        description = "for each open loop, which --rounds divides into turns (default: --seconds for each turn)")
    double rateSeconds;
    @Mixin
    final EmulationOptions emulation = new EmulationOptions();
    @Option(names = "--snapshots", paramLabel = "S", description = "between the snapshots of a node in an open loop; "
        + "0,10 measures each rate without them and then with them")
    List<Double> snapshotSeconds = List.of(0.0);
    @Option(names = "--trim", paramLabel = "S",
        description = "the same for all writes, with the log dropped behind each; in one JVM and as processes")
    double trimSeconds;
    @Option(names = "--reads", paramLabel = "yes|no", description = "linearizable reads too" + DEFAULT)
    String reads = "no";
    @Option(names = "--writes-only", description = "no reads, PING or idle time, even at the sockets")
    boolean writesOnly;
    @Option(names = "--kills", paramLabel = "N", description = "how often the leader gets SIGKILL" + DEFAULT)
    int kills;
    @Option(names = "--killed", paramLabel = "NAME", description = "the systems that --kills applies to (default: all)")
    List<Contender> killed = List.of(Contender.values());
    @Option(names = "--kill-timeouts", paramLabel = "short|default",
        description = "election timeouts under --kills: 150 to 300 ms, or each system's own" + DEFAULT)
    String killTimeouts = "short";
    @Option(names = "--repeats", paramLabel = "N", description = {"fresh starts of each system" + DEFAULT,
        "hosts: how often each figure is taken, in one group (default: 3)"})
    int repeats = 3;
    @Option(names = "--retries", paramLabel = "N", description = "how often a turn is repeated when others took more "
        + "than " + Plan.MAX_FOREIGN_CORES + " of a core" + DEFAULT)
    int retries = 2;
    @Option(names = "--rounds", paramLabel = "N", description = "turns of each load in one start" + DEFAULT)
    int rounds = 5;
    @Option(names = "--seconds", paramLabel = "S", description = {"of a turn; best a multiple of --trim" + DEFAULT,
        "hosts: for pipelined; a third for small and large, twice that for down (default: 2)"})
    double seconds = 1;
    @Option(names = "--warmup", paramLabel = "S", description = {
        "the shortest warm-up; three times that for processes" + DEFAULT,
        "hosts: for each of two small loads, twice that for a large one"})
    double warm = 4;
    @Option(names = "--warmup-cap", paramLabel = "S", description = {"the longest warm-up; likewise" + DEFAULT,
        "with 0, the open loops come first, and measure a young JVM"})
    double warmCap = 60;
    @Option(names = "--dir", paramLabel = "DIR", description = "the nodes' data (default: in benchmarks/rig/target)")
    Path dir = Path.of(System.getProperty("rig.dir", "."));
    @Option(names = "--out", paramLabel = "PATH", description = "starts the names of the JSON and SVG files; likewise")
    Path out = dir.resolveSibling("report");
    @Option(names = "--from", paramLabel = "JSON", description = "reports earlier runs, and measures nothing")
    List<Path> from = List.of();
    @Option(names = "--jvm", paramLabel = "OPTIONS", description = "for the measured JVMs, which have 1 GiB of heap")
    String jvmOptions = "";

    @Option(names = "--link", paramLabel = "LINK", description = "hosts: lan (1 Gbit/s); zones, regions20, regions80 "
        + "(the same with a round trip of 2, 20, 80 ms); narrow (10 Mbit/s, 20 ms); lossy (zones, 1 %% each way); or "
        + "parts, as in narrow+1%% and 100mbit+20ms+256kib (default: all six)")
    List<String> links = Link.NAMES;
    @Option(names = "--measures", paramLabel = "NAME",
        description = "hosts: ${COMPLETION-CANDIDATES} (default: all, but down only where packets are lost)")
    List<Trial> trials = List.of();
    @Option(names = "--rmem-max", paramLabel = "BYTES", description = "hosts: limits of socket buffers, wmem_max too. "
        + "The first holds for all, and each further one repeats Balsa's two rates" + DEFAULT)
    List<String> rmemMax = List.of(HostsPlan.MACHINE);
    @Option(names = "--tcp", paramLabel = "cubic|bbr",
        description = "hosts: TCP's congestion control (default: that of the machine)")
    String tcp = "";
    @Option(names = "--large", paramLabel = "BYTES",
        description = "hosts: of a large value (default: 160 ms of the link, at most 1 MB)")
    int largeBytes;
    @Option(names = "--state", paramLabel = "BYTES",
        description = "hosts: of a snapshot (default: 2 s of the link, at most 64 MB)")
    int stateBytes;

    @Option(names = "--quick", description = "outstanding 1,64,1024; one start with 5 turns; a warm-up of 2 to 20 s; "
        + "sealed only where --systems names it")
    void quick(boolean given) {
        outstanding = List.of(1, 64, 1024);
        repeats = 1;
        rounds = 5;
        warm = 2;
        warmCap = 20;
        seconds = 1;
    }

    @Option(names = "--full", description = "jvm, processes and sockets; both durabilities; rates 1000,10000; reads; "
        + "10 kills")
    void full(boolean given) {
        layouts = List.of(Layout.JVM, Layout.PROCESSES, Layout.SOCKETS);
        durability = List.of(Plan.durability(true), Plan.durability(false));
        rates = List.of(1_000, 10_000);
        reads = "yes";
        kills = 10;
    }

    @Option(names = "--clients", description = "client, aeron and ratisclient as processes; 64 bytes; outstanding "
        + "1,1024; 2 repeats of 3 rounds of 1 s after a warm-up of 30 s; 9 kills of Balsa's leader")
    void clients(boolean given) {
        systems = List.of(Contender.CLIENT, Contender.AERON, Contender.RATISCLIENT);
        layouts = List.of(Layout.PROCESSES);
        sizes = List.of(64);
        outstanding = List.of(1, 1024);
        repeats = 2;
        rounds = 3;
        seconds = 1;
        warm = 10;
        warmCap = 10;
        kills = 9;
        killed = List.of(Contender.CLIENT);
    }

    /** Checks the options that were {@code given} against each other. */
    public Plan plan(ParseResult given) {
        final List<Boolean> durable = durability.stream()
            .map(word -> OptionParser.is("--durability", word, Plan.durability(true), Plan.durability(false))).toList();
        final boolean hosts = layouts.contains(Layout.HOSTS);
        for (String name : hosts ? NOT_HOSTS : ONLY_HOSTS) {
            require(!given.hasMatchedOption(name), name + (hosts ? " does not go with" : " needs") + " --layout hosts");
        }
        require(!given.hasMatchedOption("--map") || (given.hasMatchedOption("--keys") && !maps.isEmpty()),
            "--map takes a name, and needs --keys");
        require(!records || (given.hasMatchedOption("--keys") && !maps.contains(MapKind.COPIED)),
            "--records needs --keys, and a --map other than copied");
        require(warmCap > 0 || snapshotSeconds.size() <= 1, "--warmup-cap 0 takes one time for --snapshots");
        if (hosts) {
            fitToHosts(given, durable);
        } else if (given.hasMatchedOption("--keys")) {
            fitToKeys(given);
        } else if (emulation.emulates() && !given.hasMatchedOption("--systems")
            && !given.hasMatchedOption("--clients")) {
            systems = List.of(Contender.TYPED, Contender.JGROUPSTYPED);
        } else if (given.hasMatchedOption("--quick") && !given.hasMatchedOption("--systems")) {
            systems = systems.stream().filter(system -> system != Contender.SEALED).toList();
        }
        if (!given.hasMatchedOption("--rate-seconds")) {
            rateSeconds = rounds * seconds;
        }
        require(rounds > 0, "--rounds takes 1 or more, not " + rounds);
        require(seconds > 0 && rateSeconds > 0 && !snapshotSeconds.isEmpty()
            && snapshotSeconds.stream().allMatch(every -> every >= 0),
            "--seconds, --rate-seconds and --snapshots take a time");
        if (given.hasMatchedOption("--trim")) {
            require(trimSeconds > 0, "--trim takes a time above 0, not " + trimSeconds);
            require(snapshotSeconds.equals(List.of(0.0)),
                "--trim takes snapshots in open loops too: leave out --snapshots");
            require(!layouts.contains(Layout.SOCKETS), "--trim needs --layout jvm or processes");
        }
        if (given.hasMatchedOption("--mtu")) {
            requireWithin("--mtu", mtu, 1280, 65_536);
        }
        requireWithin("--burst", burst, 1, 1024);
        require(burst == 1 || (!rates.isEmpty() && systems.stream().noneMatch(Contender::isFloor)),
            "--burst needs --rates, and --systems without the floors");
        requireWithin("--retries", retries, 0, 10);
        require(batchMs > 0 && batchMs <= 50, "--batch-ms takes a time above 0 and up to 50, not " + batchMs);
        for (int rate : rates) {
            require(rate > 0 && rate * rateSeconds <= Timeline.MAX_OPERATIONS, "an open loop has 1 to "
                + Timeline.MAX_OPERATIONS + " operations: change --rates " + rate + " or --rate-seconds");
        }
        final Plan plan = new Plan(systems, outstanding, sizes, layouts, durable, rates,
            OptionParser.is("--reads", reads, "yes", "no"), writesOnly, kills, killed,
            OptionParser.is("--kill-timeouts", killTimeouts, "short", "default"), repeats, rounds, nanos(warm),
            nanos(warmCap), nanos(seconds), nanos(rateSeconds),
            snapshotSeconds.stream().map(PlanOptions::nanos).distinct().toList(), nanos(trimSeconds), from,
            dir.toAbsolutePath(), out.toAbsolutePath(),
            jvmOptions.isBlank() ? List.of() : List.of(jvmOptions.trim().split(" +")), hostsPlan(given), mtu, retries,
            nanos(batchMs / 1e3), baselines, syscalls, emulation.emulations(given), keys,
            maps.stream().distinct().toList(), records, burst);
        emulation.requireFit(plan);
        return plan;
    }

    private void fitToKeys(ParseResult given) {
        requireWithin("--keys", keys, 1, 20_000_000);
        systems = given.hasMatchedOption("--systems") ? systems : List.of(Contender.TYPED, Contender.JGROUPSTYPED);
        sizes = given.hasMatchedOption("--size") ? sizes : List.of(64);
        require(sizes.size() == 1 && !given.hasMatchedOption("--trim"),
            "--keys takes one --size and no --trim: ask for snapshots by --snapshots");
        require(!layouts.contains(Layout.SOCKETS), "--keys needs --layout jvm or processes");
        for (Contender system : systems) {
            require(system.takesKeys() || system.isFloor(), "--keys is for the typed systems: leave out " + system);
        }
    }

    private void fitToHosts(ParseResult given, List<Boolean> durable) {
        require(layouts.size() == 1 && durable.size() == 1 && kills == 0,
            "--layout hosts needs a run of its own, with one durability and without kills");
        if (!given.hasMatchedOption("--systems")) {
            systems = Stream.of(Contender.TCP, Contender.SEALED, Contender.ETCD, Contender.SOFAJRAFT)
                .filter(system -> system.can(Layout.HOSTS, durable.getFirst())).toList();
        }
        for (Contender system : systems) {
            require(system.can(Layout.HOSTS, durable.getFirst()),
                system + " is not measured between hosts with durability " + durability.getFirst());
        }
        repeats = given.hasMatchedOption("--repeats") ? repeats : 3;
        seconds = given.hasMatchedOption("--seconds") ? seconds : 2;
    }

    private HostsPlan hostsPlan(ParseResult given) {
        require(!links.isEmpty() && !rmemMax.isEmpty(), "--link and --rmem-max need a value");
        require(!given.hasMatchedOption("--tcp") || tcp.matches("cubic|bbr"), "--tcp takes cubic or bbr, not " + tcp);
        if (given.hasMatchedOption("--large")) {
            requireWithin("--large", largeBytes, Long.BYTES, HostsPlan.MAX_LARGE_BYTES);
        }
        if (given.hasMatchedOption("--state")) {
            requireWithin("--state", stateBytes, 1_000_000, HostsPlan.MAX_STATE_BYTES);
        }
        return new HostsPlan(links.stream().map(Link::parse).toList(), trials,
            rmemMax.stream().map(PlanOptions::bufferLimit).toList(), tcp, largeBytes, stateBytes);
    }

    private static String bufferLimit(String word) {
        if (word.equals(HostsPlan.MACHINE)) {
            return word;
        }
        require(word.matches("[0-9]{1,9}"), "--rmem-max takes " + HostsPlan.MACHINE + " or bytes, not " + word);
        final int bytes = Integer.parseInt(word);
        requireWithin("--rmem-max", bytes, 4096, 1 << 29);
        return String.valueOf(bytes);
    }

    private static long nanos(double seconds) {
        return (long) (seconds * TimeUnit.SECONDS.toNanos(1));
    }
}
