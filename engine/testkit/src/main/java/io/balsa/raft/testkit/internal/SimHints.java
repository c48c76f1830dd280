package io.balsa.raft.testkit.internal;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Gives the processes of a network crash hints: true ones, which may be late or missing, and false ones at some or all
 * peers of a living process. It has its own source of chance, so that it shifts no other draw of a seed.
 */
final class SimHints {
    /** The first of the million seeds that have hints. */
    static final long FIRST_SEED = 40_000_000;

    private static final long SEEDS = 1_000_000;

    private final SimNetwork network;
    private final Schedule schedule;
    private final RandomGenerator random;
    private final long timeoutNs;
    private final long endNs;

    private SimHints(long seed, SimNetwork network, Schedule schedule, long timeoutNs, long endNs) {
        this.network = network;
        this.schedule = schedule;
        this.timeoutNs = timeoutNs;
        this.endNs = endNs;
        random = new SplittableRandom(Mix.in(seed, 40));
    }

    /** Starts the hints, if {@code seed} has any. No false one begins after {@code endNs}. */
    static void start(long seed, SimNetwork network, Schedule schedule, long timeoutNs, long endNs) {
        if (seed >= FIRST_SEED && seed < FIRST_SEED + SEEDS) {
            final SimHints hints = new SimHints(seed, network, schedule, timeoutNs, endNs);
            network.whenPortChanges(hints::onPortChanged);
            hints.mislead((timeoutNs / 2) << hints.random.nextInt(4));
        }
    }

    private void onPortChanged(int peer) {
        for (int node = 0; node < network.size(); node++) {
            final long delayNs = drawDelayNs();
            if (network.isConnected(peer)) {
                correct(node, peer, delayNs);
            } else if (random.nextInt(10) != 0) {
                hint(node, peer, delayNs); // a late one may find the peer's next process
            }
        }
    }

    /** Gives false hints about one node, and again after a pause of up to {@code maxPauseNs}. */
    private void mislead(long maxPauseNs) {
        final int peer = random.nextInt(network.size());
        final boolean reachesAll = random.nextBoolean();
        for (int node = 0; node < network.size(); node++) {
            if (reachesAll || random.nextBoolean()) {
                hint(node, peer, drawDelayNs());
            }
        }
        final long nextNs = schedule.now() + 1 + random.nextLong(maxPauseNs);
        if (nextNs < endNs) {
            schedule.at(nextNs, () -> mislead(maxPauseNs));
        }
    }

    private void hint(int node, int peer, long delayNs) {
        schedule.after(delayNs, () -> {
            if (schedule.now() < endNs || !network.isConnected(peer)) {
                network.hint(node, peer, true);
                correct(node, peer, drawDelayNs() + random.nextLong(timeoutNs / 2));
            }
        });
    }

    /** Withdraws a hint after {@code delayNs}, if the peer runs then. */
    private void correct(int node, int peer, long delayNs) {
        schedule.after(delayNs, () -> {
            if (network.isConnected(peer)) {
                network.hint(node, peer, false);
            }
        });
    }

    private long drawDelayNs() {
        return 1 + random.nextLong(random.nextInt(8) == 0 ? 3 * timeoutNs : timeoutNs / 16);
    }
}
