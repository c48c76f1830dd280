package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;

import io.balsa.raft.shared.call.ChangeFence;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes of members that name what their sender saw, and reach the leader late or twice. */
class FencedChangesTest {
    private final AgentGroup group =
        new AgentGroup(3, 1024, 1024, 64 << 10, id -> new Ledger(0), AgentGroup.MANUAL_SNAPSHOTS);

    @BeforeEach
    void start() {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, new Ledger(0), storage -> storage.reopenedAtLevel(Levels.newest()));
        }
        group.elect(1);
        group.runsFor(200);
    }

    private Membership.Entry members() {
        return group.agent(1).status().members();
    }

    private ChangeFence fence() {
        return group.access(1).changeFence().orElseThrow();
    }

    private ChangeOutcome ask(int id, Change change, ChangeFence fence) {
        final CompletableFuture<ChangeOutcome> outcome = group.access(id).change(change, fence);
        group.runsUntil(outcome::isDone, "an outcome");
        return outcome.join();
    }

    private ChangeOutcome.Done done(Change change, ChangeFence fence) {
        return assertInstanceOf(ChangeOutcome.Done.class, ask(1, change, fence));
    }

    @Test
    void aLateCopyDoesNotUndoALaterChange() {
        final ChangeFence first = fence();
        done(Change.move(3, "first"), first);
        final long index = done(Change.move(3, "second"), fence()).index();
        assertEquals(ChangeFence.PASSED, ask(1, Change.move(3, "first"), first));
        assertEquals(index, members().index());
    }

    @Test
    void aLateAddDoesNotUndoARemoveThatWroteNothing() {
        done(Change.remove(3), fence());
        final ChangeFence late = fence();
        done(Change.remove(3), fence());
        assertEquals(ChangeFence.PASSED, ask(1, Change.addLearner(3, "there"), late));
        assertTrue(members().membership().find(3).isEmpty());
    }

    @Test
    void eachPartOfTheFenceCounts() {
        final Change change = Change.move(3, "there");
        assertEquals(ChangeFence.PASSED,
            ask(1, change, new ChangeFence(fence().membersIndex() - 1, fence().term(), fence().turn())));
        assertEquals(ChangeFence.PASSED,
            ask(1, change, new ChangeFence(fence().membersIndex(), fence().term() - 1, fence().turn())));
        done(change, fence());
    }

    @Test
    void aRepetitionWaitsForTheSameResult() {
        final ChangeFence fence = fence();
        final CompletableFuture<ChangeOutcome> first = group.access(1).change(Change.remove(3), fence);
        group.cycle();
        final ChangeOutcome second = done(Change.remove(3), fence);
        assertEquals(first.resultNow(), second);
        assertEquals(second, done(Change.remove(3), fence));
    }

    @Test
    void aFollowerDoesNotPassItOn() {
        assertTrue(group.access(2).changeFence().isEmpty());
        assertEquals(new ChangeOutcome.NotLeader(1), ask(2, Change.remove(3), fence()));
        assertTrue(members().membership().find(3).isPresent());
    }
}
