package io.balsa.benchmarks.rig.scenarios;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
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
import io.balsa.benchmarks.rig.peers.HeapRequests;
import io.balsa.benchmarks.rig.peers.Layout;
import io.balsa.benchmarks.rig.peers.Setting;
import io.balsa.benchmarks.rig.peers.SnapshotRequests;
import io.balsa.benchmarks.rig.peers.Trimming;
import io.balsa.benchmarks.rig.plan.Emulation;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.reports.Attempts;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.benchmarks.rig.reports.RowName;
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
    private static final int PROVING_WRITES = 32;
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
    private final Emulator emulator;
    /** The figures of the last warm-up. */
    private Map<String, Double> warmed = Map.of();

    Loads(Plan plan, Setting setting, Subject subject, Caller caller, Emulator emulator) throws IOException {
        contender = plan.systems().getFirst();
        this.plan = plan;
        this.setting = setting;
        this.subject = subject;
        this.caller = caller;
        this.emulator = emulator;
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
        if (plan.keys() > 0 && plan.layout() == Layout.PROCESSES) {
            sampler.nextTurn();
            heaps();
        }
        sampler.nextTurn(); // to close, which would otherwise part the last neighbours
    }

    private void writes() throws Exception {
        if (plan.startsCold()) {
            coldOpenLoops();
        }
        final Command[] proving = Command.some(PROVING_WRITES, plan.sizes().getFirst());
        emulator.requireForces(proving.length, () -> {
            caller.writeOnce(proving, 1);
            return proving;
        });
        WarmUp.favourCompilers(true);
        if (setting.trims()) {
            SnapshotRequests.make(setting, setting.trimNs());
            age();
        }
        final Stream<Load> closed = plan.sizes().stream().flatMap(bytes -> Stream.concat(
            warmWidths().mapToObj(closedWrites(Command.all(bytes))), subject.writesAtLeader(bytes).stream()));
        warmUp(Stream.concat(closed, warmingForOpenLoops()));
        for (int bytes : plan.sizes()) {
            for (Emulation emulation : plan.emulations()) {
                closedLoops(Cell.Kind.WRITE, bytes, emulation, closedWrites(Command.all(bytes)));
                if (bytes == plan.sizes().getFirst() && !plan.startsCold()) {
                    for (long snapshotNs : plan.snapshotsNs()) {
                        openLoops(emulation, snapshotNs);
                    }
                }
            }
        }
        SnapshotRequests.withdraw(setting);
    }

    /** Takes the log through several segments. Short commands would need longer for that than a warm-up lasts. */
    private void age() throws Exception {
        final IntFunction<Load> closed = closedWrites(Command.all(AGEING_COMMAND_BYTES));
        final int widest = warmWidths().max().orElseThrow();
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

    private Caller.Operation openWrites() {
        return caller.writes(Command.all(plan.sizes().getFirst()));
    }

    /** Hands single commands over as an open loop does, which for a blocking call starts a thread each time. */
    private Stream<Load> warmingForOpenLoops() {
        final Caller.Operation write = openWrites();
        return plan.rates().isEmpty() ? Stream.empty() : Stream.of(ns -> caller.closedLoop(write, 1, ns));
    }

    /** Gives each rate a single turn, which neither settles nor is repeated in this JVM. */
    private void coldOpenLoops() throws Exception {
        final Caller.Operation write = openWrites();
        for (int rate : plan.rates()) {
            System.out.println(Watch.REQUEST);
            requestSnapshots(plan.snapshotsNs().getFirst());
            Measure.print(emulator.during(plan.emulations().getFirst(), 0, () -> openLoop(write, rate, plan.rateNs())));
            withdrawSnapshots();
        }
    }

    private void openLoops(Emulation emulation, long snapshotNs) throws Exception {
        final Caller.Operation write = openWrites();
        final long ns = plan.rateNs() / plan.rounds();
        for (int rate : plan.rates()) {
            for (int round = 0; round < plan.rounds(); round++) {
                sampler.nextTurn();
                System.out.println(Watch.REQUEST);
                if (round == 0) {
                    System.gc(); // moves what the start left behind out of the young generation, as a long life would
                    requestSnapshots(snapshotNs);
                    // The first snapshots of a large state outlast the settling below.
                    while (snapshotNs > 0 && plan.keys() > 0 && !SnapshotRequests.haveBegun(setting)) {
                        caller.closedLoop(write, 1, SETTLE_NS);
                    }
                }
                final long settleNs = Plan.rateSettleNs(round == 0 ? plan.rateNs() : ns);
                Measure.print(leastDisturbed(emulation, round, () -> {
                    caller.openLoop(write, new Timeline(System.nanoTime(), rate, plan.burst(), settleNs));
                    sampler.resumeSnapshots();
                    return openLoop(write, rate, ns);
                }).with(Cell.SNAPSHOTS, RowName.ofSnapshots(plan, snapshotNs)));
            }
            withdrawSnapshots();
        }
    }

    private void requestSnapshots(long everyNs) throws IOException {
        if (everyNs > 0) {
            SnapshotRequests.make(setting, everyNs);
        }
    }

    private void withdrawSnapshots() throws IOException {
        if (!setting.trims()) {
            SnapshotRequests.requireServed(setting);
            SnapshotRequests.withdraw(setting);
        }
    }

    private Cell openLoop(Caller.Operation write, int rate, long ns) throws Exception {
        final Machine before = Machine.now();
        final long otherNs = subject.otherCpuNs();
        final Timeline timeline = new Timeline(System.nanoTime() + Timeline.LEAD_NS, rate, plan.burst(), ns);
        final int unsent = caller.openLoop(write, timeline);
        final Cell cell =
            Measure.openLoopCell(plan, setting, rate, timeline, unsent, before, subject.otherCpuNs() - otherNs);
        sampler.awaitMembers();
        return cell.with(trimmed());
    }

    private Cell leastDisturbed(Emulation emulation, int round, Callable<Cell> sample) throws Exception {
        return Attempts.leastDisturbed(contender.toString(), plan.retries(),
            () -> List.of(emulator.during(emulation, round, sample))).getFirst().with(warmed);
    }

    private void warmAndMeasure(Cell.Kind kind, Caller.Operation operation) throws Exception {
        final IntFunction<Load> closed = width -> ns -> caller.closedLoop(operation, width, ns);
        sampler.nextTurn();
        WarmUp.favourCompilers(true);
        warmUp(warmWidths().mapToObj(closed));
        closedLoops(kind, plan.sizes().getFirst(), plan.calm(), closed);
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
    private void closedLoops(Cell.Kind kind, int bytes, Emulation emulation, IntFunction<Load> closed)
        throws Exception {
        for (int width : plan.outstanding()) {
            final Map<String, String> circumstances = Cell.circumstances(contender, plan, kind, bytes, width);
            final Load load = closed.apply(width);
            final Optional<Load> atLeader =
                kind == Cell.Kind.WRITE && width == 1 ? subject.writesAtLeader(bytes) : Optional.empty();
            for (int round = 0; round < plan.rounds(); round++) {
                sampler.nextTurn();
                final Cell cell =
                    leastDisturbed(emulation, round, () -> sampler.sample(circumstances, load, bytes, plan.measureNs()))
                        .with(kind == Cell.Kind.WRITE ? trimmed() : Map.of());
                Measure.print(atLeader.isEmpty() ? cell
                    : emulator.during(emulation, round, () -> beside(cell, atLeader.get())));
            }
            if (plan.syscalls()) {
                sampler.nextTurn();
                sampler.resumeSnapshots();
                final Cell calls = emulator.during(emulation, 0,
                    () -> Cell.of(circumstances, KernelCalls.count(load, plan.measureNs())));
                sampler.awaitMembers();
                Measure.print(calls);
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

    private void heaps() throws IOException, InterruptedException {
        for (int id = 0; id < Subject.NODES; id++) {
            Measure.print(Cell.of(Cell.circumstances(contender, plan, Cell.Kind.HEAP, plan.sizes().getFirst(), 0),
                Map.of(Cell.HEAP_MB, HeapRequests.usedBytes(id, setting) / 1e6)).with("member", String.valueOf(id))
                .under(plan.calm()));
        }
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
