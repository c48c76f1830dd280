package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

import io.balsa.raft.spi.Storage.Standing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Node 3 of three voters comes back on an empty directory. Node 1 leads. */
@Tag("slow")
class StrandedVotersTest {
    private static final String CURE = "Stop node 3 and start it with BalsaNode.rebuild(true)";
    private static final String CURE_BY_EMPTYING = "Stop node 3, move its directory away, and start it with";

    private boolean rebuilds;
    private final AgentGroup group =
        new AgentGroup(3, 1024, 256, 64 << 10, id -> new Ledger(0), config -> config.rebuild(rebuilds));
    /** The directory on which node 3 was started last. */
    private MemoryStorage third = new MemoryStorage(3, group.log(3));

    private void found() {
        for (int id = 1; id <= 3; id++) {
            group.network.port(id).at = "at" + id;
            for (int other = 1; other <= 3; other++) {
                group.network.port(other).locate(id, "at" + id);
            }
            group.restarts(id, new Ledger(0), MemoryStorage::foundedToday);
        }
        group.elect(1);
        group.runsFor(200);
    }

    private void startThird(boolean withRebuild, UnaryOperator<MemoryStorage> next) {
        rebuilds = withRebuild;
        group.restarts(3, new Ledger(0), before -> {
            third = next.apply(before);
            return third;
        });
    }

    private void wipeThird(Standing standing) {
        startThird(false, storage -> storage.wipedAs(standing));
    }

    /** Stops node 3 in good order, and starts it with a rebuild. */
    private void rebuildThird() {
        startThird(true, storage -> {
            final MemoryStorage next = storage.reopened();
            next.committed = storage.committed;
            return next;
        });
    }

    private boolean isDemoted() {
        return third.votes.demotedFrom > 0;
    }

    private ChangeOutcome change(int at, Change change) {
        final CompletableFuture<ChangeOutcome> outcome = group.agent(at).change(change);
        group.runsUntil(outcome::isDone, "the change ends");
        return outcome.join();
    }

    private void done(Change change) {
        assertInstanceOf(ChangeOutcome.Done.class, change(1, change));
    }

    private void assertRefusedWithCure(int at, Change change) {
        final String reason = assertInstanceOf(ChangeOutcome.Refused.class, change(at, change)).reason();
        assertTrue(reason.endsWith(CURE), reason);
    }

    private void awaitTrouble(int id, String words) {
        group.runsUntil(() -> group.agent(id).status().quorumTrouble().orElse("").contains(words),
            "node " + id + " says: " + words);
    }

    private void assertNoAlarm() {
        for (int step = 0; step < 20; step++) {
            group.runsFor(60);
            group.agents.forEach(agent -> assertEquals(Optional.empty(), agent.status().quorumTrouble()));
        }
    }

    private void assertRebuildLeavesThird() {
        group.runsFor(200);
        rebuildThird();
        group.runsFor(300);
        assertFalse(isDemoted());
    }

    private void makeThirdALearner(Standing standing) {
        done(Change.remove(3));
        wipeThird(standing);
        done(Change.addLearner(3, "at3"));
        group.runsFor(200);
    }

    @ParameterizedTest
    @EnumSource(names = {"FOLLOWER", "JOINING"})
    void allNameTheVoterAndTheirCureWorks(Standing standing) {
        found();
        wipeThird(standing);
        for (int id = 1; id <= 2; id++) {
            assertRefusedWithCure(id, Change.add(3, "at3"));
        }
        awaitTrouble(1, CURE);
        awaitTrouble(3, CURE);
        assertFalse(isDemoted());

        rebuildThird();
        assertTrue(isDemoted(), "the start itself stores the standing");
        done(Change.add(3, "at3"));
        assertNoAlarm();
        group.elect(3);
    }

    @Test
    void aWipedVoterThatHearsNobodyAdvisesKeepingTheOtherDirectories() {
        found();
        group.network.cut(1, 3);
        group.network.cut(2, 3);
        wipeThird(Standing.FOLLOWER);
        awaitTrouble(3, CURE + ". Keep the other members' directories");
        assertFalse(group.agent(3).status().quorumTrouble().orElseThrow().contains("delete"));
    }

    @Test
    void aRepeatedReplacementIsRefusedWhileTheSuccessorIsStranded() {
        found();
        final Change repeated = Change.replace(9, 3, "at3");
        done(repeated);
        wipeThird(Standing.JOINING);
        assertRefusedWithCure(1, repeated);
        rebuildThird();
        done(repeated);
    }

    @Test
    void anAdditionIsRefusedWhileAnotherChangeIsUnderWay() {
        found();
        done(Change.remove(2));
        group.network.cut(1, 2);
        group.network.cut(2, 3);
        final CompletableFuture<ChangeOutcome> other = group.agent(1).change(Change.add(2, "at2"));
        group.runsFor(200);
        assertFalse(other.isDone());
        wipeThird(Standing.JOINING);
        assertRefusedWithCure(1, Change.add(3, "at3"));
    }

