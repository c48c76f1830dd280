package io.balsa.raft;

import io.balsa.raft.spi.Durability;
import io.balsa.raft.testkit.Seeds;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.internal.Registers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leases and priorities under all the simulator's faults, while members come and go. */
class LeaseSeedsTest {
    private final Simulation<Long> simulation = Registers.simulation().with(Simulation.Feature.LEASES).withReadings()
        .withGroupSizes(1, 3, 3, 3, 5).withNewcomers(1)
        .withReplay(seed -> "mvn -q -pl engine/tests -am verify -Dtest=LeaseSeedsTest -Dseed=" + seed);

    @Test
    void aFewSeedsKeepEveryPromise() throws InterruptedException {
        Seeds.play(simulation, 1, 3, line -> {});
    }

    @Test
    @Tag("system")
    void noLaterTermHasALeaderWhileALeaseIsValid() throws InterruptedException {
        Seeds.playOrReplay(simulation, 20);
    }

    @Test
    @Tag("slow")
    void alsoWhereEntriesCountInMemory() throws InterruptedException {
        Seeds.playOrReplay(simulation.withDurability(Durability.MEMORY_QUORUM), 20);
    }
}
