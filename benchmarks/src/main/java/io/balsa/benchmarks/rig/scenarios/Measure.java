package io.balsa.benchmarks.rig.scenarios;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

import io.balsa.benchmarks.rig.load.BlockingCallers;
import io.balsa.benchmarks.rig.load.Caller;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Floors;
import io.balsa.benchmarks.rig.load.Load;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.load.Timeline;
import io.balsa.benchmarks.rig.load.WarmUp;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Layout;
import io.balsa.benchmarks.rig.peers.Processes;
import io.balsa.benchmarks.rig.peers.Setting;
import io.balsa.benchmarks.rig.peers.SnapshotRequests;
import io.balsa.benchmarks.rig.peers.Trimming;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.benchmarks.rig.scenarios.links.HostsMeasure;
import io.balsa.benchmarks.rig.watch.Device;
import io.balsa.benchmarks.rig.watch.Machine;
import io.balsa.benchmarks.rig.watch.Watch;
import io.balsa.mmap.MmapConfig;
import org.HdrHistogram.Histogram;

/**
 * The measuring process: one system, started once, all loads and sizes one after the other, or its leader killed again
 * and again; a line on standard output for each figure. {@link Rig} starts it.
 */
final class Measure {
    private static final long SETTLE_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int RECOVERY_SECONDS = 5;
    private static final int IDLE_SECONDS = 8;
    private static final int WARM_WIDTH = 64;
    /** A further size runs mostly the code that the first has warmed. */
    private static final int LATER_WARM_UPS_SHORTER = 3;
    /** After so many segments of the default size, Balsa's log has freed some, and begun others since. */
    private static final int AGEING_SEGMENTS = 5;
    private static final int AGEING_COMMAND_BYTES = 1024;
    private static final long MAX_AGEING_NS = TimeUnit.MINUTES.toNanos(1);

