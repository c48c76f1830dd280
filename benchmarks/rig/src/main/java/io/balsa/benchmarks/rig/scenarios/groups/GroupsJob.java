package io.balsa.benchmarks.rig.scenarios.groups;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.balsa.benchmarks.rig.jobs.Job;
import io.balsa.benchmarks.rig.jobs.JobRunner;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.OwnNetwork;
import io.balsa.benchmarks.rig.peers.Ports;
import io.balsa.benchmarks.rig.peers.Setting;
import io.balsa.benchmarks.rig.plan.Build;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.benchmarks.rig.reports.Results;
import io.balsa.harness.Launch;

/** Runs each start of a {@link GroupsPlan} in a measuring process of its own. */
public final class GroupsJob {
    /** A start is ended when it exceeds its plan by this much. */
    private static final int SPARE_SECONDS = 300;

    private GroupsJob() {
    }

    /** Shuffles the systems within each repeat. The processes get the {@code words} that the plan was parsed from. */
    public static void runAll(GroupsPlan plan, List<Contender> systems, List<String> words, Consumer<Results> report)
        throws IOException, InterruptedException {
        Build.obstacle(plan.baselines()).ifPresent(JobRunner::refuse);
        JobRunner.prepareFolder(plan.dir).ifPresent(JobRunner::refuse);
        final List<String> options = new ArrayList<>(plan.jobOptions());
        if (plan.mtu() > 0) {
            OwnNetwork.obstacle(plan.mtu()).ifPresent(JobRunner::refuse);
            options.add("-D" + Ports.ADDRESS_PROPERTY + '=' + OwnNetwork.ADDRESS);
        }
        final JobRunner runner = new JobRunner(plan.dir, new Random());
        final List<Cell> cells = new ArrayList<>();
        for (int repeat = 1; repeat <= plan.repeats; repeat++) {
            System.err.printf(Locale.ROOT, "start %d of %d%n", repeat, plan.repeats);
            for (Contender system : runner.shuffled(systems)) {
                // Only the builds of one system take turns: a peer's hundreds of threads are never idle.
                final List<Job> jobs = Build.of(system, plan.baselines()).stream()
                    .map(build -> new Job(system + build.suffix(), GroupsJob.class, system, "", build,
                        memory -> options, Launch.of(system).with(words).words(),
                        command -> plan.mtu() > 0 ? OwnNetwork.around(command, plan.mtu()) : command, false))
                    .toList();
                cells.addAll(runner.run(jobs, GroupsPlan.ns(plan.plannedSeconds() + SPARE_SECONDS)));
            }
        }
        report.accept(new Results(cells));
        runner.exitIfAnyAlwaysFailed();
    }

    /** Arguments: the directory on disk, the one in memory, the system, and the rig's command line. */
    @SuppressWarnings("CatchAndPrintStackTrace") // the process halts before a handler would print it
    public static void main(String[] args) {
        Logger.getLogger("").setLevel(Level.SEVERE); // of libraries
        int status = 1;
        try {
            GroupsPlan.parse(List.of(args).subList(3, args.length)).measure(Contender.named(args[2]),
                new Setting(Path.of(args[0]), Path.of(args[1]), true, Setting.Kills.NONE, false, 0, 0),
                cell -> System.out.println(cell.line()));
            status = 0;
        } catch (Exception | Error e) {
            e.printStackTrace();
        } finally {
            Runtime.getRuntime().halt(status); // the members end with the process
        }
    }
}
