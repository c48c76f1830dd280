package io.balsa.raft.testkit;

import java.util.Locale;
import java.util.function.Consumer;

import io.balsa.raft.testkit.checks.Violation;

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
     * What a number of runs came to.
     *
     * @param faults     strikes from outside and frames lost
     * @param operations answers to clients that were checked
     * @param unknown    commands whose outcome their clients never learnt
     * @param snapshots  taken
     * @param installed  snapshots that came from another node, whole
     * @param goneOn     transfers of a snapshot that went on where something had been lost
     * @param handedOver transfers of a snapshot that a new leader went on with
     * @param cutShort   snapshots on their way in when their process ended
     * @param changes     of the members that came to their end
     * @param successions how often a leader handed over to another one
     */
    public record Totals(long seeds, long events, long virtualNs, long elections, long committed, long faults,
                         long operations, long unknown, long snapshots, long installed, long goneOn,
                         long handedOver, long cutShort, long changes, long successions) {
        /** Of groups whose members stayed the same. */
        public Totals(long seeds, long events, long virtualNs, long elections, long committed, long faults,
                      long operations, long unknown, long snapshots, long installed, long goneOn, long handedOver,
                      long cutShort) {
            this(seeds, events, virtualNs, elections, committed, faults, operations, unknown, snapshots, installed,
                goneOn, handedOver, cutShort, 0, 0);
        }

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
     * Plays {@code count} seeds from {@code first} on and stops at the first that breaks.
     *
     * @param progress is told now and then how far it is, and at the end
     * @throws Violation with the transcript of the seed that broke, its page and how to replay it
     */
    public static Totals play(Simulation<?> simulation, long first, long count, Consumer<String> progress)
        throws InterruptedException {
        return new Seeds(simulation, progress).play(first, Math.toIntExact(count));
    }

    /**
     * Plays the seeds 1 to {@code count}, or to N with {@code -Dseeds=N}, and tells how far it is. With
     * {@code -Dseed=N} it plays that seed alone, tells its last events and writes its page.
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
            add(new SimCluster<>(simulation, seed, false).run());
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
