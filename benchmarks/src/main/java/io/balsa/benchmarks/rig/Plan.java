package io.balsa.benchmarks.rig;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

import io.balsa.benchmarks.hosts.Link;

/**
 * What to measure, as the command line says it.
 *
 * @param systems     which systems and floors
 * @param outstanding how many operations are kept under way, one after the other
 * @param sizes       command lengths in bytes
 * @param layouts     where the nodes run
 * @param durable     true: every commit forced to disk on a majority; false: in the memory of a majority
 * @param rates       open loop, operations a second
 * @param reads       whether linearizable reads are measured as well
 * @param writesOnly  whether reads, PING and idle time are left out, also at the sockets
 * @param kills       how often the leader is killed; 0: never
 * @param killed      the systems whose leaders are killed, of those that are measured
 * @param repeats     how often each system is started anew; between hosts, how often each figure is taken
 * @param rounds      how often each closed loop is measured in one start
 * @param warmNs      the shortest warm-up; three times that where the nodes are processes, which warm up apart
 * @param warmCapNs   the time after which a warm-up ends although the system is not steady; likewise
 * @param measureNs   how long each figure is measured
 * @param rateNs      how long each open loop is measured
 * @param snapshotNs  the time between the snapshots of a node in an open loop; 0: none are asked for
 * @param trimNs      the same for all writes, with the log dropped behind each snapshot; 0: the logs may grow
 * @param from        the files of earlier runs, which are reported together instead of measuring
 * @param dir         where the nodes' data goes
 * @param out         where the results go: this with an ending
 * @param jvmOptions  more options for the measured JVMs
 * @param hosts       the options of the layout hosts
 */
