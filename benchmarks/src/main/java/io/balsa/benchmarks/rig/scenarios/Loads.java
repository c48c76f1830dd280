package io.balsa.benchmarks.rig.scenarios;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.benchmarks.rig.jobs.Sampler;
import io.balsa.benchmarks.rig.load.BlockingCallers;
import io.balsa.benchmarks.rig.load.Caller;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Load;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.load.Timeline;
import io.balsa.benchmarks.rig.load.WarmUp;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Layout;
import io.balsa.benchmarks.rig.peers.Setting;
import io.balsa.benchmarks.rig.peers.SnapshotRequests;
import io.balsa.benchmarks.rig.peers.Trimming;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.reports.Attempts;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.benchmarks.rig.watch.KernelCalls;
import io.balsa.benchmarks.rig.watch.Machine;
import io.balsa.benchmarks.rig.watch.Watch;
import io.balsa.mmap.MmapConfig;

/**
 * Warms a started system, and measures all sizes and widths in turns. All systems ask for their turns in the same
 * order, so that the turns of one round have the same load.
 */
final class Loads {
    private static final long SETTLE_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int BEFORE_IDLE_SECONDS = 5;
    private static final int IDLE_SECONDS = 8;
    private static final int WARM_WIDTH = 64;
    /** After so many segments of the default size, Balsa's log has freed some, and begun others since. */
    private static final int AGEING_SEGMENTS = 5;
    private static final int AGEING_COMMAND_BYTES = 1024;
    private static final long MAX_AGEING_NS = TimeUnit.MINUTES.toNanos(1);

    private final Contender contender;
    private final Plan plan;
    private final Setting setting;
    private final Subject subject;
    private final Caller caller;
    private final Sampler sampler;
    /** The figures of the last warm-up. */
    private Map<String, Double> warmed = Map.of();

    Loads(Plan plan, Setting setting, Subject subject, Caller caller) throws IOException {
        contender = plan.systems().getFirst();
        this.plan = plan;
        this.setting = setting;
        this.subject = subject;
        this.caller = caller;
        sampler = new Sampler(subject, caller, setting, 1, contender.nodes());
    }

    void measure() throws Exception {
        writes();
        final boolean sockets = plan.layout() == Layout.SOCKETS;
        if (!plan.writesOnly() && (plan.reads() || sockets) && contender.hasReads()) {
            warmAndMeasure(Cell.Kind.READ, subject::read);
        }
        if (!plan.writesOnly() && sockets) {
            if (contender.hasPing()) {
                warmAndMeasure(Cell.Kind.PING, subject::ping);
            }
            sampler.nextTurn();
            idle();
        }
        sampler.nextTurn(); // to close, which would otherwise part the last neighbours
    }

    private void writes() throws Exception {
        if (plan.startsCold()) {
            openLoops();
        }
        WarmUp.favourCompilers(true);
        if (setting.trims()) {
            SnapshotRequests.make(setting, setting.trimNs());
            age();
        }
        warmUp(plan.sizes().stream().flatMap(bytes -> Stream.concat(
            warmWidths().mapToObj(closedWrites(Command.all(bytes))), subject.writesAtLeader(bytes).stream())));
        for (int bytes : plan.sizes()) {
            closedLoops(Cell.Kind.WRITE, bytes, closedWrites(Command.all(bytes)));
            if (bytes == plan.sizes().getFirst() && !plan.startsCold()) {
                openLoops();
            }
        }
        SnapshotRequests.withdraw(setting);
    }

