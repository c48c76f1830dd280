package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage.Standing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Directories that were removed, replaced or founded a second time, beside the group that they are out of. */
class WhoIsOutTest {
    private static final int MAX_COMMAND_BYTES = 256;

    /** Whether node 3 starts as the only founder. */
    private boolean foundsAlone;
    private MemoryStorage former;
    private final AgentGroup group = new AgentGroup(3, 1024, MAX_COMMAND_BYTES, 64 << 10, id -> machine(),
        config -> AgentGroup.MANUAL_SNAPSHOTS.apply(foundsAlone ? config.nodeId(3).members(List.of(3)) : config));

    WhoIsOutTest() {
        for (int id = 1; id <= 3; id++) {
            group.network.port(id).at = "at" + id;
            for (int other = 1; other <= 3; other++) {
                group.network.port(other).locate(id, "at" + id);
            }
            group.restarts(id, machine(), storage -> storage.reopenedAtLevel(Levels.newest()));
        }
        group.elect(1);
        group.runsUntil(() -> status(3).members().index() > 0
            && status(3).commitIndex() >= status(1).members().index(), "the log names the members");
    }

    private static StateMachine<Long> machine() {
        return ExactlyOnce.of(new Ledger(0), Codec.LONG);
    }

    private RaftStatus status(int id) {
        return group.agent(id).status();
    }

    private <T> T await(CompletableFuture<T> outcome) {
        group.runsUntil(outcome::isDone, "the call ends");
        return outcome.join();
    }

