package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.function.Supplier;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.Seeds;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.internal.Registers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** States on disks that lose unforced checkpoints, fail and are wiped, under all the simulator's other faults. */
class OnDiskSeedsTest {
    private static Simulation<Long> of(String test, Supplier<StateMachine<Long>> machine) {
        return Simulation.of(machine, Registers::command).with(Simulation.Feature.STATE_ON_DISK)
            .withGroupSizes(1, 3, 3, 3, 5).withReplay(
                seed -> "mvn -q -pl engine/tests -am verify -Dtest='OnDiskSeedsTest#" + test + "' -Dseed=" + seed);
    }

    private static Simulation<Long> plain() {
        return of("eachCommandCountsOnceAcrossRestarts", Registers::new);
    }

    private static Simulation<Long> withAll() {
        return of("alsoWithSessionsTimeAndNewMembers", Alarms::new).withSessions(Codec.LONG).withNewcomers(2)
            .withReadings();
    }

    private static Simulation<Long> inMemory() {
        return of("alsoWhereEntriesCountInMemory", Registers::new).withGroupSizes(3, 5)
            .withDurability(Durability.MEMORY_QUORUM);
    }

    private static Simulation<Long> withSlowViews() {
        return of("aRestoreWaitsForTheViewThatIsBeingWritten", Registers::new).withGroupSizes(3)
            .with(Simulation.Feature.SLOW_VIEWS);
    }

    @Test
    @Tag("slow")
    void aRestoreWaitsForTheViewThatIsBeingWritten() throws InterruptedException {
        Seeds.playOrReplay(withSlowViews(), 8);
    }

    @Test
    void eachCommandCountsOnceAcrossRestarts() throws InterruptedException {
        Seeds.playOrReplay(plain(), 12);
    }

    @Test
    @Tag("slow")
    void alsoWithSessionsTimeAndNewMembers() throws InterruptedException {
        Seeds.playOrReplay(withAll(), 20);
    }

    @Test
    @Tag("slow")
    void alsoWhereEntriesCountInMemory() throws InterruptedException {
        Seeds.playOrReplay(inMemory(), 15);
    }

    @ParameterizedTest(name = "seed {0} once found: {1}")
    @CsvSource(delimiter = '|', textBlock = """
        45 | a snapshot file was demanded while the loop slept
        """)
    void aSeedThatFoundAFaultHolds(long seed, String fault) {
        assertDoesNotThrow(() -> plain().run(seed), fault);
    }

    /** More of the same: {@code mvn -pl engine/tests -am -Psoak verify -Dtest=OnDiskSeedsTest -Dseeds=100000}. */
    @Test
    @Tag("soak")
    void soak() throws InterruptedException {
        final long quarter = Long.getLong("seeds", 1_000) / 4;
        Seeds.play(plain(), 1_000_000, quarter, System.out::println);
        Seeds.play(withAll(), 2_000_000, quarter, System.out::println);
        Seeds.play(inMemory(), 3_000_000, quarter, System.out::println);
        Seeds.play(withSlowViews(), 4_000_000, quarter, System.out::println);
    }
}
