package io.balsa.benchmarks.rig.scenarios;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;

import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.peers.Board;
import io.balsa.benchmarks.rig.peers.Setting;
import io.balsa.benchmarks.rig.plan.Emulation;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.harness.EmulatedDisk;
import io.balsa.harness.EmulatedDisks;

/** Sets the members' disks and state machines for a sample, and labels its cell. Between samples both are calm. */
final class Emulator {
    private final Subject subject;
    private final Board board;
    private final List<EmulatedDisk> disks;

    Emulator(Emulation calm, Setting setting, Subject subject) throws IOException {
        this.subject = subject;
        board = new Board(setting);
        disks = calm.hasDisks() ? EmulatedDisks.inherited() : List.of();
        if (calm.hasDisks() && disks.isEmpty()) {
            throw new IllegalStateException("this process has no emulated disks: start it through benchmarks/bin/rig");
        }
        disks.forEach(disk -> disk.slow(Duration.ofNanos(calm.forceNs())));
    }

    /** Takes a sample. All systems get the same stalls in the same {@code round}, counted in their own forces. */
    Cell during(Emulation emulation, int round, Callable<Cell> sample) throws Exception {
        final long stallsBefore = stallCount();
        board.setApplyNs(emulation.applyNs());
        if (emulation.hasStalls()) {
            final SplittableRandom seeds = new SplittableRandom((emulation.seed() << 20) + round);
            for (int id = 0; id < disks.size(); id++) {
                if (emulation.stalled().includes(id, subject.leader())) {
                    disks.get(id).stall(emulation.oneIn(), Duration.ofNanos(emulation.stallNs()), seeds.nextLong());
                }
            }
        }
        final Cell cell = sample.call().under(emulation);
        disks.forEach(EmulatedDisk::stopStalls);
        board.setApplyNs(0);
        return emulation.hasStalls() ? cell.with(Map.of("stallsInTurn", (double) (stallCount() - stallsBefore))) : cell;
    }

    /**
     * Fails unless each of some writes, made one after the other, forces a majority of the disks. A build that forces
     * in a way which the emulation misses would pass for a fast one.
     */
    void requireForces(int writes, Callable<?> makeWrites) throws Exception {
        if (disks.isEmpty()) {
            return;
        }
        final long before = forceCount();
        makeWrites.call();
        final long forces = forceCount() - before;
        if (forces < writes * (Subject.NODES / 2 + 1L)) {
            throw new IllegalStateException("the emulated disks saw only " + forces + " forces for " + writes
                + " writes: measure this build without --disk-us");
        }
    }

    private long forceCount() {
        return disks.stream().mapToLong(EmulatedDisk::forces).sum();
    }

    private long stallCount() {
        return disks.stream().mapToLong(EmulatedDisk::stallCount).sum();
    }
}
