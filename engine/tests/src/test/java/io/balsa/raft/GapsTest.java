package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.shared.CountsGaps;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.Seeds;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.internal.Registers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures a lease across the time in which members are down, while the test sets wall clocks wrong. */
class GapsTest {
    private static final long NOON = 1_700_000_000_000L;
    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;
    private static final long LEASE_MS = 10 * MINUTE;
    private static final long ABOUT_MS = 150;

    private final GapLease[] machines = new GapLease[4];
    private final long[] wrongMs = new long[4];
    private final AgentGroup group = new AgentGroup(3, 1024, 256, 64 << 10, id -> new Ledger(0),
        AgentGroup.MANUAL_SNAPSHOTS);
    private int level = Levels.GAPS;
    /** The true time that has passed while no member took turns. */
    private long skippedMs;
    private long askedMs;

    private long trueMs() {
        return NOON + skippedMs + group.elapsedMs();
    }

    private void start(int... ids) {
        for (final int id : ids) {
            machines[id] = new GapLease(LEASE_MS, () -> trueMs() + wrongMs[id]);
            group.restarts(id, machines[id], storage -> storage.reopenedAtLevel(level));
        }
    }

    /** Founds the group and takes the lease, within the first election timeout of node 1 as the leader. */
    private void foundAndTakeLease() {
        group.cyclesTake(1);
        start(1, 2, 3);
        group.elect(1);
        group.runsUntil(() -> group.agent(1).leadership().level() == level, "the group has its level");
        group.runsFor(ABOUT_MS);
        takeLease(1);
    }

