package io.balsa.raft.testkit.internal;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.testkit.Seeds;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.Simulation.Feature;
import io.balsa.raft.testkit.checks.Violation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs all services of a group together under all the simulator's faults: streams at members and from remote clients,
 * remote queries, the feed, leases and priorities, changes of members and hand-overs. Every other seed keeps its state
 * on disk, two of eight are told the time, and in two of sixteen entries count in memory. Every fifth is overloaded,
 * and half of those are told the time.
 *
 * <p>{@code -Dseed=N} plays one seed and tells its last events. {@code -Dseeds=N} plays that many, from
 * {@code -Dseeds.first=N} on.
 *
 * <p>The test goes on after a failure, names up to 20 seeds, and counts how often each part was exercised:
 *
 * <pre>
 * mvn -pl engine/client -am -Psoak verify -Dtest=AllServicesSeedsTest -Dseeds=100000 -Dseeds.first=2000000
 * </pre>
 *
 * <p>An overloaded seed has slow calls of the state machine, large replies and a crowd of callers. Its failures begin
 * with {@code Progress}, {@code Work} or {@code Bytes}. To add such a check, add a method to {@link TurnTrials},
 * {@link WorkTrials} or {@link ByteTrials}. That changes which trials a seed draws, so run the planted bugs of
 * {@code OverloadMutantsTest} afterwards.
 *
 * <p>Some seeds begin just below 2^31 and 2^32 in index, term and sequence; {@link OldAge} sets them there. The million
 * seeds from 30,000,000 on have several commands of a caller in flight, as {@code SessionSeedsTest} describes. The
 * million from 40,000,000 on have the crash hints of {@link SimHints}.
 */
class AllServicesSeedsTest {
    private static final int MAX_FAILURES = 20;
    private static final int REPORT_EVERY = 1_000;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final Map<Milestone, Long> totals = new EnumMap<>(Milestone.class);
    private final Map<Long, String> failures = new TreeMap<>();
    private long startNs;
    private long played;
    private long events;
    private long cpuNs;

    /** Brings the remote clients, in a brief run. */
    private static final class Load implements SimWorkload.Source {
        @Override
        public byte[] next(RandomGenerator random, long number, int maxLength) {
            return Registers.command(random, number, maxLength);
        }

        @Override
        public <R> SimWorkload<R> open(SimCluster<R> cluster, SimStreams<R> streams, Codec<R> replies) {
            return new SimRemoteClients<>(cluster, streams, replies);
        }

        @Override
        public Plan adapt(Plan drawn) {
            return drawn.brief();
        }
    }

    private static Simulation<Long> simulationOf(long seed) {
        final boolean isOverloaded = seed % 5 == 0;
        final boolean isTimed = seed % 8 == 2 || seed % 8 == 3 || (isOverloaded && seed % 8 >= 6);
        final Simulation<Long> all = Simulation.<Long>of(isTimed ? TimedRegisters::new : Registers::new, new Load())
            .withSessions(Codec.LONG).withReadings()
            .with(Feature.STREAMS, Feature.FEED, Feature.LEASES).withGroupSizes(1, 3, 3, 3, 3, 3, 3, 5)
            .withNewcomers(seed % 3 == 0 ? 2 : 1)
            .withDurability(seed % 16 < 2 ? Durability.MEMORY_QUORUM : Durability.FORCED)
            .withReplay(one -> "mvn -q -pl engine/client -am verify -Dtest=AllServicesSeedsTest -Dseed=" + one);
        final Simulation<Long> loaded = isOverloaded ? all.with(Feature.OVERLOAD) : all;
        return seed % 2 == 0 ? loaded.with(Feature.STATE_ON_DISK) : loaded;
    }

    @Test
    void aFewSeedsKeepEveryPromise() throws InterruptedException {
        ParallelSeeds.play(1, 4, seed -> simulationOf(seed).run(seed));
    }

    @Test
    @Tag("system")
    void allServicesHoldTogether() throws InterruptedException {
        final Long seed = Long.getLong("seed");
        if (seed == null) {
            play(1, 48);
        } else {
            Seeds.playOrReplay(simulationOf(seed), 1);
        }
    }

    @ParameterizedTest(name = "2^{0}")
    @ValueSource(ints = {31, 32})
    @Tag("slow")
    void indexesTermsAndSequencesCrossTheLimitsOfAnInt(int bits) {
        final Set<OldAge.Counter> crossed = EnumSet.noneOf(OldAge.Counter.class);
        final long first = Long.getLong("seeds.first", 100L * bits);
        for (long seed = first; seed < first + Integer.getInteger("seeds", 10); seed++) {
            final SimCluster<Long> cluster = new SimCluster<>(simulationOf(seed).withReplay(one -> "mvn -q -pl"
                + " engine/client -am verify -Dtest='AllServicesSeedsTest#indexes*' -Dseeds=1 -Dseeds.first=" + one),
                seed, false);
            cluster.add(new OldAge<>(cluster, simulationOf(seed).machine().get(), 1L << bits, crossed::add));
            cluster.run();
        }
        if (Integer.getInteger("seeds", 0) != 1) { // a replayed seed need not cross all
            assertEquals(EnumSet.allOf(OldAge.Counter.class), crossed);
        }
    }

