package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

import io.balsa.raft.shared.call.ReadAges;
import io.balsa.raft.testkit.Seeds;
import io.balsa.raft.testkit.SimLab;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.internal.Registers;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads at any member, from states as new as their callers want them. */
class ReadingTest {
    private static final long SEEDS = 60;
    private static final long SOAK_SEEDS = 1_000;

    private final Simulation<Long> simulation = Registers.simulation().withGroupSizes(1, 3, 3, 3, 5).withNewcomers(2)
        .withReadings().withReplay(seed -> "mvn -q -pl engine/tests -am verify -Dtest=ReadingTest -Dseed=" + seed);

    @Test
    void aFewSeedsKeepEveryPromise() throws InterruptedException {
        Seeds.play(simulation, 1, 3, line -> {});
    }

    @Test
    @Tag("system")
    void everySeedKeepsEveryPromise() throws InterruptedException {
        Seeds.playOrReplay(simulation, SEEDS);
    }

    /** More of the same: {@code mvn -pl engine/tests -am -Psoak verify -Dtest=ReadingTest -Dseeds=100000}. */
    @Test
    @Tag("soak")
    void soak() throws InterruptedException {
        Seeds.play(simulation, 1_000_000, Long.getLong("seeds", SOAK_SEEDS), System.out::println);
    }

    @Test
    @DisplayName("every member reads what was committed; by default only the leader does, and the others name it")
    void everyMemberReads() {
        try (SimLab<Long> group = group(3)) {
            final long committed = write(group);
            for (int server = 0; server < 3; server++) {
                assertTrue(readIndex(read(group, server, Reading.ANYWHERE)) >= committed, "server " + server);
            }
            final int leader = leader(group);
            assertEquals(new ReadOutcome.NotReadable(Outcome.Reason.NOT_LEADER, leader),
                read(group, (leader + 1) % 3, Reading.LEADER));
        }
    }

    @Test
    @DisplayName("a leader that was replaced, and does not know it, tells nobody up to where all is committed")
    void aLeaderThatWasReplacedTellsNobody() {
        try (SimLab<Long> group = group(5)) {
            write(group);
            final int former = leader(group);
            final int beside = (former + 1) % 5;
            for (final int one : new int[] {former, beside}) {
                for (int i = 2; i < 5; i++) {
                    group.link(one, (former + i) % 5, false);
                }
            }
            assertInstanceOf(ReadOutcome.NotReadable.class, read(group, beside, Reading.ANYWHERE));
            final long committed = write(group, (former + 2) % 5, (former + 3) % 5, (former + 4) % 5);
            for (final int one : new int[] {former, beside}) {
                for (int i = 2; i < 5; i++) {
                    group.link(one, (former + i) % 5, true);
                }
            }
            ReadOutcome outcome = read(group, beside, Reading.ANYWHERE);
            while (outcome instanceof ReadOutcome.NotReadable) { // it has not heard of the new leader yet
                outcome = read(group, beside, Reading.ANYWHERE);
            }
            assertTrue(readIndex(outcome) >= committed);
        }
    }

    @Test
    @DisplayName("a member that is cut off reads an older state where its caller allows it")
    void aMemberThatIsCutOffReadsAnOlderState() {
        try (SimLab<Long> group = group(3)) {
            final long committed = write(group);
            final int follower = (leader(group) + 1) % 3;
            assertTrue(readIndex(read(group, follower, Reading.ANYWHERE)) >= committed);
            group.disconnect(follower);
            write(group, leader(group), (follower + 1) % 3, (follower + 2) % 3);
            assertTrue(readIndex(read(group, follower, Reading.atMost(Duration.ofHours(1)))) >= committed);
            assertTrue(readIndex(read(group, follower, Reading.STALE)) >= committed);
            assertInstanceOf(ReadOutcome.NotReadable.class, read(group, follower, Reading.ANYWHERE));
            group.sleep(100);
            assertInstanceOf(ReadOutcome.NotReadable.class,
                read(group, follower, Reading.atMost(Duration.ofMillis(50))));
        }
    }

    @Test
    void anAgeIsPositive() {
        assertEquals("age PT0S: positive, or use ANYWHERE for all that is committed",
            assertThrows(IllegalArgumentException.class, () -> Reading.atMost(Duration.ZERO)).getMessage());
        assertEquals("atMost(PT1S)", Reading.atMost(Duration.ofSeconds(1)).toString());
        assertEquals(Long.MAX_VALUE - 1, ReadAges.of(Reading.atMost(Duration.ofSeconds(Long.MAX_VALUE))));
    }

    private static SimLab<Long> group(int servers) {
        return new SimLab<>(SimLab.Options.of(servers).withNoOpPerTerm(true), 7, server -> new Registers(), false);
    }

    private static int leader(SimLab<Long> group) {
        while (true) {
            for (int server = 0; server < group.size(); server++) {
                if (group.isUp(server) && group.state(server).leader()) {
                    return server;
                }
            }
            group.sleep(10);
        }
    }

    /** Commits one command at whoever leads among these servers, and returns its index. */
    private static long write(SimLab<Long> group, int... among) {
        final int[] servers = among.length > 0 ? among : IntStream.range(0, group.size()).toArray();
        final AtomicReference<Optional<Long>> index = new AtomicReference<>(Optional.empty());
        while (index.get().isEmpty()) {
            for (final int server : servers) {
                group.offer(server, "x".getBytes(StandardCharsets.UTF_8), new Completion<>() {
                    @Override
                    public void onCommitted(long at, Long reply) {
                        index.set(Optional.of(at));
                    }

                    @Override
                    public void onRejected(Outcome.Reason reason, int leaderHint) {
                        // another one leads
                    }

                    @Override
                    public void onIndeterminate(Outcome.Cause cause) {
                        // the next one may commit
                    }
                });
            }
            group.sleep(200);
        }
        return index.get().orElseThrow();
    }

    private static ReadOutcome read(SimLab<Long> group, int server, Reading reading) {
        final AtomicReference<ReadOutcome> outcome = new AtomicReference<>();
        assertEquals(RaftNode.ACCEPTED, group.offerRead(server, reading, new ReadCompletion() {
            @Override
            public void onReadable(long readIndex) {
                outcome.set(new ReadOutcome.Readable(readIndex));
            }

            @Override
            public void onNotReadable(Outcome.Reason reason, int leaderHint) {
                outcome.set(new ReadOutcome.NotReadable(reason, leaderHint));
            }
        }));
        for (int ms = 0; outcome.get() == null; ms += 10) {
            assertTrue(ms < 10_000, "nobody answers a read " + reading + " at server " + server);
            group.sleep(10);
        }
        return outcome.get();
    }

    private static long readIndex(ReadOutcome outcome) {
        return assertInstanceOf(ReadOutcome.Readable.class, outcome).readIndex();
    }
}
