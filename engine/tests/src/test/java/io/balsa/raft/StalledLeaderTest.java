package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

import io.balsa.raft.core.Role;
import io.balsa.raft.core.Stall;
import io.balsa.raft.internal.status.ResignationNotice;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import io.balsa.raft.wire.TimeoutNowEncoder;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stalls node 1, which leads, in virtual time and with the default timeouts. Callers submit at node 2. */
@Tag("slow")
class StalledLeaderTest {
    private static final long STEP_MS = 5;
    private static final long ELECTION_MS = 300;
    private static final long STALL_MS = 5_000;
    private static final long FOR_GOOD_MS = 3_600_000;

    /** The length of each node's applies and forces, by id; 0 for no time. */
    private final long[] applyMs = new long[4];
    private final long[] forceMs = new long[4];
    private final List<ResignationNotice> notices = new ArrayList<>();
    private final List<Long> waitSecondsOfNode1 = new ArrayList<>();
    private AgentGroup group;
    private IntFunction<Machine> machines = Machine::new;
    private boolean handsOver = true;
    private Durability durability = Durability.FORCED;
    private long electionMs = ELECTION_MS;
    private long freezeMs;
    private long submitEveryMs = 20;
    private long firstTerm;
    private long answeredMs;
    private long longestGapMs;

    private class Machine implements StateMachine<Long> {
        private final int id;

        Machine(int id) {
            this.id = id;
        }

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            group.callLasts(id, applyMs[id]);
            return index;
        }