record Plan(List<Contender> systems, List<Integer> outstanding, List<Integer> sizes, List<Layout> layouts,
            List<Boolean> durable, List<Integer> rates, boolean reads, boolean writesOnly, int kills,
            List<Contender> killed, int repeats, int rounds, long warmNs, long warmCapNs, long measureNs, long rateNs,
            long snapshotNs, long trimNs, List<Path> from, Path dir, Path out, List<String> jvmOptions,
            HostsPlan hosts) {
    static final String USAGE = """
        rig [--quick | --full] [--systems a,b] [--outstanding 1,64] [--size 64,1024] [--layout jvm,processes,sockets]
            [--durability forced,memory] [--rates 1000,20000] [--reads yes|no] [--kills N] [--repeats N]
            [--warmup SECONDS] [--warmup-cap SECONDS] [--seconds SECONDS] [--dir DIR] [--out PATH] [--jvm "OPTIONS"]
            [--rounds N] [--rate-seconds SECONDS] [--snapshots SECONDS] [--from A.json,B.json] [--killed a,b]
            [--trim SECONDS] [--writes-only]
        rig --clients ...
        rig --layout hosts [--link lan,zones,regions20,regions80,narrow,lossy,100mbit+20ms+1%+256kib]
            [--systems tcp,sealed,balsa,etcd,sofajraft] [--measures small,large,pipelined,down,snapshot]
            [--rmem-max machine,212992] [--tcp cubic|bbr] [--large BYTES] [--state BYTES] [--repeats N] ...""";

    /** Of an option given twice the last one counts. Unknown ones: {@link IllegalArgumentException}. */
    static Plan parse(List<String> args) {
        final Parser parser = new Parser();
        for (int i = 0; i < args.size(); i++) {
            final String name = args.get(i);
            if (name.equals("--quick")) {
                parser.quick();
            } else if (name.equals("--full")) {
                parser.full();
            } else if (name.equals("--clients")) {
                parser.clients();
            } else if (name.equals("--writes-only")) {
                parser.writesOnly = true;
            } else if (i + 1 == args.size()) {
                throw new IllegalArgumentException(name + " needs a value");
            } else {
                parser.option(name, args.get(++i));
            }
        }
        return parser.plan();
    }

    /** Of one process: this system alone, in this layout and durability. */
    static List<String> narrowed(List<String> args, Contender system, Layout layout, boolean forced) {
        final List<String> all = new ArrayList<>(args);
        all.addAll(List.of("--systems", system.toString(), "--layout", layout.toString(), "--durability",
            durability(forced)));
        return all;
    }

    static String durability(boolean forced) {
        return forced ? "forced" : "memory";
    }

    Layout layout() {
        return layouts.getFirst();
    }

    boolean forced() {
        return durable.getFirst();
    }

    long warmNs(Layout layout) {
        return layout == Layout.JVM ? warmNs : 3 * warmNs;
    }

    long warmCapNs(Layout layout) {
        return layout == Layout.JVM ? warmCapNs : 3 * warmCapNs;
    }

    /** Returns how long an open loop runs before it is measured. */
    long rateSettleNs() {
        return rateNs / 12;
    }

    /** A median needs fewer writes than a rate does, and a 99th percentile needs more. */
    long measureNs(Trial trial) {
        return switch (trial) {
            case SMALL, LARGE -> measureNs / 3;
            case PIPELINED, SNAPSHOT -> measureNs;
            case DOWN -> 2 * measureNs;
        };
    }

    /** How long a load runs before it is measured; windows grow with each round trip. */
    long settleNs(Trial trial, Link link) {
        return measureNs / 4 + (trial == Trial.PIPELINED ? 20 * link.roundTripNs() : 0);
    }

    private static final class Parser {
        private static final List<String> ONLY_HOSTS =
            List.of("--link", "--measures", "--rmem-max", "--tcp", "--large", "--state");
        private static final List<String> NOT_HOSTS = List.of("--outstanding", "--rates", "--reads", "--warmup-cap",
            "--rounds", "--rate-seconds", "--snapshots", "--trim");

        private final Set<String> given = new TreeSet<>();
        private List<Contender> systems = Arrays.stream(Contender.values()).filter(any -> !any.isOptional()).toList();
        private List<Integer> outstanding = List.of(1, 16, 64, 256, 1024);
        private List<Integer> sizes = List.of(64, 1024);
        private List<Layout> layouts = List.of(Layout.JVM);
        private List<Boolean> durable = List.of(true);
        private List<Integer> rates = List.of();
        private boolean reads;
        private boolean writesOnly;
        private int kills;
        private List<Contender> killed = List.of(Contender.values());
        private int repeats = 5;
        private int rounds = 1;
        private double warm = 4;
        private double warmCap = 60;
        private double seconds = 3;
        private double rateSeconds;
        private double snapshotSeconds;
        private double trimSeconds;
        private List<Path> from = List.of();
        private Path dir = Path.of(System.getProperty("rig.dir", "."));
        private Path out = dir.resolveSibling("report");
        private List<String> jvmOptions = List.of();
        private List<Link> links = Link.NAMES.stream().map(Link::parse).toList();
        private List<Trial> trials = List.of();
        private List<String> rmemMax = List.of(HostsPlan.MACHINE);
        private String tcp = "";
        private int largeBytes;
        private int stateBytes;

        void quick() {
            outstanding = List.of(1, 64, 1024);
            repeats = 3;
            warm = 2;
            warmCap = 20;
            seconds = 1.5;
            if (!given.contains("--systems")) {
                systems = systems.stream().filter(system -> system != Contender.SEALED).toList();
            }
        }

        void full() {
            layouts = List.of(Layout.JVM, Layout.PROCESSES, Layout.SOCKETS);
            durable = List.of(true, false);
            rates = List.of(1_000, 10_000);
            reads = true;
            kills = 10;
        }

        void clients() {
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

        void option(String name, String value) {
            given.add(name);
            switch (name) {
                case "--systems" -> systems = list(value, Contender::named);
                case "--outstanding" -> outstanding = list(value, Integer::valueOf);
                case "--size" -> sizes = list(value, Integer::valueOf);
                case "--layout" ->
                    layouts = list(value, layout -> Layout.valueOf(oneOf(layout, "jvm", "processes", "sockets", "hosts")
                        .toUpperCase(Locale.ROOT)));
                case "--durability" ->
                    durable = list(value, word -> oneOf(word, durability(true), durability(false)).equals("forced"));
                case "--rates" -> rates = list(value, Integer::valueOf);
                case "--reads" -> reads = oneOf(value, "yes", "no").equals("yes");
                case "--kills" -> kills = Integer.parseInt(value);
                case "--killed" -> killed = list(value, Contender::named);
                case "--repeats" -> repeats = Integer.parseInt(value);
                case "--rounds" -> rounds = Integer.parseInt(value);
                case "--warmup" -> warm = Double.parseDouble(value);
                case "--warmup-cap" -> warmCap = Double.parseDouble(value);
                case "--seconds" -> seconds = Double.parseDouble(value);
                case "--rate-seconds" -> rateSeconds = Double.parseDouble(value);
                case "--snapshots" -> snapshotSeconds = Double.parseDouble(value);
                case "--trim" -> trimSeconds = Double.parseDouble(value);
                case "--from" -> from = list(value, Path::of);
                case "--dir" -> dir = Path.of(value);
                case "--out" -> out = Path.of(value);
                case "--jvm" -> jvmOptions = list(value.trim(), " +", Function.identity());
                case "--link" -> links = list(value, Link::parse);
                case "--measures" -> trials = list(value, Trial::named);
                case "--rmem-max" -> rmemMax = list(value, limit -> limit.equals(HostsPlan.MACHINE) ? limit
                    : String.valueOf(bytes(name, limit, 4096, 1 << 29)));
                case "--tcp" -> tcp = oneOf(value, "cubic", "bbr");
                case "--large" -> largeBytes = bytes(name, value, Long.BYTES, HostsPlan.MOST_LARGE_BYTES);
                case "--state" -> stateBytes = bytes(name, value, 1_000_000, HostsPlan.MOST_STATE_BYTES);
                default -> throw new IllegalArgumentException("unknown option " + name);
            }
        }

        Plan plan() {
            final boolean hosts = layouts.contains(Layout.HOSTS);
            for (String name : hosts ? NOT_HOSTS : ONLY_HOSTS) {
                require(!given.contains(name), name + (hosts ? " does not go with" : " needs") + " --layout hosts");
            }
            if (hosts) {
                fitToHosts();
            }
            rateSeconds = given.contains("--rate-seconds") ? rateSeconds : seconds;
            require(rounds > 0, "--rounds takes 1 or more, not " + rounds);
            require(rateSeconds > 0 && snapshotSeconds >= 0, "--seconds, --rate-seconds and --snapshots take a time");
            if (given.contains("--trim")) {
                require(trimSeconds > 0, "--trim takes a time above 0, not " + trimSeconds);
                require(snapshotSeconds == 0, "--trim takes snapshots in open loops too: leave out --snapshots");
                require(!layouts.contains(Layout.SOCKETS), "--trim needs --layout jvm or processes");
            }
            for (int rate : rates) {
                require(rate > 0 && rate * rateSeconds <= Timeline.MOST_OPERATIONS, "an open loop has 1 to "
                    + Timeline.MOST_OPERATIONS + " operations: change --rates " + rate + " or --rate-seconds");
            }
            return new Plan(systems, outstanding, sizes, layouts, durable, rates, reads, writesOnly, kills, killed,
                repeats, rounds, nanos(warm), nanos(warmCap), nanos(seconds), nanos(rateSeconds),
                nanos(snapshotSeconds), nanos(trimSeconds), from, dir.toAbsolutePath(), out.toAbsolutePath(),
                jvmOptions,
                new HostsPlan(links, trials, rmemMax, tcp, largeBytes, stateBytes));
        }

        private void fitToHosts() {
            require(layouts.size() == 1 && durable.size() == 1 && kills == 0,
                "--layout hosts needs a run of its own, with one durability and without kills");
            require(!links.isEmpty() && !rmemMax.isEmpty(), "--link and --rmem-max need a value");
            if (!given.contains("--systems")) {
                systems = Stream.of(Contender.TCP, Contender.SEALED, Contender.ETCD, Contender.SOFAJRAFT)
                    .filter(system -> system.can(Layout.HOSTS, durable.getFirst())).toList();
            }
            for (Contender system : systems) {
                require(system.can(Layout.HOSTS, durable.getFirst()),
                    system + " is not measured between hosts with durability " + durability(durable.getFirst()));
            }
            repeats = given.contains("--repeats") ? repeats : 3;
            seconds = given.contains("--seconds") ? seconds : 2;
        }

        private static int bytes(String name, String value, int least, int most) {
            final int bytes = value.matches("[0-9]{1,9}") ? Integer.parseInt(value) : -1;
            require(bytes >= least && bytes <= most, name + " takes " + least + " to " + most + " bytes, not " + value);
            return bytes;
        }

        private static void require(boolean condition, String complaint) {
            if (!condition) {
                throw new IllegalArgumentException(complaint);
            }
        }

        private static long nanos(double seconds) {
            return (long) (seconds * TimeUnit.SECONDS.toNanos(1));
        }

        private static <T> List<T> list(String text, Function<String, T> item) {
            return list(text, ",", item);
        }

        private static <T> List<T> list(String text, String separator, Function<String, T> item) {
            return text.isEmpty() ? List.of() : Arrays.stream(text.split(separator, -1)).map(item).toList();
        }

        private static String oneOf(String value, String... allowed) {
            if (!List.of(allowed).contains(value)) {
                throw new IllegalArgumentException(value + " is none of " + String.join(", ", allowed));
            }
            return value;
        }
    }
}
