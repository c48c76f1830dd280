package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the addresses of changes. Node 1 leads, 2 votes, 3 is a learner, and 4 is a stranger; 3 and 4 are cut off. */
final class ChangeAddressesTest {
    private final AgentGroup group = new AgentGroup(4, 1024, 256, 64 << 10, id -> new Ledger(0));

    @BeforeEach
    void start() {
        for (int id = 1; id <= 4; id++) {
            group.restarts(id, new Ledger(0), storage -> storage.reopenedAtLevel(Levels.newest()));
        }
        group.elect(1);
        group.runsFor(200);
        for (final int id : List.of(4, 3)) {
            assertDone(Change.remove(id));
            group.network.cut(1, id);
            group.network.cut(2, id);
        }
        List.of(Change.move(1, "at1"), Change.move(2, "at2"), Change.addLearner(3, "at3")).forEach(this::assertDone);
    }

    @Test
    void aMemberIsNotAddedAtAnotherAddress() {
        assertRefused("at at2 and not at other: use move", Change.add(2, "other"), Change.replace(9, 2, "other"));
        assertRefused("at at3 and not at other: use move", Change.addLearner(3, "other"));
    }

    @Test
    void aMalformedAddressIsRefused() {
        assertRefused("no address: a b", Change.add(2, "a b"), Change.move(1, "a b"), Change.addLearner(3, "a b"),
            Change.add(4, "a b"));
    }

    @Test
    void theAddressOfAMemberThatStaysIsTaken() {
        assertRefused("since node 2 is at at2: give another address, or move, replace", Change.addLearner(4, "at2"),
            Change.add(4, "AT2"), Change.add(3, "at2"), Change.move(1, "at2"), Change.replace(1, 4, "at2"));
    }

    @Test
    void aRepetitionIsDoneInAnySpellingAndWritesNothing() {
        final Membership.Entry before = members();
        List.of(Change.add(2, "at2"), Change.add(2, "AT2"), Change.add(2, ""), Change.replace(4, 2, "at2"),
            Change.addLearner(3, "at3"), Change.move(1, "at1")).forEach(this::assertDone);
        assertEquals(before, members());
    }

    @Test
    void emptyAddressesNeverConflict() {
        List.of(Change.move(3, ""), Change.addLearner(4, ""), Change.addLearner(4, "at4")).forEach(this::assertDone);
    }

    @Test
    void theLeaderIsMovedOnlyToWhereItRuns() {
        group.network.port(1).at = "at1";
        group.network.port(2).locate(1, "at1");
        assertRefused("runs at at1 and not at other: to move it, restart it", Change.move(1, "other"));
        assertDone(Change.move(1, "AT1"));
    }

    @Test
    void aPromotionSetsAnAddress() {
        assertWaits(group.agent(1).change(Change.add(3, "other")));
        assertEquals("other", members().membership().find(3).orElseThrow().address());
    }

    @Test
    void aSuccessorTakesTheAddressAndOnlyTheSameChangeJoinsIt() {
        assertWaits(group.agent(1).change(Change.replace(2, 4, "at2")));
        assertWaits(group.agent(1).change(Change.replace(2, 4, "at2")));
        assertRefused("at at2 and not at other", Change.replace(2, 4, "other"), Change.add(4, "other"));
    }

    @Test
    void aChangeWaitsUntilTheTransportHasDecided() {
        group.network.port(1).isLookingUp = true;
        final CompletableFuture<ChangeOutcome> taken = group.agent(1).change(Change.addLearner(4, "at2"));
        final CompletableFuture<ChangeOutcome> repeated = group.agent(1).change(Change.add(2, "AT2"));
        assertWaits(taken);
        assertWaits(repeated);
        group.network.port(1).isLookingUp = false;
        assertInstanceOf(ChangeOutcome.Refused.class, await(taken));
        assertInstanceOf(ChangeOutcome.Done.class, await(repeated));
    }

    private Membership.Entry members() {
        return group.agent(1).status().members();
    }

    private ChangeOutcome await(CompletableFuture<ChangeOutcome> outcome) {
        group.runsUntil(outcome::isDone, "an outcome");
        return outcome.join();
    }

    private void assertDone(Change change) {
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).change(change)), change::toString);
    }

    private void assertWaits(CompletableFuture<ChangeOutcome> outcome) {
        group.runsFor(100);
        assertFalse(outcome.isDone(), () -> outcome.join().toString());
    }

    private void assertRefused(String words, Change... changes) {
        final Membership.Entry before = members();
        for (final Change change : changes) {
            for (final int asked : List.of(1, 2)) {
                final ChangeOutcome outcome = await(group.agent(asked).change(change));
                assertTrue(outcome instanceof ChangeOutcome.Refused refused && refused.reason().contains(words),
                    change + ": " + outcome);
            }
        }
        assertEquals(before, members());
    }
}
