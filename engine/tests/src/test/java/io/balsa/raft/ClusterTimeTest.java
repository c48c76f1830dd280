package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.raft.testkit.Seeds;
import io.balsa.raft.testkit.SimLab;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.internal.Registers;
import io.balsa.raft.testkit.internal.SimCluster;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Time and timers that all members agree on, in groups whose members change and read everywhere. */
class ClusterTimeTest {
    private static final long SEEDS = 50;
    private static final long SOAK_SEEDS = 1_000;
    private static final long YEAR_MS = 365L * 24 * 3_600_000;

    private final Simulation<Long> simulation = Simulation.of(Alarms::new, Registers::command)
        .withGroupSizes(1, 3, 3, 3, 5).withNewcomers(2).withReadings()
        .withReplay(seed -> "mvn -q -pl engine/tests -am verify -Dtest=ClusterTimeTest -Dseed=" + seed);

    @Test
    void aFewSeedsKeepEveryPromise() throws InterruptedException {
        Seeds.play(simulation, 1, 3, line -> {});
    }

    @Test
    @Tag("slow")
    void everySeedKeepsEveryPromise() throws InterruptedException {
        Seeds.playOrReplay(simulation, SEEDS);
    }

    @Test
    @Tag("slow")
    void aMachineThatCountsNoLifetimesPassesTheSimulator() throws InterruptedException {
        final Simulation<Long> plain = Simulation.of(() -> new Alarms(false), Registers::command).withNewcomers(2);
        assertTrue(Seeds.play(plain, 1, SEEDS, line -> {}).committed() > 0);
    }

    /** More of the same: {@code mvn -pl engine/tests -am -Psoak verify -Dtest=ClusterTimeTest -Dseeds=100000}. */
    @Test
    @Tag("soak")
    void soak() throws InterruptedException {
        Seeds.play(simulation, 1_000_000, Long.getLong("seeds", SOAK_SEEDS), System.out::println);
    }

    @Test
    @DisplayName("commands are given the time of a majority, whoever leads, with one clock a year ahead or behind")
    void oneWrongClockSetsNothing() {
        for (final long wrongMs : new long[] {YEAR_MS, -YEAR_MS}) {
            for (int wrong = 0; wrong < 3; wrong++) {
                try (Group group = new Group()) {
                    group.lab.turnClock(wrong, wrongMs);
                    final long first = group.commit();
                    group.isAboutRight(first);
                    final int leader = group.leader();
                    group.lab.disconnect(leader);
                    final long second = group.commit((leader + 1) % 3, (leader + 2) % 3);
                    group.lab.connect(leader);
                    group.lab.sleep(1_000);
                    final long third = group.commit();
                    group.isAboutRight(third);
                    // while one clock is far behind and another one is missing, the time may stand still
                    assertTrue(first <= second && second < third, first + ", " + second + ", " + third);
                }
            }
        }
    }

    @Test
    @DisplayName("an alarm rings on all members when it is due, though nobody writes, and idle groups write no time")
    void anAlarmRingsThoughNobodyWrites() {
        try (Group group = new Group()) {
            group.commit();
            group.lab.sleep(500);
            assertEquals(List.of(1L, 1L, 1L), group.machines.stream().map(Alarms::rung).toList());
            final long lastIndex = group.lab.status(0).orElseThrow().lastIndex();
            group.lab.sleep(5_000);
            assertEquals(lastIndex, group.lab.status(0).orElseThrow().lastIndex());
        }
    }

    @Test
    @DisplayName("a test turns the time by turning the clocks of a majority")
    void aTestTurnsTheTime() {
        try (Group group = new Group()) {
            group.lab.turnClock(0, YEAR_MS);
            group.lab.turnClock(1, YEAR_MS);
            group.isAboutRight(group.commit() - YEAR_MS);
        }
    }

    @ParameterizedTest(name = "seed {0} once found: {2}")
    @CsvSource(delimiter = '|', textBlock = """
        # seed  | link  | fault
        1010699 | false | the leader woke up to a millisecond late for a timer
        1030326 | false | an old configuration replaced the addresses that two members had from handshakes
        4000640 | false | leader and follower looked for each other at former addresses
        4001559 | false | a learner that had moved addressed a former incarnation of the leader
        4003553 | false | a rebuilt server waited for the term of a removed one
        4005449 | false | learners whose logs took little at once caught up too late
        9028997 | true  | a check expected the timer of a member that was removed before it was due
        9036952 | true  | a check expected all timers after all members but one were removed
        9072602 | true  | a learner that had moved was told that it was out, by an uncommitted membership
        """)
    void aSeedThatFoundAFaultHolds(long seed, boolean hasLink, String fault) {
        assertTrue((hasLink ? simulation.run(seed) : SimCluster.runWithoutLink(simulation, seed)).committed() > 0,
            fault);
    }

    @ParameterizedTest(name = "seed {0}: {1}")
    @CsvSource({
        "5, a lifetime of 1121 ms ended after 4 ms",
        "11, a lifetime of 41 hours ended after 22 ms",
        "22, a lifetime of 599 ms ended after 6 ms",
        "142, a timer stood still after the clocks were corrected"})
    void aSeedThatFoundAWrongLifetimeHolds(long seed, String fault) {
        assertTrue(simulation.run(seed).committed() > 0, fault);
    }

    /** Three servers and their machines. */
    private static final class Group implements AutoCloseable {
        private final List<Alarms> machines = List.of(new Alarms(), new Alarms(), new Alarms());
        private final SimLab<Long> lab =
            new SimLab<>(SimLab.Options.of(3).withNoOpPerTerm(true), 5, machines::get, false);

        int leader() {
            while (true) {
                for (int server = 0; server < 3; server++) {
                    if (lab.isConnected(server) && lab.state(server).leader()) {
                        return server;
                    }
                }
                lab.sleep(10);
            }
        }

        /** Commits one command at whoever leads among these servers, all by default, and returns its time. */
        long commit(int... among) {
            final List<Integer> servers = new ArrayList<>();
            for (final int server : among.length > 0 ? among : new int[] {0, 1, 2}) {
                servers.add(server);
            }
            final AtomicLong time = new AtomicLong(-1);
            lab.sleep(1_000); // the leader knows the clocks then
            while (time.get() < 0) {
                servers.stream().filter(server -> lab.state(server).leader())
                    .forEach(server -> lab.offer(server, new byte[] {100}, new Completion<>() {
                        @Override
                        public void onCommitted(long index, Long reply) {
                            time.set(reply);
                        }

                        @Override
                        public void onRejected(Outcome.Reason reason, int leaderHint) {
                            // another one leads
                        }

                        @Override
                        public void onIndeterminate(Outcome.Cause cause) {
                            // the next one may commit
                        }
                    }));
                lab.sleep(100);
            }
            return time.get();
        }

        void isAboutRight(long time) {
            final long wrongMs = Math.abs(lab.wallClock() - time);
            assertTrue(wrongMs < 600, () -> "wrong by " + wrongMs + " ms");
        }

        @Override
        public void close() {
            lab.close();
        }
    }
}
