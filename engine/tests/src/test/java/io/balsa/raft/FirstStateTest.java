package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Storage.Standing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that data which the founders loaded before their start stay, and reach every member. */
class FirstStateTest {
    private static final long LOADED = 1_000;
    private static final List<Integer> ALL = List.of(1, 2, 3);

    private final Balance[] balances = new Balance[4];
    private boolean hasHash = true;
    private int hashEvery = 8;
    private AgentGroup group;

    private void found(long... loaded) {
        group = new AgentGroup(loaded.length, 4096, 256, 64 << 10, id -> new Balance(0, false),
            config -> config.snapshotEveryBytes(0).stateHashEvery(hashEvery));
        group.cyclesTake(2);
        for (int id = 1; id <= loaded.length; id++) {
            start(id, loaded[id - 1], MemoryStorage::foundedToday);
            group.log(id).keepsAll = true;
        }
    }

    private void start(int id, long loaded, UnaryOperator<MemoryStorage> directory) {
        balances[id] = new Balance(loaded, hasHash);
        group.restarts(id, balances[id], directory);
    }

    private void restartEmpty(int id) {
        start(id, 0, MemoryStorage::reopened);
    }

    private Optional<RaftAgent<Long>> leader() {
        return group.agents.stream().filter(agent -> agent.leadership().leads()).findAny();
    }

    /** Offers a command until one is committed, and returns its reply. */
    private long add() {
        for (int attempt = 0; attempt < 20; attempt++) {
            group.runsUntil(() -> leader().isPresent(), "one leads");
            final AgentGroup.Answers answers = AgentGroup.offer(leader().orElseThrow(), 1, 8);
            group.runsUntil(() -> answers.committed + answers.rejected + answers.indeterminate > 0, "an outcome");
            if (answers.committed == 1) {
                return answers.lastReply;
            }
            group.runsFor(100);
        }
        throw new AssertionError("no leader takes a command: " + group.agent(1).status());
    }

    private void assertSums(long sum, List<Integer> ids) {
        group.runsFor(3_000);
        assertEquals(ids.stream().map(id -> sum).toList(), ids.stream().map(id -> balances[id].sum).toList());
    }

    private <T> T await(CompletableFuture<T> future) {
        group.runsUntil(future::isDone, "an outcome");
        return future.join();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void loadedDataOutlastARestartRightAfterTheFirstAnswer(int size) {
        found(IntStream.range(0, size).mapToLong(id -> LOADED).toArray());
        assertEquals(LOADED + 1, add());
        final List<Integer> ids = ALL.subList(0, size);
        ids.forEach(id -> assertTrue(group.snapshots(id).newest().isPresent()));
        ids.forEach(this::restartEmpty);
        assertEquals(LOADED + 2, add());
        assertSums(LOADED + 2, ids);
    }

    @Test
    void aStateThatIsLoadedAtEveryStartCountsOnce() {
        found(LOADED);
        add();
        group.restarts(1, balances[1]);
        assertEquals(LOADED + 2, add());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRebuiltMemberGetsTheFirstStateAndServesTheFeedFromItsStart(boolean hasLaterSnapshots) {
        found(LOADED, LOADED, LOADED);
        group.elect(1);
        for (int i = 0; i < 3; i++) {
            add();
            if (hasLaterSnapshots) {
                await(group.agent(1).takeSnapshot());
            }
        }
        start(3, 0, directory -> directory.wipedAs(Standing.VOTE_LOST));
        assertSums(LOADED + 3, ALL);
        restartEmpty(3);
        assertSums(LOADED + 3, ALL);
        final Feed<byte[]> feed = await(group.agent(3).feed(Feed.Position.START, 1 << 20, Duration.ZERO));
        assertEquals(3, assertInstanceOf(Feed.Batch.class, feed).entries().size());
    }

    @Test
    void foundersThatDifferTakeNothingAndNameEachOtherUntilTheyAreEqual() {
        hashEvery = 1; // no check may outvote node 3
        found(0, 0, LOADED);
        group.elect(1);
        group.runsFor(5_000);
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 1, 8);
        assertInstanceOf(LookOutcome.NotReadable.class, await(group.agent(1).look(() -> 0, Reading.ANYWHERE)));
        assertInstanceOf(ChangeOutcome.Refused.class, await(group.agent(1).change(Change.upgrade())));
        assertEquals(1, answers.rejected);
        for (final int id : ALL) {
            final String said = group.agent(id).status().stateCheck().mismatch().orElseThrow();
            assertTrue(said.contains("node 1 has hash 1, node 2 has hash 1, node 3 has hash 3e9"), said);
            assertFalse(said.contains("rebuil"), said);
            assertEquals(Levels.FIRST, group.agent(id).leadership().level());
        }

        start(1, LOADED, MemoryStorage::reopened);
        start(2, LOADED, MemoryStorage::reopened);
        assertEquals(LOADED + 1, add());
        assertSums(LOADED + 1, ALL);
    }

    @Test
    void theOthersAreNoMajorityAgainstAFounderThatDiffersAndHasStopped() {
        found(0, 0, LOADED);
        group.elect(1);
        group.stops(3);
        restartEmpty(1);
        restartEmpty(2);
        group.elect(1);
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 1, 8);
        group.runsFor(10_000);
        assertEquals(0, answers.committed);
        assertTrue(group.agent(1).status().quorumTrouble().orElseThrow().contains("node 3"));
    }

