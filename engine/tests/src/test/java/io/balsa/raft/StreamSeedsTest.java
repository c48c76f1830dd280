package io.balsa.raft;

import java.util.function.Supplier;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.Seeds;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.Simulation.Feature;
import io.balsa.raft.testkit.internal.Registers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Streams and the feed under all the simulator's faults, while members come and go. */
class StreamSeedsTest {
    private static Simulation<Long> withoutSessions(Supplier<StateMachine<Long>> machine) {
        return Simulation.of(machine, Registers::command).with(Feature.FEED).withGroupSizes(1, 3, 3, 3, 5)
            .withNewcomers(2)
            .withReplay(seed -> "mvn -q -pl engine/tests -am verify -Dtest=StreamSeedsTest -Dseed=" + seed);
    }

    private static Simulation<Long> of(Supplier<StateMachine<Long>> machine) {
        return withoutSessions(machine).withSessions(Codec.LONG).with(Feature.STREAMS);
    }

    @Test
    void aFewSeedsKeepEveryPromise() throws InterruptedException {
        Seeds.play(of(Registers::new), 1, 3, line -> {});
    }

    @Test
    @Tag("system")
    void streamsKeepTheirOrderAndTheFeedShowsIt() throws InterruptedException {
        Seeds.playOrReplay(of(Registers::new), 12);
    }

    @Test
    @Tag("slow")
    void alsoWithTimeAndReads() throws InterruptedException {
        Seeds.playOrReplay(of(Alarms::new).withReadings(), 10);
    }

    @Test
    @Tag("slow")
    void aMachineWithoutSessionsHasAFeedAtOnce() throws InterruptedException {
        Seeds.playOrReplay(withoutSessions(() -> new Alarms(false)), 10);
    }

    /** More of the same: {@code mvn -pl engine/tests -am -Psoak verify -Dtest=StreamSeedsTest -Dseeds=100000}. */
    @Test
    @Tag("soak")
    void soak() throws InterruptedException {
        final long half = Long.getLong("seeds", 1_000) / 2;
        Seeds.play(of(Registers::new), 1_000_000, half, System.out::println);
        Seeds.play(of(Alarms::new).withReadings(), 2_000_000, half, System.out::println);
    }
}