    /** Takes the log through several segments. Short commands would need longer for that than a warm-up lasts. */
    private void age() throws Exception {
        final IntFunction<Load> closed = closedWrites(Command.all(AGEING_COMMAND_BYTES));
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

    private IntFunction<Load> closedWrites(Command[] commands) {
        final Caller.Operation write = caller.writes(commands);
        return width -> subject.blockingWrite()
            .<Load>map(blocking -> new BlockingCallers(width,
                (thread, number) -> blocking.accept(commands[(thread + number) & (commands.length - 1)])))
            .orElse(ns -> caller.closedLoop(write, width, ns));
    }

    private void openLoops() throws Exception {
        final Caller.Operation write = caller.writes(Command.all(plan.sizes().getFirst()));
        for (int rate : plan.rates()) {
            if (!plan.startsCold()) {
                sampler.nextTurn();
                sampler.resumeSnapshots();
            }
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
            final Cell cell =
                Measure.openLoopCell(plan, setting, rate, timeline, unsent, before, subject.otherCpuNs() - otherNs);
            sampler.awaitMembers();
            Measure.print(cell.with(warmed).with(trimmed()));
        }
    }

    private void warmAndMeasure(Cell.Kind kind, Caller.Operation operation) throws Exception {
        final IntFunction<Load> closed = width -> ns -> caller.closedLoop(operation, width, ns);
        sampler.nextTurn();
        WarmUp.favourCompilers(true);
        warmUp(warmWidths().mapToObj(closed));
        closedLoops(kind, plan.sizes().getFirst(), closed);
    }

    /** Adds a wide load to those of the plan, since a narrow one alone makes too few calls for the compiler. */
    private IntStream warmWidths() {
        return IntStream.concat(plan.outstanding().stream().mapToInt(Integer::intValue), IntStream.of(WARM_WIDTH))
            .distinct().sorted();
    }

    private void warmUp(Stream<Load> loads) throws Exception {
        final WarmUp warmUp = new WarmUp(plan.warmNs(plan.layout()), plan.warmCapNs(plan.layout()));
        warmUp.run(loads.toList());
        warmed = warmUp.figures();
        WarmUp.favourCompilers(false);
    }

    /** Takes all turns of a load in a row, since a snapshot drops the log that the turn before has written. */
    private void closedLoops(Cell.Kind kind, int bytes, IntFunction<Load> closed) throws Exception {
        for (int width : plan.outstanding()) {
            final Map<String, String> circumstances = Cell.circumstances(contender, plan, kind, bytes, width);
            final Load load = closed.apply(width);
            final Optional<Load> atLeader =
                kind == Cell.Kind.WRITE && width == 1 ? subject.writesAtLeader(bytes) : Optional.empty();
            for (int round = 0; round < plan.rounds(); round++) {
                sampler.nextTurn();
                final Cell cell = Attempts.leastDisturbed(contender.toString(), plan.retries(),
                    () -> List.of(sampler.sample(circumstances, load, bytes, plan.measureNs())))
                    .getFirst().with(warmed).with(kind == Cell.Kind.WRITE ? trimmed() : Map.of());
                Measure.print(atLeader.isPresent() ? beside(cell, atLeader.get()) : cell);
            }
            if (plan.syscalls()) {
                sampler.nextTurn();
                sampler.resumeSnapshots();
                final Map<String, Double> calls = KernelCalls.count(load, plan.measureNs());
                sampler.awaitMembers();
                Measure.print(Cell.of(circumstances, calls));
            }
        }
    }

    private void idle() throws InterruptedException {
        TimeUnit.SECONDS.sleep(BEFORE_IDLE_SECONDS);
        final long fromNs = System.nanoTime();
        final long cpuNs = subject.otherCpuNs();
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        Measure.print(Cell.ofIdle(Cell.circumstances(contender, plan, Cell.Kind.IDLE, plan.sizes().getFirst(), 0),
            100.0 * (subject.otherCpuNs() - cpuNs) / (System.nanoTime() - fromNs)));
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
        sampler.resumeSnapshots();
        atLeader.run(SETTLE_NS);
        final double p50us = atLeader.run(plan.measureNs()).getValueAtPercentile(50) / 1e3;
        return remote.with(Map.of("atLeader.p50us", p50us, "overLeader.p50us", remote.number("p50us") - p50us));
    }
}
