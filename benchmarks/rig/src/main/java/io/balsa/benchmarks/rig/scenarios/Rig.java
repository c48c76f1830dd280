package io.balsa.benchmarks.rig.scenarios;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.sun.management.OperatingSystemMXBean;
import io.balsa.benchmarks.hosts.Hosts;
import io.balsa.benchmarks.rig.jobs.Job;
import io.balsa.benchmarks.rig.jobs.JobRunner;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.KeySpace;
import io.balsa.benchmarks.rig.peers.Layout;
import io.balsa.benchmarks.rig.peers.OwnNetwork;
import io.balsa.benchmarks.rig.peers.Ports;
import io.balsa.benchmarks.rig.plan.Build;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.reports.Attempts;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.benchmarks.rig.reports.Report;
import io.balsa.benchmarks.rig.reports.Results;
import io.balsa.benchmarks.rig.reports.RowName;
import io.balsa.benchmarks.rig.reports.Surroundings;
import io.balsa.benchmarks.rig.reports.Written;
import io.balsa.benchmarks.rig.watch.KernelCalls;
import io.balsa.benchmarks.rig.watch.Safepoints;
import io.balsa.harness.EmulatedDisks;
import io.balsa.harness.Launch;

/**
 * Measures Balsa beside other engines. Each system gets a fresh JVM for each repeat, all with the same options, and the
 * systems that do the same work take turns.
 */
public final class Rig {
    private static final int MAX_JOB_MINUTES = 10;
    /** Ratis pauses between two appends for a millisecond for each so many outstanding commands. */
    private static final int RATIS_COMMANDS_PER_MS = 50;
    /** A measured JVM takes about this much memory beside its heap, with its network buffers. */
    private static final long OFF_HEAP_BYTES = 1L << 28;

    private final Plan plan;
    private final List<String> args;
    private final JobRunner runner;

    private Rig(Plan plan, List<String> args) {
        this.plan = plan;
        this.args = args;
        runner = new JobRunner(plan.dir(), new Random());
    }

    /** Measures and reports the plan. The measuring processes get the {@code args} that it was parsed from. */
    public static void compare(Plan plan, List<String> args) throws Exception {
        if (plan.layout() == Layout.HOSTS) {
            Hosts.obstacle().ifPresent(JobRunner::refuse);
        }
        if (!plan.from().isEmpty()) {
            reportEarlierRuns(plan);
            return;
        }
        if (plan.mtu() > 0) {
            OwnNetwork.obstacle(plan.mtu()).ifPresent(JobRunner::refuse);
        }
        if (plan.syscalls()) {
            KernelCalls.obstacle().ifPresent(JobRunner::refuse);
        }
        if (plan.calm().hasDisks()) {
            EmulatedDisks.obstacle().ifPresent(JobRunner::refuse);
        }
        Build.obstacle(plan.baselines()).ifPresent(JobRunner::refuse);
        JobRunner.prepareFolder(plan.dir()).ifPresent(JobRunner::refuse);
        final String surroundings = Surroundings.describe(plan);
        final Rig rig = new Rig(plan, args);
        report(plan, rig.measureAll(), surroundings);
        rig.runner.exitIfAnyAlwaysFailed();
    }

    private static void reportEarlierRuns(Plan plan) throws IOException {
        final List<Written.Run> runs = new ArrayList<>();
        for (Path file : plan.from()) {
            try {
                runs.add(Written.read(file));
            } catch (IOException e) {
                System.err.println("rig: --from takes the JSON files of earlier runs: " + e);
                System.exit(2);
            }
        }
        report(plan, runs.stream().flatMap(run -> run.cells().stream()).toList(), runs.getFirst().surroundings());
    }

    private static void report(Plan plan, List<Cell> cells, String surroundings) throws IOException {
        final Results results = new Results(cells);
        new Report(plan, results).print(System.out, surroundings);
        System.err.println("rig: wrote " + new Written(plan, results, surroundings).toFiles());
    }

    private List<Cell> measureAll() throws Exception {
        final boolean hosts = plan.layout() == Layout.HOSTS;
        final int starts = hosts ? 1 : plan.repeats();
        final long parts = hosts ? plan.hosts().links().size() : 1;
        // A series of kills is a single turn, so each kill adds a minute.
        final long limitNs = TimeUnit.MINUTES.toNanos(parts * MAX_JOB_MINUTES + plan.kills())
            + plan.warmCapNs(Layout.PROCESSES) + 2L * plan.rates().size() * plan.rateNs();
        final List<Cell> cells = new ArrayList<>();
        for (int repeat = 1; repeat <= starts; repeat++) {
            final List<List<Job>> sets = runner.shuffled(sets(repeat == 1));
            for (int i = 0; i < sets.size(); i++) {
                System.err.printf(Locale.ROOT, "start %d of %d, set %d of %d%n", repeat, starts, i + 1, sets.size());
                final List<Job> set = sets.get(i);
                cells.addAll(
                    Attempts.leastDisturbed("this set", hosts ? 0 : plan.retries(), () -> runner.run(set, limitNs)));
            }
        }
        return cells;
    }

    /** Returns the sets of jobs that take turns. Leaders are killed in the first repeat only: that is a series. */
    private List<List<Job>> sets(boolean first) {
        final List<Contender> installed = plan.systems().stream().filter(Contender::isInstalled).toList();
        final List<List<Job>> sets = new ArrayList<>();
        for (Layout layout : plan.layouts()) {
            for (boolean forced : plan.durable()) {
                sets.addAll(sets(installed.stream().filter(system -> system.can(layout, forced)), layout, forced));
            }
        }
        for (Contender system : installed) {
            if (first && plan.kills() > 0 && plan.killed().contains(system) && system.can(Layout.PROCESSES, true)) {
                jobs(system, Layout.PROCESSES, true, List.of("--kills", String.valueOf(plan.kills())))
                    .forEach(job -> sets.add(List.of(job)));
            }
        }
        return sets;
    }

