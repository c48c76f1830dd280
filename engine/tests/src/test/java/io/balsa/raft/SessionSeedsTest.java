package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.function.Supplier;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.Seeds;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.internal.Registers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Forwarding and sessions under all the simulator's faults, while members come and go.
 *
 * <p>In the million seeds from 30,000,000 on, each caller with a {@link CommandId} has up to 16 commands in flight, and
 * retries any of them. In other seeds it has one. This test and {@code RemoteSeedsTest} play both kinds.
 */
class SessionSeedsTest {
    private static Simulation<Long> of(Supplier<StateMachine<Long>> machine) {
        return Simulation.of(machine, Registers::command).withSessions(Codec.LONG).withGroupSizes(1, 3, 3, 3, 5)
            .withNewcomers(2)
            .withReplay(seed -> "mvn -q -pl engine/tests -am verify -Dtest=SessionSeedsTest -Dseed=" + seed);
    }

    @Test
    void aFewSeedsKeepEveryPromise() throws InterruptedException {
        Seeds.play(of(Registers::new), 1, 3, line -> {});
    }

    @Test
    @Tag("slow")
    void callersHaveSeveralNamedCommandsUnderWay() throws InterruptedException {
        Seeds.play(of(Registers::new), 30_000_000, Long.getLong("seeds", 6), line -> {});
    }

    @Test
    @Tag("slow")
    void eachCommandIsAppliedOnceAtMost() throws InterruptedException {
        Seeds.playOrReplay(of(Registers::new), 30);
    }

    @Test
    @Tag("slow")
    void alsoWithTimeAndReads() throws InterruptedException {
        Seeds.playOrReplay(of(Alarms::new).withReadings(), 15);
    }

    @ParameterizedTest(name = "seed {0} once found: {2}")
    @CsvSource(delimiter = '|', textBlock = """
        # seed  | newcomers | fault
        500083  | false     | a member slept on a submission that an idle transport had refused
        601283  | false     | the simulator let a sender sleep when its link widened
        1000181 | true      | a member slept past the timeout of a submission that waited for a busy transport
        9075575 | true      | the simulator let a second founding meet a member that had yet to restore its snapshot
        """)
    void aSeedThatFoundAFaultHolds(long seed, boolean hasNewcomers, String fault) {
        final Simulation<Long> simulation =
            hasNewcomers ? of(Registers::new) : Registers.simulation().withSessions(Codec.LONG);
        assertDoesNotThrow(() -> simulation.run(seed), fault);
    }

    /** More of the same: {@code mvn -pl engine/tests -am -Psoak verify -Dtest=SessionSeedsTest -Dseeds=100000}. */
    @Test
    @Tag("soak")
    void soak() throws InterruptedException {
        final long half = Long.getLong("seeds", 1_000) / 2;
        Seeds.play(of(Registers::new), 1_000_000, half, System.out::println);
        Seeds.play(of(Alarms::new).withReadings(), 30_100_000, half, System.out::println);
    }
}
