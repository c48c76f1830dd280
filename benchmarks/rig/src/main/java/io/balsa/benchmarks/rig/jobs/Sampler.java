package io.balsa.benchmarks.rig.jobs;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

import io.balsa.benchmarks.rig.load.Caller;
import io.balsa.benchmarks.rig.load.CatchUp;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Load;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.peers.Board;
import io.balsa.benchmarks.rig.peers.OwnNetwork;
import io.balsa.benchmarks.rig.peers.Ports;
import io.balsa.benchmarks.rig.peers.Setting;
import io.balsa.benchmarks.rig.plan.Build;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.benchmarks.rig.watch.Device;
import io.balsa.benchmarks.rig.watch.KernelCalls;
import io.balsa.benchmarks.rig.watch.Machine;
import io.balsa.harness.Launch;
import org.HdrHistogram.Histogram;

/** Takes the samples of a measuring process, and keeps the work that they cause within its own turns. */
public final class Sampler {
    /** The call that restarts the stages is internal, so a baseline may lack it. */
    private static final boolean HAS_STAGES = !Boolean.getBoolean(Build.IS_BASELINE);
    /** After a wait, caches are cold and congestion windows small. */
    private static final long SETTLE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int FURTHER_BYTES = 64;
    /** About what a log adds to a command. */
    private static final int ENTRY_BYTES = 48;
    private static final int QUIET_MS = 25;
    /** The kernel reports a process's time in steps of this length. */
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MAX_DEFERRED_NS = TimeUnit.SECONDS.toNanos(2);

    private final Subject subject;
    private final Setting setting;
    private final int nodes;
    private final Board board;
    private final Device device;
    private final CatchUp catchUp;
    /** Tells whether a sample has just waited for its deferred work. */
    private boolean quiet;
    /** About what one member has logged in the last sample. */
    private long loggedBytes = FreePages.MAX_BYTES;

    /** The caller's slots belong to the {@code groups} in rotation. */
    public Sampler(Subject subject, Caller caller, Setting setting, int groups, int nodes) throws IOException {
        this.subject = subject;
        this.setting = setting;
        this.nodes = nodes;
        board = new Board(setting);
        device = Device.under(setting.dir());
        final Command[] further = Command.some(groups, FURTHER_BYTES);
        catchUp = new CatchUp(() -> board.applied(subject, groups), () -> {
            caller.writeOnce(further, groups);
            return further;
        }, System::nanoTime);
    }

    /** Finishes this turn's work, and returns at the start of the next turn. */
    public void nextTurn() throws Exception {
        if (!quiet) {
            // The next sample then begins with an interval of trimming.
            final long clockNs = board.clockNs(System.nanoTime());
            board.stopClock(setting.trims() ? clockNs - clockNs % setting.trimNs() : clockNs);
            awaitMembers();
            awaitQuiet();
        }
        if (!setting.forced() && !setting.trims()) {
            // The kernel would write these pages back in another's turn. A trimmed log is deleted before that.
            Launch.of("sync", "-f", setting.dir()).succeeds();
        }
        board.setWaiting(true);
        Turn.awaitNext(subject::rest);
        board.setWaiting(false);
        quiet = false;
    }

    /** Lets snapshots fall due for the rest of this turn, whose load is no sample. */
    public void resumeSnapshots() {
        quiet = false;
        board.startClock(System.nanoTime());
    }

    /** Returns when all members have applied the answered commands, and throws if one stays behind. */
    public void awaitMembers() throws Exception {
        catchUp.await();
    }

    /** Measures a load. The time includes a lagging member's, and CPU and bytes include all deferred work. */
    public Cell sample(Map<String, String> circumstances, Load load, int commandBytes, long ns) throws Exception {
        FreePages.touch(setting.dir(), loggedBytes);
        load.run(SETTLE_NS);
        if (HAS_STAGES) {
            subject.restartStages();
        }
        final OptionalLong writtenBytes = device.writtenBytes();
        final long udpReads = KernelCalls.udpReads();
        final long clockNs = board.clockNs(System.nanoTime());
        final Reading before = read();
        board.startClock(System.nanoTime());
        final Histogram reused = load.run(ns);
        board.stopClock(clockNs + ns);
        final Reading answered = read();
        final Histogram latencies = reused.copy();
        final long count = Math.max(1, latencies.getTotalCount());
        final double readsPer1000 = 1e3 * (KernelCalls.udpReads() - udpReads) / count;
        final boolean lagged = catchUp.await();
        final Reading checked = read();
        final Reading applied = lagged ? checked : answered;
        final Reading done = awaitQuiet().orElse(checked);
        quiet = true;
        loggedBytes = count * (commandBytes + ENTRY_BYTES);
        final long cpuNs = applied.cpuNs() - before.cpuNs() + done.cpuNs() - checked.cpuNs();
        return Cell.of(circumstances, latencies, before.machine, applied.machine, applied.otherNs - before.otherNs)
            .with(Map.of("cpuUsPerOp", cpuNs / 1e3 / count, "lagMs", applied.msSince(answered),
                "deferredMs", done.msSince(checked)))
            .with(Ports.host(0).equals(OwnNetwork.ADDRESS) ? Map.of(KernelCalls.UDP_READS, readsPer1000) : Map.of())
            .with(device.figureSince(writtenBytes, nodes, count)).with(HAS_STAGES ? subject.stages() : List.of());
    }

    /** Waits until the system's processes and the disk are idle. Returns the end of their work, if they had any. */
    private Optional<Reading> awaitQuiet() throws IOException, InterruptedException {
        Optional<Reading> end = Optional.empty();
        board.setWaiting(true);
        subject.rest();
        for (final long startNs = System.nanoTime(); System.nanoTime() - startNs < MAX_DEFERRED_NS;) {
            final OptionalLong writtenBytes = device.writtenBytes();
            final Reading before = read();
            TimeUnit.MILLISECONDS.sleep(QUIET_MS);
            final Reading after = read();
            if (after.cpuNs() - before.cpuNs() <= TICK_NS && device.writtenBytes().equals(writtenBytes)
                && !device.isBusy()) {
                break;
            }
            end = Optional.of(after);
        }
        board.setWaiting(false);
        return end;
    }

    private Reading read() {
        return new Reading(Machine.now(), subject.otherCpuNs());
    }

    private record Reading(Machine machine, long otherNs) {
        long cpuNs() {
            return machine.ownNs() + otherNs;
        }

        double msSince(Reading earlier) {
            return (machine.atNs() - earlier.machine.atNs()) / 1e6;
        }
    }
}
