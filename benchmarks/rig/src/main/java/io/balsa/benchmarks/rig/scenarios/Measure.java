package io.balsa.benchmarks.rig.scenarios;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.balsa.benchmarks.rig.load.Caller;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Floors;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.load.Timeline;
import io.balsa.benchmarks.rig.peers.Board;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Layout;
import io.balsa.benchmarks.rig.peers.Processes;
import io.balsa.benchmarks.rig.peers.Setting;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.benchmarks.rig.scenarios.links.HostsMeasure;
import io.balsa.benchmarks.rig.watch.Machine;
import io.balsa.benchmarks.rig.watch.Watch;
import org.HdrHistogram.Histogram;

/**
 * The measuring process: one system, started once, with all its {@link Loads} in turns, or its leader killed again
 * and again; a line on standard output for each figure. {@link Rig} starts it.
 */
final class Measure {
    private final Contender contender;
    private final Plan plan;
    private final Setting setting;

    private Measure(Contender contender, Plan plan, Setting setting) {
        this.contender = contender;
        this.plan = plan;
        this.setting = setting;
    }

    /** Arguments: the directory on disk, the one in memory, and those of {@link Rig} for one system. */
    public static void main(String[] args) throws Exception {
        Logger.getLogger("").setLevel(Level.SEVERE); // of libraries
        final Plan plan = Plan.parse(Arrays.asList(args).subList(2, args.length));
        final boolean kill = plan.kills() > 0;
        final Contender system = plan.systems().getFirst();
        final Setting.Kills kills =
            plan.shortTimeouts() ? Setting.Kills.SHORT_TIMEOUTS : Setting.Kills.DEFAULT_TIMEOUTS;
        final Setting setting = new Setting(Path.of(args[0]), Path.of(args[1]), plan.forced(),
            kill ? kills : Setting.Kills.NONE, false, plan.trimNs(), system == Contender.BATCHED ? plan.batchNs() : 0);
        final Measure measure = new Measure(system, plan, setting);
        int status = 0;
        try {
            if (plan.layout() == Layout.HOSTS) {
                HostsMeasure.run(plan, setting, Measure::print);
            } else if (measure.contender.isFloor()) {
                measure.floors();
            } else if (kill) {
                measure.failovers();
            } else {
                measure.loads();
            }
        } catch (Exception | LinkageError e) {
            e.printStackTrace();
            status = 1;
        }
        System.out.flush();
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly); // left by a failure
        Runtime.getRuntime().halt(status); // what a library left running must not keep the next one waiting
    }

    private void floors() throws Exception {
        for (int figure = 0; figure < plan.rounds() * plan.sizes().size(); figure++) {
            final int bytes = plan.sizes().get(figure % plan.sizes().size());
            final long warmNs = figure < plan.sizes().size() ? plan.warmNs() / 2 : 0;
            final Machine before = Machine.now();
            final Histogram latencies = contender == Contender.UDP ? Floors.udp(bytes, warmNs, plan.measureNs())
                : Floors.files(setting.dir(), contender == Contender.MAPPED, bytes, warmNs, plan.measureNs());
            print(Cell.of(Cell.circumstances(contender, plan, Cell.Kind.WRITE, bytes, 1), latencies, before,
                Machine.now(), 0));
        }
        if (contender != Contender.UDP && plan.forced() && !plan.rates().isEmpty()) {
            try (Floors.Disks disks = new Floors.Disks(setting.dir(), contender == Contender.MAPPED)) {
                for (int rate : plan.rates()) {
                    System.out.println(Watch.REQUEST);
                    disks.atRate(plan.sizes().getFirst(), rate, Plan.rateSettleNs(plan.rateNs()));
                    final Machine before = Machine.now();
                    final Timeline timeline = disks.atRate(plan.sizes().getFirst(), rate, plan.rateNs());
                    print(openLoopCell(plan, setting, rate, timeline, 0, before, 0));
                }
            }
        }
    }

    private void loads() throws Exception {
        final Subject subject = contender.subject(plan.layout(), setting);
        final Caller caller = new Caller(subject);
        final Emulator emulator = new Emulator(plan.calm(), setting, subject);
        start(subject, caller);
        new Loads(plan, setting, subject, caller, emulator).measure();
        closeWithin(subject, 5);
    }

    /** Also leaves the timeline for {@link Rig}, which sets it beside what it has watched. */
    static Cell openLoopCell(Plan plan, Setting setting, int rate, Timeline timeline, int unsent, Machine before,
                             long otherCpuNs)
        throws IOException {
        final Contender contender = plan.systems().getFirst();
        final Machine after = Machine.now();
        final Path file = timeline.writeTo(setting.memory());
        final double answeredPerSecond = (timeline.count() - unsent) * 1e9 / (after.atNs() - timeline.span().fromNs());
        return Cell.of(Cell.circumstances(contender, plan, Cell.Kind.RATE, plan.sizes().getFirst(), rate),
            timeline.histogram(), before, after, otherCpuNs)
            .with(Map.of("opsPerSecond", answeredPerSecond, "unsent", (double) unsent))
            .with(Cell.TIMELINE, file.getFileName().toString());
    }

    private void start(Subject subject, Caller caller) throws Exception {
        final int bytes = plan.sizes().getFirst();
        final long startNs = System.nanoTime();
        subject.start(caller);
        final long firstNs = caller.firstAnswer(caller.writes(Command.all(bytes)));
        print(Cell.of(Cell.circumstances(contender, plan, Cell.Kind.START, bytes, 1), (firstNs - startNs) / 1e6)
            .under(plan.calm()));
    }

    private void failovers() throws Exception {
        final int bytes = plan.sizes().getFirst();
        final Processes processes = contender.processes(setting);
        final Subject subject = contender.subject(setting, processes);
        final Caller caller = new Caller(subject);
        start(subject, caller);
        final Caller.Operation write = caller.writes(Command.all(bytes));
        final Failovers.Group group = new ProcessGroup(processes, subject, new Board(setting), caller, write);
        final Failovers failovers =
            new Failovers(group, Duration.ofSeconds(contender.secondsUntilRestart()), System::nanoTime);
        for (int kill = 0; kill < plan.kills(); kill++) {
            print(Cell.of(Cell.circumstances(contender, plan, Cell.Kind.FAILOVER, bytes, 1),
                failovers.time(kill).toNanos() / 1e6));
        }
        closeWithin(subject, 5);
    }

    /** In an orderly way; what does not end by itself ends with this process. */
    private static void closeWithin(Subject subject, int seconds) throws Exception {
        final ExecutorService thread = Executors.newSingleThreadExecutor();
        final Future<?> closed = thread.submit(() -> {
            subject.close();
            return null;
        });
        try {
            closed.get(seconds, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            System.err.printf(Locale.ROOT, "close took longer than %d s%n", seconds);
        }
    }

    static void print(Cell cell) {
        System.out.println(cell.line());
    }
}
