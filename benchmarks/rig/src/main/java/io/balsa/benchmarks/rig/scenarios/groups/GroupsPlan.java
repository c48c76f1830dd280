package io.balsa.benchmarks.rig.scenarios.groups;

import static io.balsa.benchmarks.rig.plan.OptionParser.require;
import static io.balsa.benchmarks.rig.plan.OptionParser.requireWithin;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.balsa.benchmarks.rig.load.Caller;
import io.balsa.benchmarks.rig.peers.Board;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Setting;
import io.balsa.benchmarks.rig.plan.Build;
import io.balsa.benchmarks.rig.plan.OptionParser;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.harness.Jvm;
import picocli.CommandLine.Option;

/** Holds the options that {@code rig groups}, {@code rig followers} and {@code rig group-costs} share. */
public abstract sealed class GroupsPlan {
    static final int COMMAND_BYTES = 64;

    private static final int MAX_GROUPS = Board.MAX_GROUPS;
    private static final int MAX_SECONDS = 600;

    @Option(names = "--groups", paramLabel = "N", description = "groups of three members")
    int groups;
    @Option(names = "--repeats", paramLabel = "N", description = "starts of each system, in fresh JVMs")
    int repeats = 3;
    @Option(names = "--seconds", paramLabel = "S", description = "of each load or disturbance")
    double seconds = 4;
    @Option(names = "--warmup", paramLabel = "S", description = "the shortest warm-up")
    double warmUpSeconds = 10;
    @Option(names = "--dir", paramLabel = "DIR", description = "on the disk to be measured")
    Path dir = Path.of(System.getProperty("balsa.bench.dir", "."));
    @Option(names = "--jvm", paramLabel = "OPTIONS", description = "for the JVMs with the hosts, separated by spaces")
    String jvm = "";

    /** Adds the options of the commands in which builds take turns. */
    abstract static sealed class InTurns extends GroupsPlan {
        @Option(names = "--rounds", paramLabel = "N", description = "turns of each load in one start")
        int rounds = 1;
        @Option(names = "--baseline", paramLabel = "DIR", description = Build.HELP)
        List<Path> baselines = List.of();
        @Option(names = "--mtu", paramLabel = "BYTES", description = "puts the members on an address other than "
            + "loopback, of a device with this MTU, such as 1500; needs unshare and ip")
        int mtu;

        InTurns(int groups) {
            super(groups);
        }

        @Override
        public void check() {
            super.check();
            requireWithin("--rounds", rounds, 1, 1000);
            if (mtu != 0) {
                requireWithin("--mtu", mtu, 1280, 65_536);
            }
        }

        @Override
        List<Path> baselines() {
            return baselines;
        }

        @Override
        int mtu() {
            return mtu;
        }
    }

    /** Holds the defaults of {@code rig followers}. */
    public static final class Delays extends InTurns {
        public static final String COMMAND = "followers";

        Delays() {
            super(1);
            rounds = 5;
            seconds = 1;
            warmUpSeconds = 2;
        }

        @Override
        List<String> jobOptions() {
            return jvmOptions();
        }

        @Override
        double plannedSeconds() {
            return warmUpSeconds + seconds;
        }

        @Override
        void measure(Contender system, Setting setting, Consumer<Cell> cells) throws Exception {
            for (FollowerDelay.Members members : FollowerDelay.Members.values()) {
                try (FollowerDelay delay = new FollowerDelay(members)) {
                    delay.start(setting, groups);
                    delay.measure(this, cells);
                }
            }
        }
    }

    /** Adds the options of {@code rig groups}. */
    public static final class Rates extends InTurns {
        @Option(names = "--systems", paramLabel = "NAME", description = "balsa, sealed, typed, sofajraft, ratis")
        public List<Contender> systems =
            List.of(Contender.BALSA, Contender.TYPED, Contender.SOFAJRAFT, Contender.RATIS);
        @Option(names = "--outstanding", paramLabel = "N", description = "commands under way in each group")
        List<Integer> outstanding = List.of(1, 16);
        @Option(names = "--warmup-cap", paramLabel = "S", description = "the longest wait for a steady rate")
        double warmUpCapSeconds = 40;

        Rates() {
            super(40);
            warmUpSeconds = 20;
        }