    @Test
    void theFirstCommandAndTheFirstReadWaitForTheSnapshotsOfAMajority() {
        found(LOADED, LOADED, LOADED);
        ALL.forEach(id -> group.offLoop(id).hold());
        group.elect(1);
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 1, 8);
        final CompletableFuture<LookOutcome<Long>> read = group.agent(1).look(() -> balances[1].sum, Reading.ANYWHERE);
        group.runsFor(400);
        assertFalse(read.isDone());
        group.offLoop(1).release();
        group.runsFor(4_000);
        assertEquals(0, answers.committed + answers.rejected);
        assertTrue(group.agent(1).status().quorumTrouble().orElseThrow().contains("node 2 has not stored"));
        group.offLoop(2).release();
        group.runsUntil(() -> answers.committed == 1, "it is committed");
        assertEquals(LOADED, balances[3].sum, "node 3 applies no command before its snapshot");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFounderThatRestartsWithoutItsDataBeforeItsSnapshotGetsTheLeaders(boolean withHash) {
        hasHash = withHash;
        found(LOADED, LOADED, LOADED);
        group.offLoop(3).hold();
        group.elect(1);
        add();
        group.runsFor(200);
        assertEquals(group.log(1).lastIndex(), group.log(3).lastIndex());
        restartEmpty(3);
        assertSums(LOADED + 1, ALL);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaderWithoutTheFirstStateHandsOver(boolean withHash) {
        hasHash = withHash;
        found(LOADED, LOADED, LOADED);
        group.offLoop(3).hold();
        group.elect(1);
        add();
        group.runsFor(200);
        group.stops(1);
        restartEmpty(3);
        group.winsElection(3);
        assertEquals(LOADED + 2, add());
        assertSums(LOADED + 2, List.of(2, 3));
    }

    @ParameterizedTest
    @CsvSource({"1, 2, 3", "3, 2, 1"})
    void aLeaderWithoutTheFirstStateHandsOverToTheOnlyFounderThatStoredIt(int holder, int leader, int unproven) {
        hasHash = false;
        found(LOADED, LOADED, LOADED);
        group.offLoop(leader).hold();
        group.offLoop(unproven).hold();
        group.elect(holder);
        group.runsUntil(() -> group.snapshots(holder).newest().isPresent(), "it stores");
        group.runsFor(200);
        restartEmpty(leader);
        restartEmpty(unproven);
        // This delays a hand-over to it until the leader's no-op is committed, which it cannot apply.
        group.log(unproven).room = RaftLog.Room.DISK_FULL;
        group.winsElection(leader);
        group.runsFor(2_000);
        group.log(unproven).room = RaftLog.Room.YES;
        assertSums(LOADED, ALL);
        assertEquals(LOADED + 1, add());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theOnlyFounderThatStoredTheFirstStateIsNotRemoved(int holder) {
        found(LOADED, LOADED, LOADED);
        final List<Integer> others = ALL.stream().filter(id -> id != holder).toList();
        others.forEach(id -> group.offLoop(id).hold());
        group.elect(1);
        group.runsUntil(() -> group.snapshots(holder).newest().isPresent(), "it stores");
        final ChangeOutcome.Refused refused =
            assertInstanceOf(ChangeOutcome.Refused.class, await(group.agent(1).change(Change.remove(holder))));
        assertTrue(refused.isTemporary() && refused.reason().contains("first state"), refused.reason());

        final CompletableFuture<ChangeOutcome> removal = group.agent(1).change(Change.remove(holder));
        group.runsFor(100);
        others.forEach(id -> group.offLoop(id).release());
        assertInstanceOf(ChangeOutcome.Done.class, await(removal));
        group.stops(holder);
        others.forEach(this::restartEmpty);
        assertSums(LOADED, others);
    }

    @Test
    void foundersThatCannotStoreTheFirstStateCanBeRemoved() {
        found(LOADED, LOADED, LOADED);
        group.offLoop(2).hold();
        group.offLoop(3).hold();
        group.elect(1);
        group.runsUntil(() -> group.snapshots(1).newest().isPresent(), "it stores");
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).change(Change.remove(3))));
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).change(Change.remove(2))));
        assertEquals(LOADED + 1, add());
    }

    @Test
    void withoutAHashARestartedLeaderYieldsToFoundersThatStillHoldTheData() {
        hasHash = false;
        found(LOADED, LOADED, LOADED);
        ALL.forEach(id -> group.offLoop(id).hold());
        group.elect(1);
        group.runsFor(200);
        restartEmpty(1);
        group.winsElection(1);
        group.runsFor(200);
        ALL.forEach(id -> group.offLoop(id).release());
        assertEquals(LOADED + 1, add());
        assertSums(LOADED + 1, ALL);
    }

    @Test
    void withoutAHashAFounderThatMissedTheFoundingAndItsDataGetsTheLeaders() {
        hasHash = false;
        found(LOADED, LOADED, LOADED);
        group.log(3).room = RaftLog.Room.DISK_FULL;
        group.winsElection(1);
        group.runsUntil(() -> group.snapshots(2).newest().isPresent(), "the others store");
        assertEquals(0, group.log(3).lastIndex());
        group.log(3).room = RaftLog.Room.YES;
        restartEmpty(3);
        assertSums(LOADED, ALL);
    }

    @Test
    void foundersThatHaveAllLostTheirDataSaySoAndGoOnOnceOneHasThem() {
        found(LOADED, LOADED, LOADED);
        ALL.forEach(id -> group.offLoop(id).hold());
        group.elect(1);
        group.runsFor(200);
        ALL.forEach(this::restartEmpty);
        group.runsFor(5_000);
        assertTrue(group.agent(2).status().quorumTrouble().orElseThrow().contains("lacks the state"));
        final CompletableFuture<LookOutcome<Long>> stale = group.agent(1).look(() -> balances[1].sum, Reading.STALE);
        start(2, LOADED, MemoryStorage::reopened);
        assertEquals(LOADED, assertInstanceOf(LookOutcome.Seen.class, await(stale)).value());
        assertEquals(LOADED + 1, add());
        assertSums(LOADED + 1, ALL);
    }

    @Test
    void aMachineWithoutAViewOrWithABrokenOneServesFromItsLog() {
        found(0, 0, 0);
        balances[1].hasView = false;
        balances[2].isViewBroken = true;
        balances[3].isViewBroken = true;
        assertEquals(1, add());
        assertSums(1, ALL);
        ALL.forEach(id -> assertEquals(Optional.empty(), group.snapshots(id).newest()));
        assertTrue(group.parts(2).snapshots.warningToLog().contains("not written yet"));
    }

    /** Founders are killed, cut off and slowed at random during the founding, and come back with or without data. */
    @Test
    void noSeedLosesTheLoadedData() {
        for (int seed = 1; seed <= 60; seed++) {
            final SplittableRandom random = new SplittableRandom(seed);
            final List<AgentGroup.Answers> offered = new ArrayList<>();
            found(LOADED, LOADED, LOADED);
            group.winsElection(1 + random.nextInt(3));
            for (int step = 0; step < 30; step++) {
                disturb(1 + random.nextInt(3), random);
                leader().ifPresent(agent -> offered.add(AgentGroup.offer(agent, 1, 8)));
                group.runsFor(random.nextInt(4) == 0 ? random.nextInt(900) : random.nextInt(6));
            }
            group.network.heal();
            ALL.forEach(id -> start(id, LOADED, MemoryStorage::reopened));
            final long sum = add();
            final long committed = offered.stream().filter(answers -> answers.committed == 1).count();
            assertTrue(sum > LOADED + committed && offered.stream()
                .allMatch(answers -> answers.committed == 0 || answers.lastReply > LOADED), "seed " + seed);
            assertSums(sum, ALL);
        }
    }

    private void disturb(int id, SplittableRandom random) {
        switch (random.nextInt(8)) {
            case 0, 1 -> group.offLoop(id).hold();
            case 2 -> group.offLoop(id).release();
            case 3 -> group.network.cut(id, id % 3 + 1);
            case 4, 5 -> group.network.heal();
            default -> {
                // Before the first membership the founders have agreed on nothing, so their data may still change.
                final boolean mayBeEmpty = group.agent(id).status().members().index() > 0;
                start(id, mayBeEmpty && random.nextBoolean() ? 0 : LOADED, MemoryStorage::reopened);
            }
        }
    }
}