    private void change(Change change) {
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).change(change)));
    }

    private void isolate(int id) {
        IntStream.rangeClosed(1, 3).filter(other -> other != id).forEach(other -> group.network.cut(id, other));
    }

    private void wipeNode3As(Standing standing) {
        group.restarts(3, machine(), storage -> {
            former = storage;
            return storage.wipedAs(standing);
        });
    }

    private void assertNode3StaysOut(String why) {
        final Membership.Entry members = status(1).members();
        final long term = status(1).term();
        group.runsUntil(() -> status(3).removed(), "node 3 knows");
        final long kept = status(3).lastIndex();
        group.runsFor(1_500);
        assertTrue(status(3).removed());
        assertTrue(status(3).quorumTrouble().orElseThrow().contains(why), status(3).quorumTrouble().toString());
        assertEquals(Outcome.Rejected.NO_LEADER, status(3).leaderId());
        assertEquals(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.NO_LEADER),
            await(group.agent(3).submit(new byte[8], Duration.ofDays(1))));
        assertInstanceOf(LookOutcome.NotReadable.class, await(group.agent(3).look(() -> 0, Reading.STALE)));
        assertEquals(kept, status(3).lastIndex());
        assertEquals(members, status(1).members());
        assertEquals(term, status(1).term());
        assertFalse(status(1).removed() || status(2).removed());
        assertInstanceOf(SubmitOutcome.Applied.class, await(group.agent(2).submit(new byte[8], Duration.ofSeconds(5))));
    }

    @Test
    void aRemovedVoterRejectsCallsAndForgetsItsLeader() {
        change(Change.remove(3));
        group.runsFor(100);
        assertNode3StaysOut("removed");
    }

    @Test
    void aLearnerThatWasRemovedWhileItWasAwayIsTold() {
        change(Change.remove(3));
        wipeNode3As(Standing.JOINING);
        change(Change.addLearner(3, "at3"));
        group.runsUntil(() -> status(3).members().membership().find(3)
            .filter(self -> self.store() == former.identity().storeId() + 1_000).isPresent(), "it is named");
        isolate(3);
        change(Change.remove(3));
        group.runsFor(1_000);
        assertFalse(status(3).removed());
        group.network.heal();
        group.restarts(3, machine());
        assertNode3StaysOut("removed");
    }

    @Test
    void aVoterWhoseIdWasReusedDoesNotTakeItBack() {
        isolate(3);
        change(Change.remove(3));
        wipeNode3As(Standing.JOINING);
        group.network.heal();
        change(Change.add(3, "at3"));
        group.restarts(3, machine(), storage -> former.reopened());
        assertNode3StaysOut("another directory has its id");
    }

    @Test
    void aVoterThatWasRebuiltElsewhereDoesNotTakeItsIdBack() {
        wipeNode3As(Standing.VOTE_LOST);
        group.runsUntil(() -> status(3).voter(), "it is rebuilt");
        group.restarts(3, machine(), storage -> former.reopened());
        assertNode3StaysOut("another directory has its id");
    }

    private void foundAgain(int moves) {
        isolate(3);
        foundsAlone = true;
        wipeNode3As(Standing.VOTER);
        foundsAlone = false;
        group.runsUntil(() -> status(3).members().index() > 0, "it leads a group of its own");
        for (int move = 0; move < moves; move++) {
            final Change respelling = Change.move(3, move % 2 == 0 ? "AT3" : "At3");
            assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(3).change(respelling)));
        }
        assertInstanceOf(SubmitOutcome.Applied.class, await(group.agent(3).submit(new byte[8], Duration.ofSeconds(5))));
        group.network.heal();
    }

    @ParameterizedTest(name = "the handshakes lack the id of the founding: {0}")
    @ValueSource(booleans = {false, true})
    void aSecondFoundingStopsAndNeverFollowsTheFirst(boolean lacksIds) {
        group.network.dropsFoundingIds = lacksIds;
        foundAgain(0);
        assertNode3StaysOut("founded a group that existed already");
    }

    @Test
    void aSecondFoundingStaysOutAfterARestartWhereNoMemberReachesIt() {
        foundAgain(0);
        group.runsUntil(() -> status(3).removed(), "node 3 knows");
        isolate(3);
        group.restarts(3, machine());
        assertTrue(status(3).removed());
        assertNode3StaysOut("founded a group that existed already");
    }

    @ParameterizedTest(name = "the handshakes lack the id of the founding: {0}")
    @ValueSource(booleans = {false, true})
    void aSecondFoundingWithNewerMembersStopsNoMemberOfTheFirst(boolean lacksIds) {
        group.network.dropsFoundingIds = lacksIds;
        foundAgain(5);
        assertNode3StaysOut("founded a group that existed already");
    }

    @Test
    void anEmptyFounderOfAGroupThatExistsStopsAndIsRebuiltAtItsNextStart() {
        final long term = status(1).term();
        group.nodesMayStop();
        wipeNode3As(Standing.VOTER);
        group.runsUntil(() -> group.failureOf(3).contains("is then rebuilt"), "it stops");
        assertEquals(0, status(3).lastIndex());
        assertEquals(term, status(1).term());
        group.restarts(3, machine(), storage -> {
            assertTrue(storage.votes.demotedFrom > 0);
            return storage.reopenedAs(Standing.VOTE_LOST);
        });
        group.runsUntil(() -> status(3).voter(), "it is rebuilt");
    }

    @Test
    void aPeerThatLagsProvesNothing() {
        change(Change.remove(2));
        change(Change.addLearner(2, "at2"));
        group.runsFor(100);
        isolate(2);
        change(Change.remove(3));
        wipeNode3As(Standing.JOINING);
        change(Change.add(3, "at3"));
        group.network.heal();
        isolate(1);
        group.restarts(3, machine());
        group.runsFor(1_000);
        assertEquals(former.identity().storeId(), status(2).members().membership().find(3).orElseThrow().store());
        assertTrue(status(3).peers().stream().anyMatch(peer -> peer.nodeId() == 2 && peer.connected()));
        assertFalse(status(3).removed());
    }

    @Test
    void aRemovedVoterAtAnotherAddressDoesNotTakeTheIdOfANewcomer() {
        isolate(3);
        change(Change.remove(3));
        final CompletableFuture<ChangeOutcome> added = group.agent(1).change(Change.add(3, "new"));
        group.runsFor(100);
        group.network.heal();
        group.restarts(3, machine());
        group.runsFor(1_500);
        assertFalse(added.isDone());
        assertEquals(Membership.ANY_STORE, status(1).members().membership().find(3).orElseThrow().store());
        assertTrue(status(3).removed());
    }

    /** Found by seed 9072602, in which a late handshake of the learner's previous directory was named. */
    @Test
    void aLearnerThatMovedIsNotOutBeforeTheNamingOfAnotherDirectoryIsCommitted() {
        change(Change.remove(3));
        wipeNode3As(Standing.JOINING);
        change(Change.addLearner(3, "at3"));
        group.runsUntil(() -> status(1).members().membership().find(3).orElseThrow().store() != Membership.ANY_STORE,
            "the learner is named");
        final long named = status(1).members().index();
        group.runsUntil(() -> status(3).commitIndex() >= named, "the learner holds its naming");
        wipeNode3As(Standing.JOINING);
        group.runsUntil(() -> status(2).members().index() > named, "a follower holds the naming of another directory");
        isolate(1);
        group.network.port(3).at = "moved";
        group.restarts(3, machine(), storage -> former.reopened());
        for (int ms = 0; ms < 1_000; ms++) {
            group.runsFor(1);
            assertFalse(status(3).removed());
        }
        assertEquals(named, status(1).commitIndex());
    }

    @Test
    void aNewDirectoryIsNotOutWhileItPassesTheRemovalOfItsId() {
        change(Change.remove(3));
        wipeNode3As(Standing.JOINING);
        final CompletableFuture<ChangeOutcome> added = group.agent(1).change(Change.add(3, "at3"));
        group.runsUntil(() -> {
            assertFalse(status(3).removed());
            return added.isDone();
        }, "it is added");
        assertInstanceOf(ChangeOutcome.Done.class, added.join());
    }
}
