package io.balsa.client;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.function.Supplier;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.Seeds;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.Simulation.Feature;
import io.balsa.raft.testkit.internal.EventRegisters;
import io.balsa.raft.testkit.internal.Registers;
import io.balsa.raft.testkit.internal.SimRemoteClients;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Clients that are no members under all the simulator's faults, while members come and go.
 *
 * <p>It plays seeds with one command of a caller in flight, and with up to 16: the million from 30,000,000 on, which
 * {@code SessionSeedsTest} describes.
 *
 * <p>In about three seeds of ten the remote clients share a narrow path: {@code SimWire} gives it a rate, and models
 * the link's queues. {@code FlowSeedsTest} overloads such a path.
 */
class RemoteSeedsTest {
    private static Simulation<Long> remote() {
        return remote(Registers::new);
    }

    private static Simulation<Long> remote(Supplier<StateMachine<Long>> machine) {
        return Simulation.of(machine, SimRemoteClients.beside(Registers::command)).withSessions(Codec.LONG)
            .with(Feature.STREAMS, Feature.FEED).withGroupSizes(1, 3, 3, 3, 5).withNewcomers(2)
            .withReplay(seed -> "mvn -q -pl engine/client -am verify -Dtest=RemoteSeedsTest -Dseed=" + seed);
    }

    @Test
    void aFewSeedsKeepEveryPromise() throws InterruptedException {
        Seeds.play(remote(), 1, 3, line -> {});
    }

    @Test
    @Tag("system")
    void streamsQueriesAndTheFeedHold() throws InterruptedException {
        Seeds.playOrReplay(remote(), 10);
    }

    @Test
    @Tag("slow")
    void waitingQueriesGetEachEventOnceAndInOrder() throws InterruptedException {
        Seeds.playOrReplay(remote(EventRegisters::new), 3);
    }

    @Test
    @Tag("slow")
    void callersHaveSeveralNamedCommandsUnderWay() throws InterruptedException {
        Seeds.play(remote(), 30_000_000, Long.getLong("seeds", 3), line -> {});
    }

    @ParameterizedTest(name = "seed {0} once found: {1}")
    @CsvSource(delimiter = '|', textBlock = """
        10 | a new leader ended a stream as not upgraded before its first commit
        """)
    void aSeedThatFoundAFaultHolds(long seed, String fault) {
        assertDoesNotThrow(() -> remote().run(seed), fault);
    }

    /**
     * Few seeds have a call that times out and is applied all the same. Seed 108 has one in its first 80 ms, where a
     * change of the engine's timing is least likely to move it.
     */
    @Test
    void aCommandWhoseCallTimesOutMayBeApplied() {
        remote().run(10);
        remote().run(15);
        remote().run(68);
        remote().run(108);
    }

    @Test
    @Tag("slow")
    void alsoWithLeases() throws InterruptedException {
        Seeds.playOrReplay(remote().withReadings().with(Feature.LEASES), 10);
    }

    /** More of the same: {@code mvn -pl engine/client -am -Psoak verify -Dtest=RemoteSeedsTest -Dseeds=100000}. */
    @Test
    @Tag("soak")
    void soak() throws InterruptedException {
        final long half = Long.getLong("seeds", 1_000) / 2;
        Seeds.play(remote(), 1_000_000, half, System.out::println);
        Seeds.play(remote(EventRegisters::new), 30_200_000, half / 2, System.out::println);
        Seeds.play(remote().withReadings().with(Feature.LEASES), 30_100_000, half, System.out::println);
    }
}
