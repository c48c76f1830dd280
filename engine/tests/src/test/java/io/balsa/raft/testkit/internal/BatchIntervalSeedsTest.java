package io.balsa.raft.testkit.internal;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.SimReport;
import io.balsa.raft.testkit.Simulation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Batches that stay open for up to a heartbeat interval, under all the simulator's faults. */
@Tag("slow")
class BatchIntervalSeedsTest {
    private static final Simulation<Long> PLAIN = Registers.simulation().withGroupSizes(1, 3, 3, 3, 5)
        .withReplay(seed -> "mvn -q -pl engine/tests -am verify -Dtest=BatchIntervalSeedsTest -Dseed=" + seed);
    private static final Simulation<Long> CHANGING =
        PLAIN.withNewcomers(2).withReadings().withSessions(Codec.LONG).with(Simulation.Feature.STREAMS);

    private static SimReport run(long seed) {
        return new SimCluster<>(seed % 4 == 0 ? CHANGING : PLAIN, seed, config -> config.toBuilder()
            .batchInterval(config.heartbeatInterval().dividedBy(1L << 2 * (seed % 3))).build()).run();
    }

    @Test
    void everySeedKeepsEveryPromise() throws InterruptedException {
        final int count = Long.getLong("seed") == null ? Integer.getInteger("seeds", 12) : 1;
        ParallelSeeds.play(Long.getLong("seed", 1), count, BatchIntervalSeedsTest::run);
    }

    @Test
    void theIntervalChangesTheRun() {
        assertNotEquals(PLAIN.run(3), run(3));
    }
}
