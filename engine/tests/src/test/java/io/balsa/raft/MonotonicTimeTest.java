package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.balsa.raft.internal.NodeReports;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures a lease by the group's virtual time, cycle by cycle, while the test sets wall clocks wrong. */
@Tag("slow")
class MonotonicTimeTest {
    private static final long NOON = 1_700_000_000_000L;
    private static final long HOUR = 3_600_000;
    private static final long LEASE_MS = 8_000;
    private static final long ABOUT_MS = 150;

    private final PlainLease[] machines = new PlainLease[4];
    private final long[] wrongMs = new long[4];
    private final AgentGroup group = new AgentGroup(3, 1024, 256, 64 << 10, id -> new Ledger(0),
        AgentGroup.MANUAL_SNAPSHOTS);

    /** A command takes the lease. Has only the methods that {@link Timed} had at level 2. */
    private static class PlainLease implements StateMachine<Long>, Timed {
        private final LongSupplier clock;
        long now;
        long date;
        long until = NEVER;
        boolean lags;

        PlainLease(LongSupplier clock) {
            this.clock = clock;
        }

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            until = now + LEASE_MS;
            return now;
        }

        @Override
        public void onTime(long index, long millis) {
            assertTrue(millis > now, "the time rises");
            now = millis;
            until = until <= now ? NEVER : until;
        }

        @Override
        public long now() {
            return now;
        }

        @Override
        public long wakeAt() {
            return until;
        }

