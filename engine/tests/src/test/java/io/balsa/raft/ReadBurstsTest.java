package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.balsa.harness.OwnThread;
import io.balsa.raft.TwoCounts.Call;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.call.Promise;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how the loop shares its time between a burst of reads, heartbeats and commands. Node 1 leads. */
class ReadBurstsTest {
    private static final Reading RECENT = Reading.atMost(Duration.ofSeconds(10));
    private static final List<Reading> READINGS =
        List.of(Reading.LEADER, Reading.LEASE, Reading.ANYWHERE, RECENT, Reading.STALE);
    private static final long COMPLETION_NS = 10_000;
    /** The default budget has room for 50 completions. Each of a cycle's three steps may add up to two laps of 8. */
    private static final int MAX_READS_PER_CYCLE = 50 + 3 * 16;
    private static final long REFUSED = -1;

    private final List<TwoCounts> machines = List.of(new TwoCounts(), new TwoCounts(), new TwoCounts());
    private final TwoCounts leaders = machines.getFirst();
    private final AgentGroup group = new AgentGroup(3, 4096, 64, 1 << 20, id -> machines.get(id - 1),
        config -> AgentGroup.MANUAL_SNAPSHOTS.apply(config).maxPending(1 << 14));
    private final List<Long> sums = new ArrayList<>();
    private long completionNs = COMPLETION_NS;