    @ParameterizedTest(name = "seed {0} once found: {1}")
    @CsvSource(delimiter = '|', textBlock = """
        601     | the simulator killed a member after the faults had ended
        690     | a member that held commands back slept while its window widened
        815     | a check refused the second entry of a command that came behind a gap
        1823    | the simulator killed a member after the faults had ended
        103589  | a check expected the member with the highest priority to lead after it had lost its vote
        103724  | a check relied on a session that streams had pushed out of a tight table
        204909  | a check asked a member that a waiting change then removed
        1000167 | a check refused the end of a stream at a leader that had removed itself
        4066048 | a late handshake of a wiped learner took the id from its successor
        """)
    void aSeedThatFoundAFaultHolds(long seed, String fault) {
        assertDoesNotThrow(() -> simulationOf(seed).run(seed), fault);
    }

    @Test
    @Tag("slow")
    void aStreamNeverGetsTheExpiredSessionOfAnEarlierCall() {
        assertReached(Milestone.IDLE_STREAM_RENEWED, 6_703_920, 6_704_595);
    }

    @Test
    void aNewLeaderTakesCommandsBetweenSlowLooks() {
        assertReached(Milestone.TURN_OF_NEW_LEADER, 70, 315);
    }

    @Test
    void timersFireBetweenSlowLooks() {
        assertReached(Milestone.TURN_OF_TIMER, 510);
    }

    @Test
    @Tag("slow")
    void theFeedDeliversBetweenSlowCalls() {
        assertReached(Milestone.TURN_OF_FEED, 35, 50, 55, 60);
    }

    @Test
    void aQueueOfLooksLetsABurstOfCommandsPass() {
        assertReached(Milestone.TURN_OF_COMMANDS, 20, 25, 350);
    }

    @Test
    @Tag("slow")
    void aRemoteQueryRunsOnce() {
        assertReached(Milestone.QUERY_RUN_ONCE, 15, 95, 115);
    }

    @Test
    void noQueryBeginsForACallerThatHasLeft() {
        assertReached(Milestone.QUERY_SHED, 20, 30);
    }

    @Test
    void aRemoteStreamTakesOneEntryForEachCommand() {
        assertReached(Milestone.COMMAND_LOGGED_ONCE, 680);
    }

    @Test
    void commandsOfCallersThatHaveLeftAreShed() {
        assertReached(Milestone.COMMAND_SHED, 150);
    }

    @Test
    void repliesStayWithinTheirBound() {
        assertReached(Milestone.REPLY_BYTES_WEIGHED, 25, 45, 75);
    }

    @Test
    void aClosedStreamLeavesNoSession() {
        assertReached(Milestone.SESSION_GIVEN_BACK, 80, 130);
    }

    @Test
    void anIdleStreamSurvives() {
        assertReached(Milestone.IDLE_STREAM_RENEWED, 5);
    }

    @Test
    @Tag("soak")
    void soak() throws InterruptedException {
        play(1_000_000, 1_000);
    }

    /** A seed whose course has changed may miss its trial, and would then pass without checking anything. */
    private static void assertReached(Milestone milestone, long... seeds) {
        long reached = 0;
        for (final long seed : seeds) {
            final SimCluster<Long> cluster = new SimCluster<>(simulationOf(seed), seed, false);
            cluster.run();
            reached += cluster.world().counted(milestone);
        }
        assertTrue(reached > 0, "no seed of this test reaches " + milestone + " any more; name one that does");
    }

    /** Goes on after a failure, so that a long run names several seeds. */
    private void play(long usualFirst, int usualCount) throws InterruptedException {
        final long first = Long.getLong("seeds.first", usualFirst);
        final int count = Integer.getInteger("seeds", usualCount);
        startNs = System.nanoTime();
        try {
            ParallelSeeds.play(first, count, this::playOne);
        } finally {
            report("seeds from " + first + ": ");
        }
        assertEquals(Map.of(), failures, "seeds that broke");
        if (count >= 48) {
            for (final Milestone milestone : Milestone.values()) {
                final int least = count / (milestone.needsOverload() ? 500 : 48); // a run has few of the trials
                assertTrue(totals.get(milestone) >= least, milestone + " is hardly exercised: " + totals);
            }
        }
    }

    private Void playOne(long seed) {
        final SimCluster<Long> cluster = new SimCluster<>(simulationOf(seed), seed, false);
        final long beforeNs = THREADS.getCurrentThreadCpuTime();
        try {
            cluster.run();
        } catch (AssertionError | RuntimeException broken) {
            fail(seed, broken);
        }
        add(cluster.world(), THREADS.getCurrentThreadCpuTime() - beforeNs);
        return null;
    }

    private synchronized void fail(long seed, Throwable broken) {
        System.out.println("seed " + seed + " broke: " + broken);
        failures.put(seed, broken.toString());
        if (failures.size() >= MAX_FAILURES) {
            throw new Violation("seeds that broke: " + failures, broken);
        }
    }

    private synchronized void add(SimWorld<?> world, long tookNs) {
        cpuNs += tookNs;
        for (final Milestone milestone : Milestone.values()) {
            totals.merge(milestone, world.counted(milestone), Long::sum);
        }
        events += world.schedule().executed();
        if (++played % REPORT_EVERY == 0) {
            report("... ");
        }
    }

    private synchronized void report(String prefix) {
        System.out.printf(Locale.ROOT, "%s%,d played (%.1f/s, %.1f ms of CPU each), %d broke, %,d events, %s%n",
            prefix, played, played * 1e9 / (System.nanoTime() - startNs), cpuNs / 1e6 / played,
            failures.size(), events, totals);
    }
}