    private void takeLease(int leader) {
        askedMs = trueMs();
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(leader), 1, 1);
        group.runsUntil(() -> answers.committed == 1, "the command is committed");
    }

    private void stopAllFor(long millis) {
        for (int id = 1; id <= 3; id++) {
            group.stops(id);
        }
        skippedMs += millis;
    }

    /** Requires that the lease has all of its true rest, and at most {@code lateMs} more. */
    private void assertRest(int leader, long lateMs) {
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(leader), 1, 1);
        group.runsUntil(() -> answers.committed == 1, "the command is committed");
        assertEquals(0, answers.lastReply, "the lease has ended early, and the command has taken it anew");
        final long moreMs = machines[leader].wakeAt() - machines[leader].now() - (askedMs + LEASE_MS - trueMs());
        assertTrue(moreMs >= -1 && moreMs <= lateMs, () -> "the lease ends " + moreMs + " ms late");
    }

    private void snapshotAll() {
        group.runsFor(ABOUT_MS);
        for (int id = 1; id <= 3; id++) {
            final CompletableFuture<Long> taken = group.agent(id).takeSnapshot();
            group.runsUntil(taken::isDone, "the snapshot is stored");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestartOfAllCountsTheGap(boolean fromSnapshots) {
        foundAndTakeLease();
        if (fromSnapshots) {
            snapshotAll();
        }
        stopAllFor(MINUTE);
        start(1, 2, 3);
        group.elect(2);
        assertRest(2, 2 * ABOUT_MS);
    }

    @Test
    void noReadAndNoCommandSeesALeaseThatEndedInTheGap() {
        foundAndTakeLease();
        final CompletableFuture<ChangeOutcome> leased = group.agent(1).setLease(Duration.ofMillis(200));
        group.runsUntil(leased::isDone, "the group has read leases");
        assertInstanceOf(ChangeOutcome.Done.class, leased.join());
        stopAllFor(HOUR);
        start(1, 2); // the leader waits for node 3
        group.winsElection(1);
        final List<CompletableFuture<LookOutcome<Boolean>>> looks = new ArrayList<>();
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 1, 1);
        final long until = NOON + HOUR;
        while (answers.committed == 0) {
            assertTrue(looks.size() < 1_000, "the command is committed");
            for (final Reading reading : List.of(Reading.LEADER, Reading.LEASE, Reading.ANYWHERE)) {
                looks.add(group.agent(1).look(() -> machines[1].now() > until, reading));
            }
            looks.add(group.agent(2).look(() -> machines[2].now() > until, Reading.ANYWHERE));
            looks.add(group.agent(2).look(() -> machines[2].now() > until, Reading.atMost(Duration.ofHours(2))));
            looks.add(group.agent(1).look(() -> machines[1].now() > until, Reading.atMost(Duration.ofHours(2))));
            assertTrue(!machines[2].isGapCounted() || machines[2].now() > until);
            group.runsFor(20);
        }
        // The check after a start holds linearizable reads, for five election timeouts at most.
        group.runsFor(5 * group.parts(1).config.electionTimeout().toMillis());
        for (final CompletableFuture<LookOutcome<Boolean>> look : looks) {
            assertEquals(true, assertInstanceOf(LookOutcome.Seen.class, look.getNow(null)).value());
        }
        assertTrue(machines[1].wakeAt() > until + LEASE_MS, "the command has found the lease free");
        assertTrue(machines[2].isGapCounted());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readsAreRefusedWhileFullDisksKeepTheGapOutOfTheLog(boolean areAllFull) {
        foundAndTakeLease();
        final CompletableFuture<ChangeOutcome> leased = group.agent(1).setLease(Duration.ofMillis(200));
        group.runsUntil(leased::isDone, "the group has read leases");
        stopAllFor(HOUR);
        start(1, 2, 3);
        group.log(1).room = RaftLog.Room.DISK_FULL;
        group.log(2).room = areAllFull ? RaftLog.Room.DISK_FULL : RaftLog.Room.YES;
        group.log(3).room = RaftLog.Room.DISK_FULL;
        group.winsElection(1);
        for (final Reading reading : List.of(Reading.LEADER, Reading.LEASE, Reading.ANYWHERE)) {
            assertEquals(new LookOutcome.NotReadable<>(Outcome.Reason.DISK_FULL, 1), lookPastTheGap(1, reading));
        }
        assertEquals(new LookOutcome.NotReadable<>(Outcome.Reason.DISK_FULL, 1), lookPastTheGap(2, Reading.ANYWHERE));

        group.log(1).room = RaftLog.Room.YES;
        group.log(2).room = RaftLog.Room.YES;
        for (int id = 1; id <= 2; id++) {
            assertEquals(true, assertInstanceOf(LookOutcome.Seen.class, lookPastTheGap(id, Reading.ANYWHERE)).value());
        }
    }

    @Test
    void aReadWaitsForTheHandOverIfOnlyTheLeadersDiskIsFull() {
        foundAndTakeLease();
        stopAllFor(HOUR);
        start(1, 2, 3);
        group.log(1).room = RaftLog.Room.DISK_FULL;
        group.winsElection(1);
        assertEquals(true, assertInstanceOf(LookOutcome.Seen.class, lookPastTheGap(2, Reading.ANYWHERE)).value());
    }

    private LookOutcome<Boolean> lookPastTheGap(int id, Reading reading) {
        final CompletableFuture<LookOutcome<Boolean>> look =
            group.agent(id).look(() -> machines[id].now() > NOON + HOUR, reading);
        group.runsUntil(look::isDone, "the read is answered");
        return look.join();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 8, 60, 1_500})
    void theGapCountsOnceThoughItsLeaderFails(int afterMs) {
        foundAndTakeLease();
        stopAllFor(MINUTE);
        start(1, 2, 3);
        group.winsElection(1);
        group.runsFor(afterMs);
        group.stops(1);
        group.elect(mostAdvanced(2, 3));
        assertRest(group.agent(2).status().leaderId(), 2_000);
    }

    private int mostAdvanced(int one, int other) {
        return group.log(one).lastIndex() >= group.log(other).lastIndex() ? one : other;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 4, 6, 60})
    void eachGapCountsWhenAllFailAgainAtOnce(int afterMs) {
        foundAndTakeLease();
        for (int round = 0; round < 2; round++) {
            stopAllFor(MINUTE);
            start(1, 2, 3);
            group.winsElection(1);
            group.runsFor(afterMs);
        }
        assertRest(1, 3 * ABOUT_MS);
    }

    @ParameterizedTest(name = "node {0} is wrong by {1} min before, and node {2} by {3} min after")
    @CsvSource({"1, -60, 1, 0", "3, -60, 1, 60", "1, -60, 2, 60", "1, 60, 1, -60", "2, 60, 3, -60", "1, 0, 1, 60"})
    void oneWrongClockChangesNoGap(int before, int beforeMinutes, int after, int afterMinutes) {
        wrongMs[before] = beforeMinutes * MINUTE;
        foundAndTakeLease();
        stopAllFor(MINUTE);
        wrongMs[before] = 0;
        wrongMs[after] = afterMinutes * MINUTE;
        start(1, 2, 3);
        group.elect(1);
        assertRest(1, 2 * ABOUT_MS);
    }

    /** The date of such a majority is late, so a gap that began at that date would be too long. */
    @Test
    void aSlowClockInTheRunningMajorityLengthensNoLaterGap() {
        foundAndTakeLease();
        stopAllFor(HOUR);
        wrongMs[2] = -30 * MINUTE;
        start(1, 2);
        group.elect(1);
        takeLease(1);
        assertTrue(machines[1].date() < trueMs() - 29 * MINUTE);
        stopAllFor(MINUTE);
        start(1, 2, 3);
        group.elect(1);
        assertRest(1, 1_000); // the command for the lease has waited for the third clock
    }

    @Test
    void aMajorityThatBootsWithFastClocksEndsALeaseEarly() {
        foundAndTakeLease();
        stopAllFor(0);
        wrongMs[1] = HOUR;
        wrongMs[2] = HOUR;
        start(1, 2, 3);
        group.elect(1);
        group.runsUntil(() -> !machines[1].isHeld(), "the lease ends");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aVoterThatRanOnCountsAnOutageWhateverTheOtherClocksShow(int leader) {
        foundAndTakeLease();
        group.runsFor(1_000);
        group.stops(1);
        group.stops(2);
        group.runsFor(8_000);
        wrongMs[1] = HOUR;
        wrongMs[2] = HOUR;
        start(1, 2);
        group.foundersMeet();
        group.elect(leader);
        assertRest(leader, 2_000);
    }

    @Test
    void aRollingRestartWithFastClocksAddsNoGap() {
        foundAndTakeLease();
        snapshotAll();
        for (final int id : new int[] {3, 2}) {
            start(id);
            group.runsFor(2 * ABOUT_MS);
        }
        group.stops(1);
        for (int id = 1; id <= 3; id++) {
            wrongMs[id] = HOUR;
        }
        start(1);
        group.elect(2);
        assertRest(2, 2_000);
    }

    @Test
    void aGroupCountsNoGapBeforeItsRaiseAndEachOneAfterIt() {
        level = Levels.FLOOR;
        foundAndTakeLease();
        stopAllFor(HOUR);
        askedMs += HOUR;
        assertEquals(CountsGaps.UNBOUNDED, machines[1].latestDate());
        level = Levels.newest();
        start(1, 2, 3);
        group.elect(1);
        assertRest(1, 1_000);
        group.runsFor(2 * ABOUT_MS);
        assertEquals(Levels.GAPS, levelAt(1), "a higher level would end the rollback");
        stopAllFor(MINUTE);
        start(1, 2, 3);
        group.elect(1);
        assertRest(1, 1_000 + 2 * ABOUT_MS);
    }

    @Test
    void theRaiseWaitsUntilEachMemberAnswersAndKnowsItsLevel() {
        level = Levels.FLOOR;
        foundAndTakeLease();
        level = Levels.newest();
        start(1, 2);
        group.elect(1);
        group.runsFor(1_000);
        assertRest(1, 2_000);
        assertEquals(Levels.FLOOR, levelAt(3), "node 3 knows no more");

        group.stops(2);
        group.runsFor(1_000);
        start(3);
        group.runsFor(1_000);
        assertRest(1, 2_000);
        assertEquals(Levels.FLOOR, levelAt(3), "node 2 may return with an older program");

        start(2);
        group.runsUntil(() -> levelAt(2) == Levels.GAPS, "the group rises");
    }

    @Test
    void noCommandWaitsForTheRaise() {
        level = Levels.FLOOR;
        foundAndTakeLease();
        level = Levels.newest();
        start(1, 2);
        group.elect(1);
        group.runsFor(1_000);
        final long usualMs = timeOfACommandMs();
        start(3);
        for (final long endMs = trueMs() + 1_000; trueMs() < endMs;) {
            assertTrue(timeOfACommandMs() <= usualMs + 1);
        }
        assertEquals(Levels.GAPS, levelAt(1));
    }

    private long timeOfACommandMs() {
        final long offeredMs = trueMs();
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 1, 1);
        group.runsUntil(() -> answers.committed == 1, "the command is committed");
        final long tookMs = trueMs() - offeredMs;
        group.runsFor(5);
        return tookMs;
    }

    /** A leader that reached the level first would hold commands and reads until it had measured a gap. */
    @Test
    void aLeaderReplaysItsLogBeforeTheRaise() {
        level = Levels.FLOOR;
        foundAndTakeLease();
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 200, 1);
        group.runsUntil(() -> answers.committed == 200, "the commands are committed");
        stopAllFor(MINUTE);
        level = Levels.newest();
        start(1, 2, 3);
        group.appliesOneInACycle(1);
        group.winsElection(1);
        final long lastIndex = group.log(1).lastIndex();
        group.runsUntil(() -> levelAt(1) == Levels.GAPS, "the group rises");
        assertTrue(group.agent(1).status().appliedIndex() >= lastIndex);
    }

    @Test
    void aGroupThatCountsNoGapsStaysAtTheFloor() {
        for (final int known : List.of(Levels.FLOOR, Levels.newest())) {
            for (int id = 1; id <= 3; id++) {
                group.restarts(id, new GapLease(LEASE_MS, this::trueMs) {
                    @Override
                    public boolean countsGaps() {
                        return false;
                    }
                }, storage -> storage.reopenedAtLevel(known));
            }
            group.elect(1);
            group.runsFor(1_000);
            assertEquals(Levels.FLOOR, levelAt(1));
        }
    }

    private int levelAt(int id) {
        return group.agent(id).leadership().level();
    }

    @Test
    void aRestartWithoutATimerWritesNoTime() {
        group.cyclesTake(1);
        start(1, 2, 3);
        group.elect(1);
        group.runsFor(ABOUT_MS);
        stopAllFor(HOUR);
        start(1, 2);
        group.elect(1);
        final CompletableFuture<LookOutcome<Long>> look = group.agent(1).look(machines[1]::now, Reading.LEADER);
        group.runsFor(10);
        assertTrue(look.isDone(), "the leader waits for no clock");
        assertFalse(machines[1].isGapCounted());
    }

    /** The simulator holds each lifetime against its true time. */
    @Test
    @Tag("slow")
    void noSeedEndsALeaseEarly() throws InterruptedException {
        Seeds.playOrReplay(Simulation.of(() -> new GapLease(3_000, () -> 0), Registers::command)
            .withGroupSizes(1, 3, 3, 3, 5).withNewcomers(2).withReadings()
            .withReplay(seed -> "mvn -q -pl engine/tests -am -Pslow verify -Dtest=GapsTest -Dseed=" + seed), 6);
    }
}