    @Test
    void aDirectoryThatHasNoLogYetIsCuredOnceItHasCaughtUp() {
        found();
        startThird(true, MemoryStorage::wiped);
        assertFalse(isDemoted());
        done(Change.add(3, "at3"));
        assertNoAlarm();
        assertTrue(isDemoted());
        group.elect(3);
    }

    @Test
    void aCuredDirectoryWaitsForTheTermsOfAllVotersWithoutAnAlarm() {
        found();
        group.network.cut(2, 3);
        startThird(true, MemoryStorage::wiped);
        assertNoAlarm();
        assertFalse(group.agent(3).status().voter());
        group.network.heal();
        group.runsUntil(() -> group.agent(3).status().voter(), "node 3 votes");
    }

    @Test
    void anAdditionWaitsForAVoterThatIsStartingButNotForOneThatIsDown() {
        found();
        group.network.cut(1, 3);
        done(Change.add(3, "at3"));
        wipeThird(Standing.JOINING);
        final CompletableFuture<ChangeOutcome> outcome = group.agent(1).change(Change.add(3, "at3"));
        group.runsFor(200);
        group.network.heal();
        group.runsUntil(outcome::isDone, "the change ends");
        assertInstanceOf(ChangeOutcome.Refused.class, outcome.join());
    }

    @Test
    void aMemberThatHasLostItsLeaderNamesTheVoterToo() {
        found();
        wipeThird(Standing.JOINING);
        group.runsFor(200);
        group.network.cut(1, 2);
        group.network.cut(1, 3);
        awaitTrouble(2, CURE);
        awaitTrouble(3, CURE);
    }

    @ParameterizedTest
    @EnumSource(names = {"FOLLOWER", "JOINING", "VOTE_LOST"})
    void theLastVoterSaysThatNoLeaderCanBeElected(Standing standing) {
        found();
        group.restarts(2, new Ledger(0), MemoryStorage::emptied);
        wipeThird(standing);
        awaitTrouble(1, "no leader can be elected: the voters [2, 3]");
    }

    @ParameterizedTest
    @EnumSource(names = {"FOLLOWER", "JOINING"})
    void aLearnerStaysAndSoDoesARemovedOne(Standing standing) {
        found();
        makeThirdALearner(standing);
        assertNoAlarm();
        assertRebuildLeavesThird();
        done(Change.remove(3));
        assertRebuildLeavesThird();
    }

    @ParameterizedTest
    @EnumSource(names = {"FOLLOWER", "JOINING"})
    void aReplacedDirectoryStays(Standing standing) {
        found();
        makeThirdALearner(standing);
        final MemoryStorage replaced = third;
        wipeThird(Standing.JOINING);
        done(Change.add(3, "at3"));
        startThird(true, successor -> replaced.reopened());
        awaitTrouble(3, CURE_BY_EMPTYING);
        assertRebuildLeavesThird();
    }

    @Test
    void aNewcomerStaysWhileItReplaysTheMembershipOfItsPredecessor() {
        found();
        AgentGroup.offer(group.agent(1), 900, 256);
        group.runsFor(200);
        done(Change.remove(3));
        group.runsFor(200);
        startThird(true, MemoryStorage::wiped);
        final CompletableFuture<ChangeOutcome> outcome = group.agent(1).change(Change.add(3, "at3"));
        group.runsUntil(() -> group.agent(3).status().commitIndex() > 2, "node 3 holds the first membership");
        group.network.cut(1, 3);
        assertNoAlarm();
        assertEquals(2, group.agent(3).status().members().index());
        assertRebuildLeavesThird();
        group.network.heal();
        group.runsUntil(outcome::isDone, "node 3 is added");
        assertInstanceOf(ChangeOutcome.Done.class, outcome.join());
        assertNoAlarm();
        assertFalse(isDemoted());
    }

    @Test
    void aVoterStaysAndSoDoesARemovedOne() {
        found();
        assertRebuildLeavesThird();
        done(Change.remove(3));
        assertRebuildLeavesThird();
    }

    @Test
    void aFollowerThatIsBeingAddedIsCuredAndTheChangeEnds() {
        found();
        makeThirdALearner(Standing.FOLLOWER);
        final CompletableFuture<ChangeOutcome> outcome = group.agent(1).change(Change.add(3, "at3"));
        awaitTrouble(1, CURE);
        rebuildThird();
        group.runsUntil(outcome::isDone, "node 3 is added");
        assertInstanceOf(ChangeOutcome.Done.class, outcome.join());
    }

    @Test
    void aFounderThatJoinsIsToldToBeginOnAnEmptyDirectory() {
        wipeThird(Standing.JOINING);
        group.elect(1);
        assertRebuildLeavesThird();
        awaitTrouble(1, CURE_BY_EMPTYING);
        awaitTrouble(3, CURE_BY_EMPTYING);
    }
}
