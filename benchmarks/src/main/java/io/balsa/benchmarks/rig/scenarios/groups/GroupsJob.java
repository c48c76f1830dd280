package io.balsa.benchmarks.rig.scenarios.groups;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.balsa.benchmarks.rig.jobs.JobRunner;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Setting;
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
    public static Results runAll(GroupsPlan plan, List<Contender> systems, List<String> words)
        throws IOException, InterruptedException {
        final JobRunner runner = new JobRunner(Files.createDirectories(plan.dir));
        final List<Contender> order = new ArrayList<>(systems);
        final List<Cell> cells = new ArrayList<>();
        for (int repeat = 1; repeat <= plan.repeats; repeat++) {
            Collections.shuffle(order);
            for (int i = 0; i < order.size() && !runner.isEnding(); i++) {
                final Contender system = order.get(i);
                System.err.printf(Locale.ROOT, "start %d of %d: %s%n", repeat, plan.repeats, system);
                cells.addAll(runner.run(system.toString(), GroupsPlan.ns(plan.plannedSeconds() + SPARE_SECONDS),
                    (disk, memory) -> Launch.of(JobRunner.jvm(GroupsJob.class, system, plan.jobOptions(), disk, memory))
                        .with(system).with(words).words()));
            }
        }
        return new Results(cells);
    }

    /** Arguments: the directory on disk, the one in memory, the system, and the rig's command line. */
    @SuppressWarnings("CatchAndPrintStackTrace") // the process halts before a handler would print it
    public static void main(String[] args) {
        Logger.getLogger("").setLevel(Level.SEVERE); // of libraries
        int status = 1;
        try {
            GroupsPlan.parse(List.of(args).subList(3, args.length)).measure(Contender.named(args[2]),
                new Setting(Path.of(args[0]), Path.of(args[1]), true, false, false, 0, 0),
                cell -> System.out.println(cell.line()));
            status = 0;
        } catch (Exception | Error e) {
            e.printStackTrace();
        } finally {
            Runtime.getRuntime().halt(status); // the members end with the process
        }
    }
}
