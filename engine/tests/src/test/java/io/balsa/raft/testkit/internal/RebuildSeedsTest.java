package io.balsa.raft.testkit.internal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;

import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.internal.Rebuilds.Count;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Wipes disks, and starts directories of every standing with a rebuild, under all the simulator's faults. After the
 * faults it follows the members' own advice, and every listed voter must vote. It counts the starts and the cures by
 * standing:
 *
 * <pre>
 * mvn -pl engine/tests -am verify -Dtest=RebuildSeedsTest -Dseeds=5000 -Dseeds.first=7000000
 * </pre>
 */
@Tag("slow")
class RebuildSeedsTest {
    private static final Simulation<Long> SIMULATION =
        Registers.simulation().withGroupSizes(1, 3, 3, 3, 3, 4, 5).withNewcomers(2)
            .withReplay(seed -> "mvn -q -pl engine/tests -am verify -Dtest=RebuildSeedsTest -Dseed=" + seed);

    private static Map<Count, Long> run(long seed) {
        final boolean isReplay = Long.getLong("seed") != null;
        final SimCluster<Long> cluster = SimCluster.brief(SIMULATION, seed, isReplay);
        final Rebuilds<Long> rebuilds = new Rebuilds<>(cluster);
        cluster.add(rebuilds);
        try {
            cluster.run();
        } finally {
            if (isReplay) {
                System.out.println(cluster.transcript());
            }
        }
        return rebuilds.counts();
    }

    @Test
    void everySeedKeepsEveryPromise() throws InterruptedException {
        final int count = Long.getLong("seed") == null ? Integer.getInteger("seeds", 60) : 1;
        final Map<Count, Long> totals = new EnumMap<>(Count.class);
        ParallelSeeds.play(Long.getLong("seed", Long.getLong("seeds.first", 1)), count, RebuildSeedsTest::run)
            .forEach(counts -> counts.forEach((what, times) -> totals.merge(what, times, Long::sum)));
        System.out.println(count + " seeds: " + totals);
        assertTrue(count < 60 || totals.keySet().containsAll(List.of(Count.CURED_FOLLOWER, Count.CURED_JOINING)),
            totals.toString());
        assertTrue(count < 1_000 || totals.size() == Count.values().length, totals.toString());
    }
}