        @Override
        public void check() {
            super.check();
            require(!systems.isEmpty() && ManyGroups.SYSTEMS.containsAll(systems),
                "--systems takes some of " + ManyGroups.SYSTEMS + ", not " + systems);
            require(!outstanding.isEmpty(), "--outstanding needs a number");
            outstanding.forEach(width -> requireWithin("--outstanding", width, 1, Caller.MAX_OUTSTANDING / groups));
            requireWithin("--warmup-cap", warmUpCapSeconds, 0, MAX_SECONDS);
        }

        /** Lets the compilers run first. Among a peer's hundreds of busy threads they would get little time. */
        @Override
        List<String> jobOptions() {
            return jvmOptions("-Xms2g", "-Xmx2g", "-XX:+AlwaysPreTouch", "-XX:ThreadPriorityPolicy=1",
                "-XX:CompilerThreadPriority=-19");
        }

        @Override
        double plannedSeconds() {
            return warmUpSeconds + warmUpCapSeconds + outstanding.size() * seconds;
        }

        @Override
        void measure(Contender system, Setting setting, Consumer<Cell> cells) throws Exception {
            new ManyGroups(system, this, setting).measure(cells);
        }
    }

    /** Adds the options of {@code rig group-costs}. */
    public static final class Costs extends GroupsPlan {
        public static final String COMMAND = "group-costs";

        @Option(names = "--idle", paramLabel = "S", description = "of rest before the idle figures, and again for "
            + "them; threads of pools end after 10")
        double idleSeconds = 15;
        @Option(names = "--snapshot-mib", paramLabel = "N", description = "the size of the large snapshot")
        int snapshotMib = 256;
        @Option(names = "--parts", paramLabel = "NAME", description = "sizes, idle, load, faults")
        List<Part> parts = List.of(Part.values());
        @Option(names = "--typed", description = "gives the groups typed state machines without a hash; only for the "
            + "parts sizes and idle")
        boolean typed;

        /** Names what can be measured alone. */
        enum Part {
            SIZES,
            IDLE,
            LOAD,
            FAULTS
        }

        Costs() {
            super(100);
        }

        @Override
        public void check() {
            requireWithin("--groups", groups, HostProcess.FEWEST_GROUPS, MAX_GROUPS);
            super.check();
            requireWithin("--idle", idleSeconds, 0.1, MAX_SECONDS);
            requireWithin("--snapshot-mib", snapshotMib, 1, 16_384);
            require(!parts.isEmpty(), "--parts needs a name");
            require(!typed || List.of(Part.SIZES, Part.IDLE).containsAll(parts),
                "--typed needs --parts with only sizes or idle");
        }

        @Override
        List<String> jobOptions() {
            return List.of(Jvm.QUICK_START);
        }

        @Override
        double plannedSeconds() {
            return 2 * warmUpSeconds + 2 * idleSeconds + (1 + Disturbance.values().length) * seconds;
        }

        @Override
        void measure(Contender system, Setting setting, Consumer<Cell> cells) throws Exception {
            try (GroupCosts costs = new GroupCosts(this, setting, cells)) {
                costs.measure();
            }
        }
    }

    private GroupsPlan(int groups) {
        this.groups = groups;
    }

    /** Reads a command line that has been checked, from the command's word on. */
    static GroupsPlan parse(List<String> words) {
        final GroupsPlan plan = switch (words.getFirst()) {
            case Costs.COMMAND -> new Costs();
            case Delays.COMMAND -> new Delays();
            default -> new Rates();
        };
        OptionParser.parse(plan, words.subList(1, words.size()));
        return plan;
    }

    void check() {
        requireWithin("--groups", groups, 1, MAX_GROUPS);
        requireWithin("--repeats", repeats, 1, 100);
        requireWithin("--seconds", seconds, 0.1, MAX_SECONDS);
        requireWithin("--warmup", warmUpSeconds, 0, MAX_SECONDS);
    }

    List<Path> baselines() {
        return List.of();
    }

    /** Returns the MTU of each start's own network, or 0 for loopback. */
    int mtu() {
        return 0;
    }

    /** Returns these options, followed by those of the command line. */
    List<String> jvmOptions(String... first) {
        return Stream.concat(Stream.of(first), Stream.of(jvm.split(" "))).filter(word -> !word.isEmpty()).toList();
    }

    /** Returns the options of the measuring process's JVM. */
    abstract List<String> jobOptions();

    /** Returns the part of one start that the options fix. */
    abstract double plannedSeconds();

    /** Measures one start of a system. */
    abstract void measure(Contender system, Setting setting, Consumer<Cell> cells) throws Exception;

    static long ns(double seconds) {
        return (long) (seconds * 1e9);
    }
}
