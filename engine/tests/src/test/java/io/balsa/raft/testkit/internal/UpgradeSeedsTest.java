package io.balsa.raft.testkit.internal;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.Simulation.Feature;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.Releases.Count;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Ships two releases of {@link Tolls} under all the simulator's faults, and in a third of the seeds another that drops
 * version 0. Seeds draw sessions, streams, the feed, newcomers, rebuilds and states on disk. {@code Rollout} acts as
 * the operator, {@code Releases} checks each start and refusal against the disk, and {@code VersionWatch} checks the
 * version of each call.
 *
 * <p>{@code -Dseed=N} plays one seed and tells its last events. {@code -Dseeds=N} plays that many, from
 * {@code -Dseeds.first=N} on. The test goes on after a failure, names up to 20 seeds, and counts how often each case
 * occurred:
 *
 * <pre>
 * mvn -pl engine/tests -am verify -Dtest=UpgradeSeedsTest -Dseeds=10000 -Dseeds.first=1000000
 * </pre>
 *
 * <p>A third of the seeds have timers and hashes, and with {@code -Dseeds.timed=true} all do. Half of those that keep
 * version 0 then ship {@link Holds}, whose second release adds the time.
 *
 * <p>About one seed in a thousand, such as 1693, 2419 and 3517, ends in a founding that waits for its operator:
 * no founder can vouch for the first state, or too few may vote. The simulated operator has no remedy for that.
 */
@Tag("slow")
class UpgradeSeedsTest {
    private static final int USUAL_SEEDS = 10;
    private static final int MAX_FAILURES = 20;
    private static final boolean ALL_TIMED = Boolean.getBoolean("seeds.timed");

    private static Map<Count, Long> play(long seed) {
        return play(seed, ALL_TIMED);
    }

    private static Map<Count, Long> play(long seed, boolean isTimed) {
        final RandomGenerator random = new SplittableRandom(Mix.in(seed, 101));
        final boolean dropsVersionZero = random.nextInt(3) == 0;
        final boolean foundsAtZero = !dropsVersionZero && random.nextInt(8) == 0;
        final Simulation<Long> simulation = withFeatures(releases(random, dropsVersionZero, isTimed), random)
            .withReplay(one -> "mvn -q -pl engine/tests -am verify -Dtest=UpgradeSeedsTest -Dseed=" + one
                + (isTimed ? " -Dseeds.timed=true" : ""));
        final boolean isReplay = Long.getLong("seed", -1) == seed;
        // Only a leader that keeps its log from before a raise could send that to a member without the old rules.
        final boolean keepsLog = random.nextInt(4) < (dropsVersionZero ? 3 : 1);
        final SimCluster<Long> cluster = SimCluster.brief(simulation, seed, isReplay,
            config -> config.toBuilder().foundingVersion(foundsAtZero ? 0 : config.foundingVersion())
                .keepLogBytes(keepsLog ? 64 << 20 : config.keepLogBytes()).build());
        if (simulation.newcomers() > 0 && random.nextInt(3) == 0) {
            cluster.add(new Rebuilds<>(cluster));
        }
        try {
            cluster.run();
        } finally {
            if (isReplay) {
                System.out.println(cluster.transcript());
            }
        }
        assertEquals(dropsVersionZero ? 2 : 1, cluster.world().committedVersion(), "seed " + seed);
        return cluster.releases().orElseThrow().counts();
    }

    private static Simulation<Long> releases(RandomGenerator random, boolean dropsVersionZero, boolean isTimed) {
        if (isTimed && !dropsVersionZero && random.nextBoolean()) {
            final boolean countsLifetimes = random.nextBoolean();
            return Simulation.of(() -> new Holds.Expiring(countsLifetimes), Tolls.commandsUpTo(0))
                .withUpgradeFrom(Holds::new);
        }
        final BiFunction<Integer, Integer, Tolls> tolls =
            random.nextInt(3) == 0 || isTimed ? Tolls.WithTime::new : Tolls::new;
        final Simulation<Long> newest = dropsVersionZero
            ? Simulation.of(() -> tolls.apply(1, 2), Tolls.commandsUpTo(2)).withUpgradeFrom(() -> tolls.apply(0, 1))
            : Simulation.of(() -> tolls.apply(0, 1), Tolls.commandsUpTo(1));
        return newest.withUpgradeFrom(() -> tolls.apply(0, 0));
    }

