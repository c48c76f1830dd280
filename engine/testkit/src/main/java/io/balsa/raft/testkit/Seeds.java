package io.balsa.raft.testkit;

import java.util.Locale;
import java.util.function.Consumer;

import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.ParallelSeeds;
import io.balsa.raft.testkit.internal.SimCluster;

/** Plays many seeds of a simulation, on all processors, and adds up what happened. */
public final class Seeds {
    private final Simulation<?> simulation;
    private final Consumer<String> progress;
    private final long startNs = System.nanoTime();
    private Totals totals = new Totals(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    private Seeds(Simulation<?> simulation, Consumer<String> progress) {
        this.simulation = simulation;
        this.progress = progress;
    }

    /**
     * Sums the {@linkplain SimReport reports} of many runs.
     *
     * @param faults      injected faults, including lost frames
     * @param operations  answers to clients that were checked
     * @param unknown     commands whose outcome their clients never learnt
     * @param snapshots   snapshots taken
     * @param installed   snapshots received in full from another node
     * @param goneOn      how often a snapshot transfer resumed after a loss
     * @param handedOver  how often a new leader resumed another leader's snapshot transfer
     * @param cutShort    snapshots that were partly received when the receiving process ended
     * @param changes     completed changes of members
     * @param successions requested hand-overs of leadership that succeeded
     */
    public record Totals(long seeds, long events, long virtualNs, long elections, long committed, long faults,
                         long operations, long unknown, long snapshots, long installed, long goneOn,
                         long handedOver, long cutShort, long changes, long successions) {
        private Totals plus(SimReport run) {
            return new Totals(seeds + 1, events + run.events(), virtualNs + run.virtualNs(),
                elections + run.elections(), committed + run.committed(),
                faults + run.faults() + run.framesLost(),
                operations + run.acknowledged() + run.rejected() + run.reads() + run.readsRefused(),
                unknown + run.indeterminate(), snapshots + run.snapshots(), installed + run.installed(),
                goneOn + run.goneOn(), handedOver + run.handedOver(), cutShort + run.cutShort(),
                changes + run.changes(), successions + run.successions());
        }

        private String perSecond(double seconds) {
            return String.format(Locale.ROOT, "%,d seeds (%.1f/s), %,d events (%,.0f/s), %,d s of virtual time, "
                + "%,d elections, %,d entries committed, %,d faults injected, %,d answers checked, %,d unknown, "
                + "%,d snapshots taken, %,d installed (%,d times gone on after a loss, %,d times by a new leader, "
                + "%,d cut short)" + (changes > 0 ? ", %,d changes of members, %,d leaders handed over" : ""),
                seeds, seeds / seconds, events, events / seconds, virtualNs / 1_000_000_000, elections, committed,
                faults, operations, unknown, snapshots, installed, goneOn, handedOver, cutShort,
                changes, successions);
        }
    }

    /**
     * Plays {@code count} seeds from {@code first} on, and stops at the first failure.
     *
     * @param progress receives a line with the totals at intervals, and at the end
     * @throws Violation with the failed seed's transcript, its page, and the command that replays it
     */
    public static Totals play(Simulation<?> simulation, long first, long count, Consumer<String> progress)
        throws InterruptedException {
        return new Seeds(simulation, progress).play(first, Math.toIntExact(count));
    }

    /**
     * Plays the seeds 1 to {@code count}, or to N with {@code -Dseeds=N}, and prints the progress. With
     * {@code -Dseed=N} it plays that seed alone, prints its last events and writes its page.
     *
     * @throws Violation as {@link #play}
     */
    public static void playOrReplay(Simulation<?> simulation, long count) throws InterruptedException {
        final Long seed = Long.getLong("seed");
        if (seed == null) {
            play(simulation, 1, Long.getLong("seeds", count), System.out::println);
        } else {
            final Replay replay = simulation.record(seed);
            System.out.println(replay.transcript() + "\n" + replay.page().publish());
            simulation.run(seed);
        }
    }

    private Totals play(long first, int count) throws InterruptedException {
        try {
            ParallelSeeds.play(first, count, this::playOne, simulation.replay(), () -> report("... "));
        } finally {
            report("");
        }
        return totals;
    }

    private Void playOne(long seed) {
        try {
            add(SimCluster.playFitting(simulation, seed, false, SimCluster::run));
        } catch (Throwable broken) {
            final Replay replay = simulation.record(seed);
            throw new Violation(replay.transcript() + "\n\nseed " + seed + " broke: " + broken.getMessage()
                + "\nreplay: " + simulation.replay().apply(seed) + "\n" + replay.publishAfterFailure(), broken);
        }
        return null;
    }

    private synchronized void add(SimReport run) {
        totals = totals.plus(run);
    }

    private synchronized void report(String prefix) {
        progress.accept(prefix + totals.perSecond((System.nanoTime() - startNs) / 1e9));
    }
}