    private final Contender contender;
    private final Plan plan;
    private final Setting setting;
    /** The figures of the last warm-up. */
    private Map<String, Double> warmed = Map.of();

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
        final Setting setting = new Setting(Path.of(args[0]), Path.of(args[1]), plan.forced(), kill, false,
            plan.trimNs(), system == Contender.BATCHED ? plan.batchNs() : 0);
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
        Runtime.getRuntime().halt(status); // what a library left running must not keep the next one waiting
    }

    private void floors() throws Exception {
        for (int figure = 0; figure < plan.rounds() * plan.sizes().size(); figure++) {
            final int bytes = plan.sizes().get(figure % plan.sizes().size());
            final long warmNs = plan.warmNs() / 2;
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
                    disks.atRate(plan.sizes().getFirst(), rate, plan.rateSettleNs());
                    final Machine before = Machine.now();
                    final Timeline timeline = disks.atRate(plan.sizes().getFirst(), rate, plan.rateNs());
                    print(openLoopCell(rate, timeline, 0, before, 0));
                }
            }
        }
    }

    private void loads() throws Exception {
        final Subject subject = contender.subject(plan.layout(), setting);
        final Caller caller = new Caller(subject);
        start(subject, caller);
        if (plan.startsCold()) {
            openLoops(subject, caller, caller.writes(Command.all(plan.sizes().getFirst())));
        }
        if (setting.trims()) {
            SnapshotRequests.make(setting, setting.trimNs());
            age(subject, caller);
        }
        for (int bytes : plan.sizes()) {
            writes(subject, caller, bytes);
        }
        SnapshotRequests.withdraw(setting);
        if (!plan.writesOnly()) {
            afterWrites(subject, caller);
        }
        closeWithin(subject, 5);
    }

    private void afterWrites(Subject subject, Caller caller) throws Exception {
        final boolean sockets = plan.layout() == Layout.SOCKETS;
        if ((plan.reads() || sockets) && contender.hasReads()) {
            warmAndMeasure(subject, caller, Cell.Kind.READ, subject::read);
        }
        if (sockets && contender.hasPing()) {
            warmAndMeasure(subject, caller, Cell.Kind.PING, subject::ping);
        }
        if (sockets) {
            idle(subject);
        }
    }

    /** Takes the log through several segments. Short commands would need longer for that than a warm-up lasts. */
    private void age(Subject subject, Caller caller) throws Exception {
        final IntFunction<Load> closed = closedWrites(subject, caller, Command.all(AGEING_COMMAND_BYTES));
        final int widest = Math.max(WARM_WIDTH, Collections.max(plan.outstanding()));
        final long untilNs = System.nanoTime() + MAX_AGEING_NS;
        long left = (long) AGEING_SEGMENTS * MmapConfig.defaults().segmentBytes();
        // The load widens step by step, since a cold leader that is flooded can miss its heartbeats.
        for (int width = 1; left > 0 && System.nanoTime() - untilNs < 0; width = Math.min(2 * width, widest)) {
            left -= closed.apply(width).run(SETTLE_NS).getTotalCount() * AGEING_COMMAND_BYTES;
        }
        if (left > 0) {
            System.err.printf(Locale.ROOT, "rig: %s is %d MiB short of an aged log after a minute, so its figures may "
                + "be those of a young one%n", contender, left >> 20);
        }
    }

    private static IntFunction<Load> closedWrites(Subject subject, Caller caller, Command[] commands) {
        final Caller.Operation write = caller.writes(commands);
        return width -> subject.blockingWrite()
            .<Load>map(blocking -> new BlockingCallers(width,
                (thread, number) -> blocking.accept(commands[(thread + number) & (commands.length - 1)])))
            .orElse(ns -> caller.closedLoop(write, width, ns));
    }

    private void writes(Subject subject, Caller caller, int bytes) throws Exception {
        final Command[] commands = Command.all(bytes);
        final IntFunction<Load> closed = closedWrites(subject, caller, commands);
        final boolean first = bytes == plan.sizes().getFirst();
        warmUp(closed, subject.writesAtLeader(bytes), first ? 1 : LATER_WARM_UPS_SHORTER);
        closedLoops(subject, Cell.Kind.WRITE, bytes, closed);
        if (first && !plan.startsCold()) {
            openLoops(subject, caller, caller.writes(commands));
        }
    }

    private void openLoops(Subject subject, Caller caller, Caller.Operation write) throws Exception {
        for (int rate : plan.rates()) {
            System.out.println(Watch.REQUEST);
            if (!plan.startsCold()) {
                System.gc(); // moves what the start left behind out of the young generation, as a long life would
            }
            if (plan.snapshotNs() > 0) {
                SnapshotRequests.make(setting, plan.snapshotNs());
            }
            if (!plan.startsCold()) {
                caller.openLoop(write, new Timeline(System.nanoTime(), rate, plan.rateSettleNs()));
            }
            final Machine before = Machine.now();
            final long otherNs = subject.otherCpuNs();
            final Timeline timeline = new Timeline(System.nanoTime() + Timeline.LEAD_NS, rate, plan.rateNs());
            final int unsent = caller.openLoop(write, timeline);
            if (plan.snapshotNs() > 0) {
                SnapshotRequests.withdraw(setting);
            }
            print(openLoopCell(rate, timeline, unsent, before, subject.otherCpuNs() - otherNs).with(warmed)
                .with(trimmed()));
        }
    }

    /** Also leaves the timeline for {@link Rig}, which sets it beside what it has watched. */
    private Cell openLoopCell(int rate, Timeline timeline, int unsent, Machine before, long otherCpuNs)
        throws IOException {
        final Machine after = Machine.now();
        timeline.writeTo(setting.memory());
        final double answeredPerSecond = (timeline.count() - unsent) * 1e9 / (after.atNs() - timeline.span().fromNs());
        return Cell.of(Cell.circumstances(contender, plan, Cell.Kind.RATE, plan.sizes().getFirst(), rate),
            timeline.histogram(), before, after, otherCpuNs)
            .with(Map.of("opsPerSecond", answeredPerSecond, "unsent", (double) unsent, "seconds", plan.rateNs() / 1e9));
    }

    private void warmAndMeasure(Subject subject, Caller caller, Cell.Kind kind, Caller.Operation operation)
        throws Exception {
        final IntFunction<Load> closed = width -> ns -> caller.closedLoop(operation, width, ns);
        warmUp(closed, Optional.empty(), 1);
        closedLoops(subject, kind, plan.sizes().getFirst(), closed);
    }

    private void closedLoops(Subject subject, Cell.Kind kind, int bytes, IntFunction<Load> closed) throws Exception {
        for (int round = 0; round < plan.rounds(); round++) {
            for (int width : plan.outstanding()) {
                measure(subject, kind, bytes, width, closed.apply(width));
            }
        }
    }

    /** Adds a wide load to those of the plan, since a narrow one alone makes too few calls for the compiler. */
    private void warmUp(IntFunction<Load> closed, Optional<Load> atLeader, int shorter) throws Exception {
        final Set<Integer> widths = new TreeSet<>(plan.outstanding());
        widths.add(WARM_WIDTH);
        final WarmUp warmUp = new WarmUp(plan.warmNs(plan.layout()) / shorter, plan.warmCapNs(plan.layout()) / shorter);
        warmUp.run(Stream.concat(widths.stream().map(closed::apply), atLeader.stream()).toList());
        warmed = warmUp.figures();
    }

    private void idle(Subject subject) throws InterruptedException {
        TimeUnit.SECONDS.sleep(RECOVERY_SECONDS);
        final long fromNs = System.nanoTime();
        final long cpuNs = subject.otherCpuNs();
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        print(Cell.ofIdle(Cell.circumstances(contender, plan, Cell.Kind.IDLE, plan.sizes().getFirst(), 0),
            100.0 * (subject.otherCpuNs() - cpuNs) / (System.nanoTime() - fromNs)));
    }

    private void start(Subject subject, Caller caller) throws Exception {
        final int bytes = plan.sizes().getFirst();
        final long startNs = System.nanoTime();
        subject.start(caller);
        final long firstNs = caller.firstAnswer(caller.writes(Command.all(bytes)));
        print(Cell.of(Cell.circumstances(contender, plan, Cell.Kind.START, bytes, 1), (firstNs - startNs) / 1e6));
    }

    private void measure(Subject subject, Cell.Kind kind, int bytes, int amount, Load load) throws Exception {
        load.run(SETTLE_NS);
        subject.restartStages();
        final Device device = Device.under(setting.dir());
        final OptionalLong writtenBytes = device.writtenBytes();
        final Machine before = Machine.now();
        final long otherNs = subject.otherCpuNs();
        final Histogram latencies = load.run(plan.measureNs());
        final Machine after = Machine.now();
        final Cell cell = Cell.of(Cell.circumstances(contender, plan, kind, bytes, amount), latencies, before, after,
            subject.otherCpuNs() - otherNs)
            .with(device.figureSince(writtenBytes, contender.nodes(), latencies.getTotalCount()))
            .with(subject.stages()).with(warmed).with(kind == Cell.Kind.WRITE ? trimmed() : Map.of());
        final Optional<Load> atLeader = subject.writesAtLeader(bytes);
        print(kind == Cell.Kind.WRITE && amount == 1 && atLeader.isPresent() ? beside(cell, atLeader.get()) : cell);
    }

    /** Returns the figure that marks a cell whose logs were trimmed. */
    private Map<String, Double> trimmed() {
        if (!setting.trims()) {
            return Map.of();
        }
        SnapshotRequests.requireServed(setting);
        return Map.of(Trimming.FIGURE, setting.trimNs() / 1e9);
    }

    /** Adds the latency of a caller in the leader. It is taken at once, since a disk's speed drifts within a run. */
    private Cell beside(Cell remote, Load atLeader) throws Exception {
        atLeader.run(SETTLE_NS);
        final double p50us = atLeader.run(plan.measureNs()).getValueAtPercentile(50) / 1e3;
        return remote.with(Map.of("atLeader.p50us", p50us, "overLeader.p50us", remote.number("p50us") - p50us));
    }

    private void failovers() throws Exception {
        final int bytes = plan.sizes().getFirst();
        final Processes processes = contender.processes(setting);
        final Subject subject = contender.subject(setting, processes);
        final Caller caller = new Caller(subject);
        start(subject, caller);
        final Caller.Operation write = caller.writes(Command.all(bytes));
        for (int kill = 0; kill < plan.kills(); kill++) {
            TimeUnit.SECONDS.sleep(RECOVERY_SECONDS);
            caller.firstAnswer(write);
            final int leader = subject.leader();
            final long killNs = System.nanoTime();
            processes.kill(leader);
            final long firstNs = caller.firstAnswer(write);
            print(Cell.of(Cell.circumstances(contender, plan, Cell.Kind.FAILOVER, bytes, 1),
                (firstNs - killNs) / 1e6));
            TimeUnit.SECONDS.sleep(contender.secondsUntilRestart());
            processes.start(leader);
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

    private static void print(Cell cell) {
        System.out.println(cell.line());
    }
}