        @Override
        public long ownClock() {
            return clock.getAsLong();
        }
    }

    /** Counts lifetimes, and keeps no date. */
    private static class UndatedLease extends PlainLease {
        UndatedLease(LongSupplier clock) {
            super(clock);
        }

        @Override
        public boolean countsLifetimes() {
            return true;
        }
    }

    private static final class Lease extends UndatedLease {
        Lease(LongSupplier clock) {
            super(clock);
        }

        @Override
        public void onDate(long millis) {
            date = millis;
        }

        @Override
        public void onLag(boolean lagsNow) {
            lags = lagsNow;
        }

        @Override
        public long date() {
            return date == 0 ? now : date;
        }
    }

    private void startAll(int level) {
        startAll(level, List.of(Lease::new, Lease::new, Lease::new));
    }

    private void startAll(int level, List<Function<LongSupplier, PlainLease>> programs) {
        for (int id = 1; id <= 3; id++) {
            final int node = id;
            machines[id] = programs.get(id - 1).apply(() -> trueMs() + wrongMs[node]);
            group.restarts(id, machines[id], storage -> storage.reopenedAtLevel(level));
        }
        group.elect(1);
    }

    private long trueMs() {
        return NOON + group.elapsedMs();
    }

    private void setAllWrong(long ms) {
        for (int id = 1; id <= 3; id++) {
            wrongMs[id] = ms;
        }
    }

    /** Returns the true time at which it was asked for. */
    private long takeLease() {
        final long askedMs = trueMs();
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 1, 1);
        group.runsUntil(() -> answers.committed == 1, "the command is committed");
        return askedMs;
    }

    private void assertEnds(long askedMs, long lateMs) {
        group.runsUntil(() -> machines[1].until == Timed.NEVER, "the lease ends");
        final long heldMs = trueMs() - askedMs;
        assertTrue(heldMs >= LEASE_MS - 1 && heldMs <= LEASE_MS + lateMs, () -> "it lasted " + heldMs + " ms");
    }

    private void assertDateIsTrue() {
        final long wrong = machines[1].date - trueMs();
        assertTrue(Math.abs(wrong) <= ABOUT_MS, () -> "the date is wrong by " + wrong + " ms");
    }

    @Test
    void aSlowClockAndAnAbsentMemberShortenNoLease() {
        wrongMs[3] = -HOUR;
        startAll(Levels.MONOTONIC_TIME);
        takeLease();
        group.network.cut(1, 2);
        group.runsFor(5_000);
        takeLease();
        assertDateIsTrue();
        assertFalse(machines[1].lags);
        final long askedMs = takeLease();
        group.network.heal();
        assertEnds(askedMs, ABOUT_MS);
    }

    @Test
    void aLeaseOutlastsAStepOfAllClocksAndTheDateComesBack() {
        startAll(Levels.MONOTONIC_TIME);
        final long askedMs = takeLease();
        setAllWrong(HOUR);
        group.runsUntil(() -> machines[1].date > NOON + HOUR, "the date follows");
        setAllWrong(0);
        assertEnds(askedMs, ABOUT_MS);
        assertDateIsTrue();
    }

    @Test
    void leasesRunOnAfterTheTimeWasAhead() {
        setAllWrong(HOUR);
        startAll(Levels.MONOTONIC_TIME);
        takeLease();
        setAllWrong(0);
        assertEnds(takeLease(), ABOUT_MS);
        assertDateIsTrue();
    }

    @Test
    void aLeaseThatIsAskedForDuringAPauseBeginsAfterIt() {
        startAll(Levels.MONOTONIC_TIME);
        takeLease();
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 1, 1);
        group.pausesInACycle(1, 100);
        final long askedMs = trueMs();
        group.runsUntil(() -> answers.committed == 1, "the command is committed");
        assertEnds(askedMs, ABOUT_MS);
    }

    @Test
    void aNewLeaderCountsTheTimeSinceTheLastEntry() {
        startAll(Levels.MONOTONIC_TIME);
        final long askedMs = takeLease();
        group.runsFor(1_000);
        group.elect(2);
        assertEnds(askedMs, ABOUT_MS);
    }

    @Test
    void aRestartOfAllLosesOnlyWhatWasNotWritten() {
        startAll(Levels.MONOTONIC_TIME);
        final long askedMs = takeLease();
        final long unwrittenMs = 10 * RaftConfig.of(1, Set.of(1)).electionTimeout().toMillis();
        group.runsFor(unwrittenMs + ABOUT_MS);
        final long stoppedMs = trueMs();
        setAllWrong(HOUR);
        startAll(Levels.MONOTONIC_TIME);
        assertEnds(askedMs, trueMs() - stoppedMs + 2 * ABOUT_MS);
    }

    @Test
    void anUpgradeKeepsALeaseAndSetsTheDateRight() {
        setAllWrong(HOUR);
        startAll(Levels.SESSIONS);
        takeLease();
        setAllWrong(0);
        final long askedMs = takeLease();
        startAll(Levels.MONOTONIC_TIME);
        group.runsFor(2_000);
        assertEquals(0, machines[1].date);
        assertTrue(warning().contains("cluster time is 35"), warning());
        assertFalse(group.agent(1).change(Change.upgrade()).isDone());
        assertEnds(askedMs, 2_000 + 4 * ABOUT_MS);
        assertDateIsTrue();
        group.runsFor(100);
        assertNull(warning());
    }

    /** Restarts a group of level 2 on newer programs, and returns the date at which its lease ends. */
    private long restartAfterHalfALease(int level) {
        startAll(Levels.SESSIONS);
        takeLease();
        final long endMs = machines[1].until;
        setAllWrong(LEASE_MS / 2); // as long as the group is down
        startAll(level);
        return endMs;
    }

    private void assertUpgradeKeeps(long endMs, int leader) {
        final CompletableFuture<ChangeOutcome> upgrade = group.agent(leader).change(Change.upgrade());
        final PlainLease machine = machines[leader];
        group.runsUntil(() -> upgrade.isDone() && machine.date != 0, "the group counts lifetimes");
        assertNear(endMs, machine.until - machine.now + machine.date, ABOUT_MS);
    }

    @Test
    void anUpgradeRightAfterARestartMovesNoExpiry() {
        assertUpgradeKeeps(restartAfterHalfALease(Levels.MONOTONIC_TIME), 1);
    }

    @Test
    void theRaiseToTheFloorMovesNoExpiry() {
        final long endMs = restartAfterHalfALease(Levels.FLOOR);
        final PlainLease machine = machines[1];
        group.runsUntil(() -> machine.date != 0, "the group counts lifetimes");
        assertNear(endMs, machine.until - machine.now + machine.date, ABOUT_MS);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 5, 10, 50})
    void aChangeOfLeaderAroundAnUpgradeMovesNoExpiry(int afterMs) {
        final long endMs = restartAfterHalfALease(Levels.MONOTONIC_TIME);
        assertFalse(group.agent(1).change(Change.upgrade()).isDone());
        group.runsFor(afterMs);
        assertFalse(group.agent(1).handOver(2).isDone());
        group.runsUntil(() -> group.agent(2).status().leaderId() == 2, "node 2 leads");
        group.runsFor(ABOUT_MS);
        assertUpgradeKeeps(endMs, 2);
    }

    @Test
    void anUpgradeGoesOnWithoutTheClocksOfMembersThatWantNoTime() {
        startAll(Levels.SESSIONS);
        takeLease();
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, id == 1 ? new Lease(this::trueMs) : new Ledger(0),
                storage -> storage.reopenedAtLevel(Levels.MONOTONIC_TIME));
        }
        group.elect(1);
        group.runsFor(2_000);
        final CompletableFuture<ChangeOutcome> upgrade = group.agent(1).change(Change.upgrade());
        group.runsFor(ABOUT_MS);
        assertFalse(upgrade.isDone(), "the leader waits for the clocks first");
        group.runsUntil(upgrade::isDone, "the upgrade ends");
        assertInstanceOf(ChangeOutcome.Done.class, upgrade.join());
    }

    @Test
    void aMachineThatCountsNoLifetimesKeepsTheTimeOfTheWallClocks() {
        final List<Function<LongSupplier, PlainLease>> plain =
            List.of(PlainLease::new, PlainLease::new, PlainLease::new);
        startAll(Levels.MONOTONIC_TIME, plain);
        takeLease();
        setAllWrong(HOUR); // as long as the group is down
        startAll(Levels.MONOTONIC_TIME, plain);
        group.runsFor(ABOUT_MS);
        assertEquals(Timed.NEVER, machines[1].until, "the timer was due meanwhile");
        assertNear(trueMs() + HOUR, machines[1].now, 2 * ABOUT_MS);

        takeLease();
        setAllWrong(HOUR - 4_000);
        group.runsUntil(() -> warning() != null, "the leader warns");
        assertFalse(warning().contains("upgrade"), warning());
        group.runsFor(5_000);
        takeLease();
        assertNear(trueMs() + HOUR - 4_000, machines[1].now, ABOUT_MS); // the clocks have caught up
        assertNull(warning());
    }

    @Test
    void membersAgreeOnTheTimeWhileTheirProgramsAreReplaced() {
        final List<Function<LongSupplier, PlainLease>> mixed = List.of(Lease::new, UndatedLease::new, PlainLease::new);
        startAll(Levels.MONOTONIC_TIME, mixed);
        takeLease();
        setAllWrong(HOUR);
        group.runsUntil(() -> machines[1].date > NOON + HOUR, "the date follows");
        setAllWrong(HOUR - 500); // the date waits this out, ahead of the clocks
        group.runsUntil(() -> machines[1].until == Timed.NEVER, "the lease ends");
        for (int leader = 1; leader <= 3; leader++) {
            group.elect(leader);
            final AgentGroup.Answers answers = AgentGroup.offer(group.agent(leader), 1, 1);
            group.runsUntil(() -> answers.committed == 1, "the command is committed");
            group.runsFor(ABOUT_MS);
            assertEquals(machines[1].until, machines[2].until);
            assertEquals(machines[1].until, machines[3].until);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"synchronise", "start the missing node", "upgrade"})
    void eachAdviceEndsTheLagThatRefusesLifetimes(String advice) {
        wrongMs[2] = -HOUR;
        startAll(Levels.SESSIONS);
        takeLease();
        startAll(Levels.MONOTONIC_TIME); // newer programs, at the old level
        group.network.cut(1, 3);
        group.runsUntil(() -> machines[1].lags, "the leader sees the lag");
        switch (advice) {
            case "synchronise" -> wrongMs[2] = 0;
            case "start the missing node" -> group.network.heal();
            default -> {
                group.network.heal(); // an upgrade needs all members
                group.elect(1);
                assertFalse(group.agent(1).change(Change.upgrade()).isDone());
                group.runsFor(1_000);
                group.network.cut(1, 3);
            }
        }
        group.runsFor(3_000);
        assertFalse(machines[1].lags);
    }

    @Test
    void aMachineWhoseTimeIsAheadRunsOnOnceItCountsLifetimes() {
        setAllWrong(HOUR);
        startAll(Levels.MONOTONIC_TIME, List.of(PlainLease::new, PlainLease::new, PlainLease::new));
        takeLease();
        setAllWrong(0);
        group.runsUntil(() -> warning() != null, "the leader warns");
        startAll(Levels.MONOTONIC_TIME);
        assertEnds(takeLease(), ABOUT_MS);
        assertDateIsTrue();
    }

    @Test
    void theLeaderNamesAWrongClock() {
        wrongMs[3] = -HOUR;
        startAll(Levels.MONOTONIC_TIME);
        takeLease();
        group.runsUntil(() -> warning() != null, "the leader warns");
        assertTrue(warning().matches(".*that of node 3 is 3[56]\\d{5} ms behind\\..*"), warning());
        group.runsFor(100);
        final RaftMetrics.ClockOffsets offsets =
            NodeReports.metrics(group.parts(1), group.agent(1).status()).clockOffsets();
        assertNear(-HOUR, offsets.peersMs().get(3), ABOUT_MS);
        assertNear(0, offsets.peersMs().get(2), ABOUT_MS);
        assertNear(0, offsets.dateMs().orElseThrow(), ABOUT_MS);
        wrongMs[3] = 0;
        group.runsUntil(() -> warning() == null, "the warning ends");
    }

    private String warning() {
        return group.parts(1).time.orElseThrow().watch().warningToLog();
    }

    private static void assertNear(long expectedMs, long actualMs, long withinMs) {
        assertTrue(Math.abs(actualMs - expectedMs) <= withinMs, () -> "wrong by " + (actualMs - expectedMs) + " ms");
    }
}