        @Override
        public Optional<View> freeze() {
            group.callLasts(id, freezeMs);
            return Optional.of(out -> out.write(1));
        }
    }

    /** Makes a new leader hold commands back until it has applied an entry of its term. */
    private final class TimedMachine extends Machine implements Timed {
        private long now;

        TimedMachine(int id) {
            super(id);
        }

        @Override
        public void onTime(long index, long millis) {
            now = millis;
        }

        @Override
        public long now() {
            return now;
        }

        @Override
        public long wakeAt() {
            return NEVER;
        }

        @Override
        public long ownClock() {
            return group.elapsedMs();
        }
    }

    private void startTimed() {
        machines = TimedMachine::new;
        start();
    }

    private void start() {
        group = new AgentGroup(3, 1 << 14, 256, 64 << 10, Machine::new,
            config -> config.snapshotEveryBytes(0).handOverWhenStalled(handsOver)
                .electionTimeout(Duration.ofMillis(electionMs)));
        group.cyclesTake(STEP_MS);
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, ExactlyOnce.of(machines.apply(id), Codec.LONG),
                storage -> storage.reopenedAtLevel(Levels.newest()).with(durability));
            group.log(id).countsInMemory = durability == Durability.MEMORY_QUORUM;
        }
        firstTerm = group.elect(1).leadership().term();
        run(2_000);
        longestGapMs = 0;
    }

    private void run(long millis) {
        for (long leftMs = millis; leftMs > 0; leftMs -= STEP_MS) {
            if (group.elapsedMs() % submitEveryMs == 0) {
                submit();
            }
            for (int id = 1; id <= 3; id++) {
                group.log(id).forcesEvery(forceMs[id], group.elapsedMs() + 700L * id); // out of step
            }
            group.cycle();
            longestGapMs = Math.max(longestGapMs, group.elapsedMs() - answeredMs);
            takeNotices();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a missing answer shows as a gap
    private void submit() {
        group.agent(2).submit(new byte[1], Duration.ofMinutes(1)).thenAccept(
            outcome -> answeredMs = outcome instanceof SubmitOutcome.Applied ? group.elapsedMs() : answeredMs);
    }

    private void takeNotices() {
        for (int id = 1; id <= 3; id++) {
            final Optional<ResignationNotice> notice = group.parts(id).events.takeResignation();
            notice.ifPresent(notices::add);
            if (id == 1 && notice.isPresent()) {
                waitSecondsOfNode1.add(notice.get().waitNs() / 1_000_000_000);
            }
        }
    }

    private void slowDown(int id, long millis) {
        forceMs[id] = millis;
        group.log(id).tailEntries = 40;
    }

    private int leader() {
        return group.agent(2).leadership().leaderId();
    }

    private long changes() {
        return group.agent(2).leadership().term() - firstTerm;
    }

    private void assertStays(long millis) {
        run(millis);
        assertEquals(List.of(), notices);
        assertEquals(0, changes());
        assertEquals(1, leader());
    }

    private void assertHandsOver(Stall stall, long fromMs, long toMs) {
        assertStays(fromMs);
        run(toMs - fromMs);
        assertEquals(List.of(new ResignationNotice(stall, leader(), 2 * STALL_MS * 1_000_000)), notices);
        assertEquals(1, changes());
    }

    @ParameterizedTest
    @EnumSource(Durability.class)
    void aSlowDiskHoldsCallersUpForLessThanTwoTimeouts(Durability counted) {
        durability = counted;
        start();
        slowDown(1, 2_000);
        assertHandsOver(Stall.SLOW_DISK, STALL_MS, 7_500);
        assertTrue(longestGapMs > 1_000);
        longestGapMs = 0;
        run(15_000);
        assertTrue(longestGapMs < 100, longestGapMs + " ms");
        assertEquals("this leader's slow disk has held callers up for 5000 ms, while a majority keeps up. It hands over"
            + " to node " + leader() + ", and seeks no leadership for 10000 ms. Check the disk's space and health",
            notices.getLast().describe(Duration.ofMillis(STALL_MS)));
    }

    @Test
    void aHungDiskCostsCallersNoElectionTimeout() {
        start();
        group.log(1).hangs = true;
        assertHandsOver(Stall.HUNG_DISK, STALL_MS - 50, STALL_MS + 150);
        assertTrue(longestGapMs < ELECTION_MS / 2, longestGapMs + " ms");
    }

    @Test
    void aFullDiskKeepsItsShortDelay() {
        start();
        group.log(1).room = RaftLog.Room.DISK_FULL;
        assertHandsOver(Stall.FULL_DISK, ELECTION_MS, ELECTION_MS + 200);
    }

    @Test
    void aLeaderWithAHungDiskStepsDownIfNobodyTakesOver() {
        start();
        applyMs[2] = FOR_GOOD_MS;
        applyMs[3] = FOR_GOOD_MS;
        group.log(1).hangs = true;
        run(STALL_MS + 9 * ELECTION_MS); // the hung followers campaign late
        assertEquals(List.of(new ResignationNotice(Stall.HUNG_DISK, -1, 2 * STALL_MS * 1_000_000)), notices);
        assertTrue(leader() > 1);
    }

    @ParameterizedTest
    @ValueSource(longs = {FOR_GOOD_MS, 200})
    void aHungOrSlowMachineIsLeft(long millis) {
        start();
        applyMs[1] = millis;
        assertHandsOver(Stall.STATE_MACHINE, STALL_MS, 2 * STALL_MS);
        assertTrue(longestGapMs < 2 * ELECTION_MS, longestGapMs + " ms");
    }

    @Test
    void aMachineThatHangsInTheOnlyCommandIsLeft() {
        start();
        submitEveryMs = FOR_GOOD_MS;
        run(100);
        applyMs[1] = FOR_GOOD_MS;
        submit();
        assertHandsOver(Stall.STATE_MACHINE, STALL_MS, STALL_MS + 1_000);
    }

    @Test
    void aSlowDiskThatTheFollowersHideMovesNothing() {
        start();
        forceMs[1] = 2_000;
        assertStays(20_000);
        assertTrue(longestGapMs < 100, longestGapMs + " ms");
    }

    @Test
    void separateStallsOfADiskDoNotAddUp() {
        start();
        slowDown(1, 0);
        for (int stall = 0; stall < 5; stall++) {
            group.log(1).hangs = true;
            assertStays(3_000);
            group.log(1).hangs = false;
            assertStays(1_000);
        }
    }

    @ParameterizedTest
    @EnumSource(Durability.class)
    void disksThatAreAllSlowMoveNothing(Durability counted) {
        durability = counted;
        for (final long millis : new long[] {500, 2_000, 7_000}) {
            Arrays.fill(forceMs, 0);
            start();
            Arrays.fill(forceMs, millis);
            slowDown(1, millis);
            assertStays(40_000);
        }
    }

    @Test
    void aStallOfAllDisksMovesNothingThoughItEndsLastAtTheLeader() {
        start();
        hangAllDisksAndFreeTheFollowers();
        assertStays(1_000);
        group.log(1).hangs = false;
        assertStays(2 * STALL_MS);
    }

    @Test
    void aDiskThatHangsOnAfterAStallOfAllIsLeft() {
        start();
        hangAllDisksAndFreeTheFollowers();
        assertHandsOver(Stall.HUNG_DISK, 1_000, STALL_MS);
    }

    private void hangAllDisksAndFreeTheFollowers() {
        for (int id = 1; id <= 3; id++) {
            group.log(id).hangs = true;
        }
        assertStays(8_000);
        group.log(2).hangs = false;
        group.log(3).hangs = false;
    }

    @Test
    void aLeaderThatTheMajorityNeedsStays() {
        start();
        group.network.cut(1, 3);
        slowDown(1, 2_000);
        assertStays(20_000);
    }

    @Test
    void aMachineThatIsMerelySlowIsNotJudgedByOneVoter() {
        start();
        applyMs[1] = 200;
        applyMs[3] = 200;
        assertStays(20_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHungMachineIsLeftToTheOneSoundVoter(boolean isOtherHung) {
        start();
        applyMs[1] = FOR_GOOD_MS;
        if (isOtherHung) {
            applyMs[3] = FOR_GOOD_MS;
        } else {
            group.network.cut(1, 3);
            group.network.cut(2, 3);
        }
        assertHandsOver(Stall.STATE_MACHINE, STALL_MS, STALL_MS + 1_000);
        assertEquals(2, leader());
    }

    @Test
    void aVoterThatReturnsIsNotChargedWithItsAbsence() {
        start();
        submitEveryMs = FOR_GOOD_MS;
        run(100);
        group.network.cut(1, 3);
        group.network.cut(2, 3);
        applyMs[1] = FOR_GOOD_MS;
        applyMs[2] = FOR_GOOD_MS;
        submit();
        assertStays(4 * STALL_MS);
        group.network.heal();
        assertHandsOver(Stall.STATE_MACHINE, STALL_MS, STALL_MS + 1_500);
        assertEquals(3, leader());
    }

    @Test
    void aHungFollowerLetsTheSoundOneCampaignFirst() {
        startTimed();
        applyMs[2] = FOR_GOOD_MS;
        submitEveryMs = FOR_GOOD_MS;
        submit();
        run(ELECTION_MS);
        isolateNode1();
        for (int timeouts = 0; timeouts < 3; timeouts++) {
            group.network.cut(2, 3); // until the timers of both have expired
            run(ELECTION_MS);
        }
        assertEquals(Role.FOLLOWER, group.agent(2).status().role());
        assertEquals(Role.PRE_CANDIDATE, group.agent(3).status().role());
    }

    private void isolateNode1() {
        group.network.cut(1, 2);
        group.network.cut(1, 3);
    }

    /** Gives node 3 the longest log, and isolates the leader. */
    private void leaveOnlyNode3ToWin() {
        group.network.cut(1, 2);
        AgentGroup.offer(group.agent(1), 1, 1);
        run(ELECTION_MS / 3);
        isolateNode1();
        longestGapMs = 0;
    }

    @ParameterizedTest
    @CsvSource({"3600000, 300", "400, 300", "3600000, 1000"})
    void aWinnerThatHangsOrReplaysHandsOverWithinTwoTimeouts(long millis, long electionTimeoutMs) {
        electionMs = electionTimeoutMs;
        startTimed();
        applyMs[3] = millis;
        run(2_000);
        leaveOnlyNode3ToWin();
        run(3 * STALL_MS);
        assertEquals(List.of(new ResignationNotice(Stall.STATE_MACHINE, 2, 2 * STALL_MS * 1_000_000)), notices);
        assertEquals(2, changes());
        assertTrue(longestGapMs > STALL_MS && longestGapMs < 2 * STALL_MS, longestGapMs + " ms");
    }

    @Test
    void aWaitDoesNotProtectAWinnerThatHasAppliedNothingOfItsTerm() {
        startTimed();
        applyMs[1] = FOR_GOOD_MS;
        run(STALL_MS + 1_000);
        group.elect(1);
        run(STALL_MS + 1_000);
        assertEquals(List.of(10L, 20L), waitSecondsOfNode1);
        assertTrue(leader() > 1);
    }

    @Test
    void aNewLeadershipDoesNotInheritTheVerdictOnTheMachine() {
        start();
        applyMs[1] = 200;
        run(2 * STALL_MS + STALL_MS / 5);
        assertEquals(1, changes());
        applyMs[1] = 0;
        run(2 * STALL_MS);
        final long term = group.elect(1).leadership().term();
        group.network.heal();
        run(STALL_MS);
        assertEquals(1, notices.size());
        assertEquals(term, group.agent(2).leadership().term());
    }

    @Test
    void membersThatAllReplayElectALeaderAndKeepIt() {
        startTimed();
        Arrays.fill(applyMs, 200);
        applyMs[3] = 240;
        run(3_000);
        submitEveryMs = FOR_GOOD_MS;
        leaveOnlyNode3ToWin();
        run(8 * ELECTION_MS);
        assertEquals(3, leader());
        run(45_000);
        assertEquals(List.of(), notices);
        assertEquals(1, changes());
        assertEquals(group.agent(3).status().commitIndex(), group.agent(3).status().appliedIndex());
    }

    @Test
    void overloadMovesNothingThoughTheLeaderIsTheSlowest() {
        start();
        Arrays.fill(applyMs, 25);
        applyMs[1] = 35;
        assertStays(60_000);
        final RaftStatus status = group.agent(1).status();
        assertTrue((status.commitIndex() - status.appliedIndex()) * applyMs[1] > 2 * STALL_MS);
    }

    @Test
    void aCommandThatIsSlowEverywhereMovesNothing() {
        start();
        submitEveryMs = FOR_GOOD_MS;
        run(100);
        Arrays.fill(applyMs, 20_000);
        applyMs[1] = 28_000;
        submit();
        assertStays(35_000);
    }

    @Test
    void aSnapshotAndTheBacklogAfterItMoveNothing() {
        start();
        submitEveryMs = 40;
        applyMs[1] = 15;
        freezeMs = 20_000;
        final CompletableFuture<Long> snapshot = group.agent(1).takeSnapshot();
        assertStays(60_000);
        assertTrue(snapshot.getNow(0L) > 0);
    }

    @Test
    void aPauseOfTheProcessDoesNotCount() {
        electionMs = 30_000; // the pause itself must cause no election
        start();
        run(electionMs);
        group.log(1).hangs = true;
        applyMs[1] = 14_000;
        run(1_000);
        applyMs[1] = 0;
        group.callKeepsTheLoop(1, 2 * STALL_MS);
        assertStays(2_000);
        group.log(1).hangs = false;
        assertStays(STALL_MS);
    }

    @Test
    void withTheSettingOffOnlyAHungDiskEndsTheLeadership() {
        handsOver = false;
        start();
        slowDown(1, 2_000);
        applyMs[1] = FOR_GOOD_MS;
        assertStays(20_000);
        group.log(1).hangs = true;
        run(STALL_MS + 4 * ELECTION_MS);
        assertTrue(leader() > 1);
        assertEquals(List.of(), notices);
    }

    private void preferNode1() {
        setPriorities(Map.of(1, 1));
    }

    private void setPriorities(Map<Integer, Integer> priorities) {
        final CompletableFuture<ChangeOutcome> outcome = group.agent(1).setPriorities(priorities);
        run(500);
        assertTrue(outcome.isDone() && outcome.join() instanceof ChangeOutcome.Done);
    }

    private void fillDiskOfNode1Briefly() {
        group.log(1).room = RaftLog.Room.DISK_FULL;
        run(1_000);
        group.log(1).room = RaftLog.Room.YES;
    }

    private void handOverToAny() {
        final CompletableFuture<Optional<String>> refusal = group.agent(leader()).handOver(Outcome.Rejected.NO_LEADER);
        run(ELECTION_MS + 100);
        assertEquals(Optional.empty(), refusal.getNow(Optional.of("pending")));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void theSuccessorOfTheHigherPriorityIsChosen(int better) {
        start();
        setPriorities(Map.of(1, 3, better, 2));
        handOverToAny();
        assertEquals(better, leader());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aStalledLeaderPassesOverASlowDiskWhateverItsPriority(int slow) {
        durability = Durability.MEMORY_QUORUM;
        start();
        setPriorities(Map.of(1, 3, slow, 2));
        forceMs[slow] = 1_000;
        applyMs[1] = FOR_GOOD_MS;
        assertHandsOver(Stall.STATE_MACHINE, STALL_MS, STALL_MS + 1_000);
        assertEquals(5 - slow, leader());
    }

    @Test
    void aMemberThatWaitsIsChosenOnlyIfItIsAlone() {
        start();
        fillDiskOfNode1Briefly();
        run(200);
        final int first = leader();
        handOverToAny();
        assertEquals(5 - first, leader());
        applyMs[first] = FOR_GOOD_MS;
        run(200);
        handOverToAny();
        assertEquals(1, leader());
    }

    @Test
    void aPreferredMemberIsPassedOverWhileItsDiskIsMuchSlower() {
        durability = Durability.MEMORY_QUORUM;
        start();
        forceMs[3] = 2_500;
        setPriorities(Map.of(3, 1));
        assertStays(15_000);
        forceMs[3] = 0;
        run(STALL_MS);
        assertEquals(3, leader());
    }

    @Test
    void equallySlowDisksKeepTheirPriorities() {
        durability = Durability.MEMORY_QUORUM;
        start();
        Arrays.fill(forceMs, 1_000);
        run(3_000);
        setPriorities(Map.of(3, 1));
        run(12 * ELECTION_MS);
        assertEquals(3, leader());
        assertEquals(1, changes());
    }

    @Test
    void aFailedTransferSaysWhetherItMayStillHappen() {
        start();
        applyMs[3] = 2_000;
        run(100);
        applyMs[3] = 0;
        final CompletableFuture<Optional<String>> neverCalled = group.agent(1).handOver(3);
        assertStays(3_000);
        assertTrue(neverCalled.join().orElseThrow().contains("this one still leads"));

        group.network.port(1).holdsTemplate = TimeoutNowEncoder.TEMPLATE_ID;
        final CompletableFuture<Optional<String>> called = group.agent(1).handOver(3);
        run(3 * ELECTION_MS);
        assertTrue(called.join().orElseThrow().contains("it may still depose this one"));
    }

    @Test
    void aPriorityCountsOnlyAfterTheWait() {
        start();
        preferNode1();
        fillDiskOfNode1Briefly();
        run(2 * STALL_MS);
        assertEquals(1, changes());
        run(12 * ELECTION_MS);
        assertEquals(1, leader());
    }

    @Test
    void aPriorityCountsOnlyOnceTheDiskIsQuickAgain() {
        durability = Durability.MEMORY_QUORUM; // there a follower with a slow disk keeps pace
        start();
        preferNode1();
        slowDown(1, 2_000);
        run(2 * STALL_MS);
        group.log(1).tailEntries = Integer.MAX_VALUE;
        run(30_000);
        assertEquals(1, changes());
        forceMs[1] = 0;
        run(STALL_MS);
        assertEquals(1, leader());
    }

    @Test
    void aWaitingMemberCanBeNamedOrElectedAndStillLeavesAFullDisk() {
        start();
        fillDiskOfNode1Briefly();
        submitEveryMs = FOR_GOOD_MS;
        run(500);
        final CompletableFuture<Optional<String>> refusal = group.agent(leader()).handOver(1);
        run(500);
        assertEquals(Optional.empty(), refusal.getNow(Optional.of("pending")));
        fillDiskOfNode1Briefly();
        assertEquals(List.of(10L, 20L), waitSecondsOfNode1);
        run(500);
        final long beforeMs = group.elapsedMs();
        group.elect(1);
        assertTrue(group.elapsedMs() - beforeMs < STALL_MS);
    }

    @Test
    void tenMinutesOfLongReadsAtTheLeaderMoveItLessAndLess() {
        start();
        submitEveryMs = 1_000;
        preferNode1();
        readAtLeaderFor(300);
        final long early = notices.size();
        readAtLeaderFor(300);
        assertEquals(List.of(10L, 20L, 40L, 80L, 160L, 300L), waitSecondsOfNode1);
        assertTrue(early <= 15 && notices.size() - early <= 3, early + " of " + notices.size());
        group.cyclesTake(50);
        group.runsFor(600_000);
        group.cyclesTake(STEP_MS);
        fillDiskOfNode1Briefly();
        assertEquals(10L, waitSecondsOfNode1.getLast());
    }

    private void readAtLeaderFor(int seconds) {
        CompletableFuture<?> read = CompletableFuture.completedFuture(0);
        for (int second = 0; second < seconds; second++) {
            final int id = leader();
            if (read.isDone() && id > 0) {
                read = group.agent(id).look(() -> {
                    group.callLasts(id, 8_000);
                    return id;
                }, Reading.LEADER);
            }
            run(1_000);
        }
    }
}
