package io.balsa.raft.testkit.internal;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.testkit.Simulation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Adds {@link Hangs} to the faults of machines with timers. {@code -Dseed=N} plays one seed and tells its last events.
 * {@code -Dseeds=N} plays that many, from {@code -Dseeds.first=N} on.
 *
 * <p>A run hangs single state machines. Once the faults end, it hangs all followers but one and silences the leader. A
 * hung winner must leave within the stall timeout and five election timeouts, and the sound member must serve:
 *
 * <pre>
 * mvn -pl engine/tests -am verify -Dtest=HungSeedsTest -Dseeds=10000 -Dseeds.first=1000
 * </pre>
 */
@Tag("slow")
class HungSeedsTest {
    private static final int USUAL_SEEDS = 24;

    private static Simulation<Long> simulationOf(long seed) {
        final Simulation<Long> plain = Simulation.of(TimedRegisters::new, Registers::command).withReadings()
            .withSessions(Codec.LONG).withGroupSizes(2, 3, 3, 3, 4, 5)
            .withDurability(seed % 5 == 0 ? Durability.MEMORY_QUORUM : Durability.FORCED)
            .withReplay(one -> "mvn -q -pl engine/tests -am verify -Dtest=HungSeedsTest -Dseed=" + one);
        return seed % 4 == 0 ? plain.with(Simulation.Feature.LEASES) : plain;
    }

    private static Hangs.Winner play(long seed, boolean isTold) {
        final SimCluster<Long> cluster = SimCluster.brief(simulationOf(seed), seed, isTold,
            config -> config.toBuilder().diskStallTimeout(config.electionTimeout().multipliedBy(2L << seed % 7 % 4))
                .build());
        final Hangs<Long> hangs = new Hangs<>(cluster);
        cluster.add(hangs);
        try {
            cluster.run();
        } finally {
            if (isTold) {
                System.out.println(cluster.transcript());
            }
        }
        return hangs.winner();
    }

    @ParameterizedTest(name = "seed {0} once found: {1}")
    @CsvSource(delimiter = '|', textBlock = """
        1130    | the check of recovery stopped proposing after an answer for an old commit
        1001014 | a check counted the time of split votes against a hung winner
        """)
    void aSeedThatFoundAFaultHolds(long seed, String fault) {
        assertDoesNotThrow(() -> play(seed, false), fault);
    }

    @Test
    void aSoundMemberServesBesideHungOnes() throws InterruptedException {
        final Long only = Long.getLong("seed");
        if (only != null) {
            play(only, true);
            return;
        }
        final int count = Integer.getInteger("seeds", USUAL_SEEDS);
        final List<Hangs.Winner> winners =
            ParallelSeeds.play(Long.getLong("seeds.first", 1), count, seed -> play(seed, false));
        final int hung = Collections.frequency(winners, Hangs.Winner.HUNG);
        System.out.println(count + " played; a hung member won " + hung + " trials, and the sound one "
            + Collections.frequency(winners, Hangs.Winner.SOUND));
        assertTrue(hung >= count / USUAL_SEEDS, "hung leaders are hardly exercised");
    }
}