    @BeforeEach
    void electALeaderWithALease() {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, machines.get(id - 1), storage -> storage.reopenedAtLevel(Levels.newest()));
        }
        group.elect(1);
        group.runsFor(200);
        final CompletableFuture<ChangeOutcome> lease = group.agent(1).setLease(Duration.ofMillis(100));
        group.runsFor(200);
        assertInstanceOf(ChangeOutcome.Done.class, lease.resultNow());
    }

    private void read(int reads, Reading reading) {
        final CountReader reader = new CountReader(leaders.counts, sum -> {
            if (sum != REFUSED) {
                group.completionTakes(1, completionNs);
            }
            sums.add(sum);
        });
        for (int i = 0; i < reads; i++) {
            assertEquals(RaftNode.ACCEPTED, group.agent(1).offerRead(reading, reader));
        }
    }

    /** Makes the leader's next {@code calls} commands slow, and lets each hold {@code reads} reads. */
    private void holdReads(int calls, int reads) {
        leaders.halfwayThrough(Call.APPLY, calls, () -> {
            read(reads, Reading.STALE);
            group.callIsAway(1, 5, () -> {});
        });
    }

    private AgentGroup.Answers commit(int commands) {
        return AgentGroup.offer(group.agent(1), commands, 8);
    }

    /** Runs until {@code reads} are answered, and returns the most that one cycle has answered. */
    private int awaitReads(int reads) {
        int most = 0;
        for (int cycles = 0; sums.size() < reads; cycles++) {
            assertTrue(cycles < 10_000, "only " + sums.size() + " reads are answered");
            final int before = sums.size();
            group.cycle();
            most = Math.max(most, sums.size() - before);
        }
        return most;
    }

    @Test
    void aLeaderKeepsItsTermWhileItCompletesHeldReads() {
        final long term = group.agent(1).status().term();
        completionNs = 200_000; // two seconds in all
        holdReads(1, 10_000);
        commit(1);
        awaitReads(10_000);
        group.runsFor(10);
        assertEquals(Role.LEADER, group.agent(1).status().role());
        assertEquals(term, group.agent(1).status().term());
        assertEquals(Collections.nCopies(10_000, 2L), sums);
    }

    @Test
    void aCommandThatWaitsBehindHeldReadsIsNoStallOfTheStateMachine() {
        final long term = group.agent(1).status().term();
        completionNs = 1_000_000; // seven seconds in all, and the stall timeout is five
        holdReads(1, 7000);
        final AgentGroup.Answers answers = commit(2);
        awaitReads(6900);
        assertEquals(1, answers.committed, "the second command waits");
        awaitReads(7000);
        group.runsFor(1000);
        assertEquals(2, answers.committed);
        assertEquals(Role.LEADER, group.agent(1).status().role());
        assertEquals(term, group.agent(1).status().term());
    }

    @Test
    void allKindsOfReadsShareOneBudget() {
        read(1, Reading.LEADER); // makes the state's age known
        awaitReads(1);
        READINGS.forEach(reading -> read(200, reading));
        final int most = awaitReads(1001);
        assertTrue(most <= MAX_READS_PER_CYCLE, most + " reads in one cycle");
        assertEquals(Collections.nCopies(1001, 0L), sums);
    }

    /** Each cycle serves stale reads, then makes a long call, and then serves the reads that are confirmed. */
    @Test
    void aCallBetweenTwoStepsIsNotChargedToTheReads() {
        completionNs = 0;
        final List<Long> confirmed = new ArrayList<>();
        final CountReader reader = new CountReader(leaders.counts, confirmed::add);
        for (int i = 0; i < 100; i++) {
            assertEquals(RaftNode.ACCEPTED, group.agent(1).offerRead(Reading.LEADER, reader));
        }
        for (int cycles = 0; confirmed.isEmpty(); cycles++) {
            assertTrue(cycles < 20, "no read is confirmed");
            read(20, Reading.STALE);
            final CompletableFuture<?> unused = group.agent(1).look(() -> {
                group.callKeepsTheLoop(1, 2);
                return true;
            }, Reading.STALE);
            group.cycle();
        }
        assertEquals(Collections.nCopies(100, 0L), confirmed);
    }

    @Test
    void theBudgetLimitsTheTimeAndNotTheCount() {
        completionNs = 0;
        holdReads(1, 10_000);
        commit(1);
        assertEquals(10_000, awaitReads(10_000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void allHeldReadsComeBeforeTheNextSlowCall(boolean ownsThread) {
        group.ordersForces(ownsThread);
        holdReads(3, 500);
        commit(4);
        awaitReads(1500);
        for (int call = 0; call < 3; call++) {
            assertEquals(Collections.nCopies(500, 2L * (call + 1)), sums.subList(500 * call, 500 * (call + 1)));
        }
    }

    @Test
    void aSteadyStreamOfReadsLetsCommandsThrough() {
        holdReads(2, 500);
        final AgentGroup.Answers answers = commit(4);
        for (int cycles = 0; answers.committed < 4; cycles++) {
            assertTrue(cycles < 150, "only " + answers.committed + " commands are answered");
            read(100, Reading.STALE); // more than a cycle completes
            group.cycle();
        }
        assertEquals(List.of(0L, 2L, 4L), sums.stream().distinct().limit(3).toList());
    }

    @Test
    void readsThatASlowCallOvertakesWaitForItUnlessTheyOptOut() {
        final Promise.OfRead promise = new Promise.OfRead(Runnable::run);
        final CompletableFuture<LookOutcome<Long>> look =
            group.agent(1).look(() -> leaders.add(Call.LOOK, 0), Reading.STALE);
        read(500, Reading.STALE);
        final CompletableFuture<ReadOutcome> beside = promise.future(group.agent(1).offerRead(Reading.STALE, promise));
        leaders.halfwayThrough(Call.LOOK, 1, () -> {
            final int before = sums.size();
            assertTrue(before <= MAX_READS_PER_CYCLE && !beside.isDone(), before + " reads came before the call");
            group.callIsAway(1, 1, () -> {});
            assertInstanceOf(ReadOutcome.Readable.class, beside.resultNow());
            assertEquals(before, sums.size());
        });
        awaitReads(500);
        assertInstanceOf(LookOutcome.Seen.class, look.resultNow());
        assertEquals(Collections.nCopies(500, 0L), sums);
    }

    /** Bounded reads spend the budget at the start of a cycle, where nothing counts them as work. */
    @Test
    void aCycleThatLeavesReadsIsNotIdle() {
        read(1, Reading.LEADER);
        awaitReads(1);
        group.runsFor(1);
        group.stops(2);
        group.stops(3);
        read(500, RECENT);
        for (int cycles = 0; cycles < 500 && sums.size() < 501; cycles++) {
            assertTrue(group.agent(1).doWork(group.nowNs(1)) > 0, "idle after " + sums.size() + " reads");
        }
        assertEquals(Collections.nCopies(501, 0L), sums);
    }

    @Test
    @OwnThread
    void aCloseRefusesTheReadsThatAreLeft() {
        holdReads(1, 500);
        commit(1);
        awaitReads(1);
        read(500, Reading.STALE);
        group.cycle();
        final int served = sums.size();
        assertTrue(served < 500, served + " reads came before the close");
        group.stops(1);
        assertEquals(Collections.nCopies(1000 - served, REFUSED), sums.subList(served, sums.size()));
    }
}