    private static Simulation<Long> withFeatures(Simulation<Long> plain, RandomGenerator random) {
        Simulation<Long> all = plain.withGroupSizes(1, 2, 3, 3, 3, 3, 3, 3, 3, 4, 5)
            .withNewcomers(Math.max(0, random.nextInt(4) - 1))
            .withDurability(random.nextInt(8) == 0 ? Durability.MEMORY_QUORUM : Durability.FORCED).withReadings();
        if (random.nextBoolean()) {
            all = all.withSessions(Codec.LONG);
            all = random.nextBoolean() ? all.with(Feature.STREAMS) : all;
        }
        all = random.nextBoolean() ? all.with(Feature.FEED) : all;
        all = random.nextInt(3) == 0 ? all.with(Feature.STATE_ON_DISK) : all;
        all = random.nextInt(6) == 0 ? all.with(Feature.SLOW_VIEWS) : all;
        return random.nextInt(6) == 0 ? all.with(Simulation.Feature.LEASES) : all;
    }

    @Test
    void everySeedKeepsEveryPromise() throws InterruptedException {
        final int count = Long.getLong("seed") == null ? Integer.getInteger("seeds", USUAL_SEEDS) : 1;
        final Map<Long, String> failures = new ConcurrentHashMap<>();
        final Map<Count, Long> totals = new EnumMap<>(Count.class);
        ParallelSeeds.play(Long.getLong("seed", Long.getLong("seeds.first", 1)), count, seed -> {
            try {
                return failures.size() < MAX_FAILURES ? play(seed) : Map.<Count, Long>of();
            } catch (Violation broken) {
                failures.put(seed, broken.getMessage() + "\n");
                return Map.<Count, Long>of();
            }
        }).forEach(counts -> counts.forEach((what, times) -> totals.merge(what, times, Long::sum)));
        System.out.println(count + " seeds: " + totals);
        assertTrue(failures.isEmpty(), () -> new TreeMap<>(failures).toString());
        assertTrue(count < USUAL_SEEDS || totals.containsKey(Count.RAISED_UNDER_FAULTS), totals.toString());
        assertTrue(count < 2_000 || totals.size() == Count.values().length, totals.toString());
    }

    @ParameterizedTest(name = "seed {0} reaches {1}")
    @CsvSource(delimiter = '|', textBlock = """
        14      | ROLLBACK_DURING_RAISE
        36      | EMPTY_WITHOUT_VERSION_ZERO
        105     | STOPPED_BY_RAISE
        1006279 | RAISE_REFUSED
        """)
    void aSeedReachesItsCaseAndHolds(long seed, Count itsCase) {
        assertTrue(play(seed).containsKey(itsCase));
    }

    @ParameterizedTest(name = "seed {0} once found: {1}")
    @CsvSource(delimiter = '|', textBlock = """
        60      | a leader without the first state handed over to a founder that waited for it
        123     | a check took the mark of a given state for data of version 0
        149     | a hasty rollout waited for a member whose hash no other release could confirm
        237     | a founder without version 0 was sent a first state of that version
        589     | a leader without the first state removed the only member that had it
        1352    | a leader removed the only member that had stored the first state, and then lost its own
        2085    | a member without version 0 was sent a first state of that version
        2733    | a leader without the first state handed over to a founder that waited for it
        1004499 | the simulator killed a member during the last command, after the faults had ended
        1006220 | the simulator killed a member during the last command, after the faults had ended
        3003612 | a check refused the vote of a rebuilt member in the term of its own unheard candidacy
        """)
    void aSeedThatFoundAFaultHolds(long seed, String fault) {
        assertDoesNotThrow(() -> play(seed), fault);
    }

    @ParameterizedTest(name = "timed seed {0} once found: {1}")
    @CsvSource(delimiter = '|', textBlock = """
        7000011 | under a memory quorum, a leader slept before it counted the raise that it had appended
        7000326 | the check of reads expected a release without the time to apply a time entry
        """)
    void aTimedSeedThatFoundAFaultHolds(long seed, String fault) {
        assertDoesNotThrow(() -> play(seed, true), fault);
    }
}
