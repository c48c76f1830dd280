package io.balsa.raft.testkit.internal;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

import io.balsa.raft.testkit.checks.Violation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs hosts with hot, idle, slow and throwing groups, each under the checks of a single group: see {@link HostRun}.
 * The loop, the lanes and the spread of leaders are the real classes. {@link SimHost} and {@link SimMember} model the
 * threads of {@code HostRunner} and {@code PooledNodeRunner}, so change them together. After the faults the leaders
 * must become even (failures begin with {@code Spread}), and a healthy group must keep its term and be held up for
 * 50 ms at most ({@code Neighbours}).
 *
 * <p>{@code -Dseed=N} plays one seed, prints the last events of each group, and writes no page. {@code -Dseeds=N} plays
 * that many, from {@code -Dseeds.first=N} on:
 *
 * <pre>
 * mvn -pl engine/tests -am -Psoak verify -Dtest=HostSeedsTest -Dseeds=20000 -Dseeds.first=2000000
 * </pre>
 *
 * <p>From seed 5,000,000 on, a program also adds, loses and retires hosts, and creates and deletes groups. Some hosts
 * miss a deletion, are down at a founding, or found a rival with other members. Half of these seeds have a memory
 * budget of 1 to 32 KiB. Their own failures begin with {@code Turnover}, {@code Foundings} or {@code Budget}.
 * Tombstones are a list and the log is simulated, so these seeds cover neither the files of a deletion nor the memory
 * of the log's tail.
 *
 * <pre>
 * mvn -pl engine/tests -am -Psoak verify -Dtest=HostSeedsTest -Dseeds=10000 -Dseeds.first=6000000
 * </pre>
 *
 * <p>The million seeds from 40,000,000 on have the crash hints of {@link SimHints}.
 */
class HostSeedsTest {
    private static final int USUAL_SEEDS = 32;
    private static final int MAX_FAILURES = 20;
    private static final int REPORT_EVERY = 1_000;

    private final Map<HostEvent, Long> totals = new EnumMap<>(HostEvent.class);
    private final Map<Long, String> failures = new TreeMap<>();
    private long played;

    @Test
    void aFewSeedsKeepEveryPromise() throws InterruptedException {
        ParallelSeeds.play(2, 3, seed -> new HostRun(seed, false).play());
    }

    @Test
    @Tag("system")
    void groupsShareTheirHosts() throws InterruptedException {
        final Long seed = Long.getLong("seed");
        if (seed == null) {
            play(1, USUAL_SEEDS);
            return;
        }
        final HostRun run = new HostRun(seed, true);
        try {
            run.play();
        } finally {
            System.out.println(run.transcript());
        }
    }

    @Test
    @Tag("slow")
    void groupsAndHostsComeAndGo() throws InterruptedException {
        if (Long.getLong("seed") == null) {
            play(HostRun.FIRST_TURNOVER_SEED, USUAL_SEEDS);
        }
    }

    @Test
    @Tag("slow")
    void aReplayIsTheSameRun() {
        LongStream.of(1, HostRun.FIRST_TURNOVER_SEED).forEach(seed -> assertEquals(
            new HostRun(seed, false).play().fingerprints(), new HostRun(seed, true).play().fingerprints()));
    }

    @Test
    void aHostThatRestartsQuicklyGetsLeadersAgain() {
        LongStream.of(1, 9, 33, 34, 40).forEach(seed -> new HostRun(seed, false).play());
    }

    @ParameterizedTest(name = "seed {0} once found: {1}")
    @CsvSource(delimiter = '|', textBlock = """
        10      | a restarted group woke the spread, which moved another group's leader
        15      | a restarted group woke the spread, which moved another group's leader
        37      | a restarted group woke the spread, which moved another group's leader
        89      | a restarted group woke the spread, which moved another group's leader
        158     | a restarted group woke the spread, which moved another group's leader
        62      | a member without a leader kept the spread awake
        129     | a member without a leader kept the spread awake
        137     | a member without a leader kept the spread awake
        1482    | a check refused a hand-over after a brief surplus of four leaders
        2001387 | a check demanded a hand-over to a wiped member
        2014397 | a check demanded a hand-over to a wiped member
        2005794 | a check expected the spread to rest although a host was found late
        2008907 | a check expected the spread to rest although a host was found late
        2014694 | a check expected the spread to rest although a host was found late
        2015796 | a voter that could not lead kept the spread awake
        3006771 | a resting host kept the surplus that a late move gave it
        3008621 | a resting host kept the surplus that a late move gave it
        3008735 | a resting host kept the surplus that a late move gave it
        4007973 | the simulated operator named only one of two hosts that had moved
        4013078 | the simulated operator named only one of two hosts that had moved
        """)
    @Tag("slow")
    void aSeedThatFoundAFaultHolds(long seed, String fault) {
        assertDoesNotThrow(() -> new HostRun(seed, false).play(), fault);
    }

    @Test
    @Tag("slow")
    void theSpreadRestsBesideASpareHost() {
        LongStream.of(2, 5, 7, 13, 36, 43, 44).forEach(seed -> new HostRun(seed, false).play());
    }

    @Test
    @Tag("slow")
    void anIdleMemberShrinksQueuesThatHoldAFrame() {
        LongStream.of(5_000_052, 5_000_059, 5_000_078, 5_000_080, 5_000_105, 5_000_181)
            .forEach(seed -> new HostRun(seed, false).play());
    }

    @Test
    void theCopiesOfAnAbandonedEntryAreFreed() {
        LongStream.of(5_000_098, 5_000_100, 5_000_142, 5_000_149).forEach(seed -> new HostRun(seed, false).play());
    }

    @Test
    @Tag("soak")
    void soak() throws InterruptedException {
        play(1_000_000, 1_000);
    }

    /** Goes on after a failure, so that a long run names several seeds. */
    private void play(long usualFirst, int usualCount) throws InterruptedException {
        final int count = Integer.getInteger("seeds", usualCount);
        final long first = Long.getLong("seeds.first", usualFirst);
        ParallelSeeds.play(first, count, seed -> {
            final HostRun run = new HostRun(seed, false);
            try {
                run.play();
            } catch (Violation broken) {
                fail(seed, broken);
            }
            add(run, count);
            return seed;
        });
        assertEquals(Map.of(), failures, "seeds that broke");
        for (final HostEvent event : HostEvent.values()) {
            if (event.isExpected(first >= HostRun.FIRST_TURNOVER_SEED)) {
                assertTrue(totals.getOrDefault(event, 0L) >= count / USUAL_SEEDS, event + " is hardly exercised");
            }
        }
    }

    private synchronized void fail(long seed, Violation broken) {
        System.out.println(broken.getMessage());
        failures.put(seed, broken.toString());
        if (failures.size() >= MAX_FAILURES) {
            throw new Violation("seeds that broke: " + failures, broken);
        }
    }

    private synchronized void add(HostRun run, int count) {
        run.counts().forEach((event, times) -> totals.merge(event, times, Long::sum));
        if (++played % REPORT_EVERY == 0 || played == count) {
            System.out.println(played + " played, " + failures.size() + " broke, " + totals);
        }
    }
}