    private List<List<Job>> sets(Stream<Contender> systems, Layout layout, boolean forced) {
        final List<Job> alone = new ArrayList<>();
        final Map<Contender, List<Job>> families = new TreeMap<>();
        // Balsa and its counterpart come first, to stay together where the memory splits a family.
        for (Contender system : systems
            .sorted(Comparator.comparing(any -> any.counterpart().isEmpty() && any != any.family())).toList()) {
            if (layout == Layout.HOSTS) {
                plan.hosts().narrowed(system).forEach(more -> alone.addAll(jobs(system, layout, forced, more)));
            } else if (system == Contender.RATISCLIENT) {
                plan.outstanding().forEach(width -> alone.addAll(jobs(system, layout, forced, ofRatis(width))));
            } else if (system.isFloor()) {
                alone.addAll(jobs(system, layout, forced, List.of()));
            } else {
                families.computeIfAbsent(system.family(), any -> new ArrayList<>())
                    .addAll(jobs(system, layout, forced, List.of()));
            }
        }
        final List<List<Job>> sets = new ArrayList<>(alone.stream().map(List::of).toList());
        final int most = mostAtOnce(layout);
        for (List<Job> family : families.values()) {
            if (plan.maps().size() > 1 && family.size() > most) {
                System.err.printf(Locale.ROOT, "rig: the memory holds %d of these %d groups at once, so some ratios "
                    + "will lack pairs; lower the heap by --jvm%n", most, family.size());
            }
            for (int from = 0; from < family.size(); from += most) {
                sets.add(family.subList(from, Math.min(family.size(), from + most)));
            }
        }
        return sets;
    }

    /** Leaves a third of the memory to the page cache. The store's three servers together are as large as one JVM. */
    private int mostAtOnce(Layout layout) {
        final long memory = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        final int jvms = switch (layout) {
            case JVM -> 1;
            case SOCKETS -> 2;
            case PROCESSES, HOSTS -> 1 + Subject.NODES;
        };
        return Math.clamp(memory * 2 / 3 / (jvms * (plan.heapBytes() + OFF_HEAP_BYTES)), 1, Ports.RANGES);
    }

    /**
     * Returns the options with which Ratis's client serves one load best. A narrow load needs its entries sent at once.
     * Under a wide one, appends of one or two entries would take all processors. Its code takes long to compile.
     */
    private List<String> ofRatis(int width) {
        final String pause = "-Draft.server.log.appender.wait-time.min=" + width / RATIS_COMMANDS_PER_MS + "ms";
        return List.of("--outstanding", String.valueOf(width), "--warmup", String.valueOf(2 * plan.warmNs() / 1e9),
            "--warmup-cap", String.valueOf(2 * plan.warmCapNs() / 1e9),
            "--jvm", pause + ' ' + String.join(" ", plan.jvmOptions()));
    }

    /** Returns a job for each map and build of a system. The {@code more} options narrow what it measures. */
    private List<Job> jobs(Contender system, Layout layout, boolean forced, List<String> more) {
        if (plan.keys() == 0 || system.isFloor()) {
            return jobs(system, "", layout, forced, more);
        }
        return plan.maps().stream().flatMap(kind -> jobs(system, RowName.ofMap(plan, kind), layout, forced,
            Launch.of("--map", kind).with(more).words()).stream()).toList();
    }

    private List<Job> jobs(Contender system, String map, Layout layout, boolean forced, List<String> more) {
        final List<String> arguments =
            Launch.of(Plan.narrowed(args, system, layout, forced)).with("--kills", 0).with(more).words();
        final String title = ", " + layout + ", " + Plan.durability(forced)
            + (more.isEmpty() ? "" : ", " + String.join(" ", more));
        return Build.of(system, plan.baselines()).stream().map(build -> new Job(system + build.suffix() + title,
            Measure.class, system, map, build, memory -> jvmOptions(Plan.parse(arguments), memory), arguments,
            this::around, plan.calm().hasDisks())).toList();
    }

    private static List<String> jvmOptions(Plan narrowed, Path memory) {
        final List<String> options = new ArrayList<>();
        if (narrowed.layout() == Layout.HOSTS) {
            // The files of performance data are named by process ids, which isolated processes count anew.
            options.addAll(List.of("-D" + Ports.HOSTS_PROPERTY + "=true", "-XX:+PerfDisableSharedMem"));
        }
        if (narrowed.mtu() > 0) {
            options.add("-D" + Ports.ADDRESS_PROPERTY + '=' + OwnNetwork.ADDRESS);
        }
        if (narrowed.keys() > 0) {
            options.addAll(new KeySpace(narrowed.keys(), narrowed.maps().getFirst(), narrowed.records()).jvmOptions());
        }
        if (narrowed.kills() == 0) {
            // A heap's first use costs page faults, which no warm-up of a few seconds gets past.
            options.add("-XX:+AlwaysPreTouch");
        }
        if (!narrowed.rates().isEmpty()) {
            options.add(Safepoints.option(memory));
        }
        options.addAll(narrowed.systems().getFirst().jvmOptions());
        options.addAll(narrowed.jvmOptions());
        return options;
    }

    private List<String> around(List<String> command) {
        if (plan.mtu() > 0) {
            return OwnNetwork.around(command, plan.mtu());
        }
        return plan.layout() == Layout.HOSTS ? Hosts.isolated(command) : command;
    }
}
