package io.balsa.benchmarks.rig.scenarios;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.balsa.benchmarks.hosts.Hosts;
import io.balsa.benchmarks.rig.jobs.JobRunner;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Layout;
import io.balsa.benchmarks.rig.peers.OwnNetwork;
import io.balsa.benchmarks.rig.peers.Ports;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.reports.Attempts;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.benchmarks.rig.reports.Report;
import io.balsa.benchmarks.rig.reports.Results;
import io.balsa.benchmarks.rig.reports.Surroundings;
import io.balsa.benchmarks.rig.reports.Written;
import io.balsa.benchmarks.rig.watch.Safepoints;

/**
 * Measures Balsa beside other engines: each system in a fresh JVM for each repeat, the systems in shuffled order within
 * a repeat, all with the same JVM options.
 */
public final class Rig {
    private static final int MAX_JOB_MINUTES = 10;
    /** A job at the sockets warms up for each of PING, SET and GET. */
    private static final int MAX_WARM_UPS = 3;
    /** Ratis pauses between two appends for a millisecond for each so many outstanding commands. */
    private static final int RATIS_COMMANDS_PER_MS = 50;
    private static final int EX_UNAVAILABLE = 69;

    private final Plan plan;
    private final List<String> args;
    private final JobRunner runner;

    private Rig(Plan plan, List<String> args) {
        this.plan = plan;
        this.args = args;
        runner = new JobRunner(plan.dir());
    }

    /** Measures and reports the plan. The measuring processes get the {@code args} that it was parsed from. */
    public static void compare(Plan plan, List<String> args) throws IOException, InterruptedException {
        if (plan.layout() == Layout.HOSTS) {
            Hosts.obstacle().ifPresent(Rig::refuse);
        }
        if (!plan.from().isEmpty()) {
            reportEarlierRuns(plan);
            return;
        }
        if (plan.mtu() > 0) {
            OwnNetwork.obstacle(plan.mtu()).ifPresent(Rig::refuse);
        }
        Files.createDirectories(plan.dir());
        final String surroundings = Surroundings.describe(plan);
        report(plan, new Rig(plan, args).measureAll(), surroundings);
    }

    private static void refuse(String obstacle) {
        System.err.println("rig: " + obstacle);
        System.exit(EX_UNAVAILABLE);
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

    /** One process: a system in one layout and durability, with the options that say what it measures. */
    private record Job(Contender system, Layout layout, boolean forced, List<String> options) {
        @Override
        public String toString() {
            return system + ", " + layout + ", " + Plan.durability(forced)
                + (options.isEmpty() ? "" : ", " + String.join(" ", options));
        }
    }

    private List<Cell> measureAll() throws IOException, InterruptedException {
        final List<Cell> cells = new ArrayList<>();
        final Random order = new Random();
        final int starts = plan.layout() == Layout.HOSTS ? 1 : plan.repeats();
        for (int repeat = 1; repeat <= starts; repeat++) {
            final List<Job> jobs = jobs(repeat == 1);
            Collections.shuffle(jobs, order);
            for (int i = 0; i < jobs.size() && !runner.isEnding(); i++) {
                System.err.printf(Locale.ROOT, "start %d of %d, %d of %d: %s%n", repeat, starts, i + 1,
                    jobs.size(), jobs.get(i));
                cells.addAll(measure(jobs.get(i)));
            }
        }
        return cells;
    }

    /** Leaders are killed in the first repeat only: that is a series already. */
    private List<Job> jobs(boolean first) {
        final List<Job> jobs = new ArrayList<>();
        for (Contender system : plan.systems()) {
            if (!system.isInstalled()) {
                continue; // the report says so
            }
            for (Layout layout : plan.layouts()) {
                for (boolean forced : plan.durable()) {
                    if (layout == Layout.HOSTS) {
                        plan.hosts().narrowed(system).forEach(more -> jobs.add(new Job(system, layout, forced, more)));
                    } else if (system == Contender.RATISCLIENT && system.can(layout, forced)) {
                        plan.outstanding().forEach(width -> jobs.add(new Job(system, layout, forced, ofRatis(width))));
                    } else if (system.can(layout, forced)) {
                        jobs.add(new Job(system, layout, forced, List.of()));
                    }
                }
            }
            if (first && plan.kills() > 0 && plan.killed().contains(system) && system.can(Layout.PROCESSES, true)) {
                jobs.add(new Job(system, Layout.PROCESSES, true, List.of("--kills", String.valueOf(plan.kills()))));
            }
        }
        return jobs;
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

    private List<Cell> measure(Job job) throws IOException, InterruptedException {
        final long parts = job.layout() == Layout.HOSTS ? plan.hosts().links().size() : 1;
        final long limitNs =
            TimeUnit.MINUTES.toNanos(parts * MAX_JOB_MINUTES) + MAX_WARM_UPS * plan.warmCapNs(job.layout())
                + 2L * plan.rates().size() * plan.rateNs();
        return Attempts.leastDisturbed(job.toString(), job.layout() == Layout.HOSTS ? 0 : plan.retries(),
            () -> runner.isEnding() ? List.of()
                : runner.run(job.toString(), limitNs, (scratch, memory) -> command(job, scratch, memory)));
    }

    private List<String> command(Job job, Path scratch, Path memory) {
        final List<String> options = new ArrayList<>();
        if (job.layout() == Layout.HOSTS) {
            // The files of performance data are named by process ids, which isolated processes count anew.
            options.addAll(List.of("-D" + Ports.HOSTS_PROPERTY + "=true", "-XX:+PerfDisableSharedMem"));
        }
        if (plan.mtu() > 0) {
            options.add("-D" + Ports.ADDRESS_PROPERTY + '=' + OwnNetwork.ADDRESS);
        }
        if (job.layout() == Layout.HOSTS || !plan.rates().isEmpty()) {
            // A heap's first use costs page faults, which no warm-up of a few seconds gets past.
            options.add("-XX:+AlwaysPreTouch");
        }
        if (!plan.rates().isEmpty()) {
            options.add(Safepoints.option(memory));
        }
        options.addAll(Plan.parse(Stream.concat(args.stream(), job.options().stream()).toList()).jvmOptions());
        final List<String> command = JobRunner.jvm(Measure.class, job.system(), options, scratch, memory);
        command.addAll(Plan.narrowed(args, job.system(), job.layout(), job.forced()));
        command.addAll(List.of("--kills", "0"));
        command.addAll(job.options());
        if (plan.mtu() > 0) {
            return OwnNetwork.around(command, plan.mtu());
        }
        return job.layout() == Layout.HOSTS ? Hosts.isolated(command) : command;
    }
}
