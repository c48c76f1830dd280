package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.wire.ChangeAnswerDecoder;
import io.balsa.raft.wire.ChangeRequestDecoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes of members that are asked at node 2, while node 1 leads, and messages are lost, repeated or late. */
class ForwardedChangesTest {
    private final AgentGroup group =
        new AgentGroup(3, 1024, 1024, 64 << 10, id -> new Ledger(0), AgentGroup.MANUAL_SNAPSHOTS);
    private final Loopback.Port leader = group.network.port(1);
    private final Loopback.Port follower = group.network.port(2);

    @BeforeEach
    void start() {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, new Ledger(0), storage -> storage.reopenedAtLevel(Levels.newest()));
        }
        group.elect(1);
        group.runsFor(200);
    }

    private ChangeOutcome await(CompletableFuture<ChangeOutcome> outcome) {
        group.runsUntil(outcome::isDone, "an outcome");
        return outcome.join();
    }

    private ChangeOutcome.Done done(int id, Change change) {
        return assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(id).change(change)));
    }

    private Membership.Entry members() {
        return group.agent(1).status().members();
    }

    /** Asks at node 2, and returns once the request that names the leader's turn is held back. */
    private CompletableFuture<ChangeOutcome> askAndHold(Change change) {
        final CompletableFuture<ChangeOutcome> outcome = group.agent(2).change(change);
        group.cycle();
        follower.holdsTemplate = ChangeRequestDecoder.TEMPLATE_ID;
        group.runsUntil(() -> !follower.held.isEmpty(), "it asks again");
        return outcome;
    }

    private void deliverHeldRequests() {
        follower.holdsTemplate = 0;
        follower.held.forEach(frame -> follower.offer(1, Transport.CONTROL, new UnsafeBuffer(frame), 0, frame.length));
        group.runsFor(200);
    }

    @Test
    void aFollowerGetsTheLeadersAnswers() {
        assertEquals(members().membership().level(), done(2, Change.upgrade()).members().level());
        final ChangeOutcome.Done removed = done(2, Change.remove(3));
        assertEquals(members(), new Membership.Entry(removed.index(), removed.members()));
        for (final Change wrong : List.of(Change.move(9, "there"), Change.move(1, "x".repeat(256)),
            Change.replace(9, 3, "there"), Change.addLearner(1, "there"), Change.add(-1, "there"))) {
            assertInstanceOf(ChangeOutcome.Refused.class, await(group.agent(2).change(wrong)), wrong.toString());
        }
        assertEquals(await(group.agent(1).change(Change.move(9, "there"))),
            await(group.agent(2).change(Change.move(9, "there"))));
        assertThrows(NullPointerException.class, () -> group.agent(2).change(Change.add(3, null)).join());
    }

    @Test
    void aFollowerRemovesItselfOrItsLeader() {
        assertTrue(done(3, Change.remove(3)).members().find(3).isEmpty());
        assertTrue(done(2, Change.remove(1)).members().find(1).isEmpty());
    }

    @Test
    void aFollowerCancelsItsOwnChange() {
        done(2, Change.remove(3));
        group.network.cut(1, 3);
        final CompletableFuture<ChangeOutcome> waits = group.agent(2).change(Change.add(3, "there"));
        group.runsUntil(() -> members().membership().find(3).isPresent(), "the newcomer is named");
        done(2, Change.cancel());
        assertInstanceOf(ChangeOutcome.Refused.class, await(waits));
    }

    @Test
    void aLostRequestIsRepeatedAndItsLateCopyUndoesNothing() {
        final CompletableFuture<ChangeOutcome> outcome = askAndHold(Change.move(3, "first"));
        follower.holdsTemplate = 0;
        assertInstanceOf(ChangeOutcome.Done.class, await(outcome));
        final long index = done(2, Change.move(3, "second")).index();
        deliverHeldRequests();
        assertEquals(index, members().index());
    }

    @Test
    void aLostAnswerIsRepeatedAndTheChangeIsNot() {
        final CompletableFuture<ChangeOutcome> outcome = askAndHold(Change.move(3, "first"));
        leader.holdsTemplate = ChangeAnswerDecoder.TEMPLATE_ID;
        deliverHeldRequests();
        final long first = members().index();
        final long second = done(1, Change.move(3, "second")).index();
        assertFalse(outcome.isDone());
        leader.holdsTemplate = 0;
        assertEquals(first, assertInstanceOf(ChangeOutcome.Done.class, await(outcome)).index());
        assertEquals(second, members().index());
    }

    @Test
    void anAbandonedAddDoesNotUndoALaterRemoveThatWroteNothing() {
        final long index = done(1, Change.remove(3)).index();
        askAndHold(Change.addLearner(3, "there")).cancel(false);
        assertEquals(index, done(1, Change.remove(3)).index());
        deliverHeldRequests();
        assertEquals(index, members().index());
    }

    @Test
    void aRequestEndsWithItsLeaderAndIsNotTakenInALaterTerm() {
        final CompletableFuture<ChangeOutcome> outcome = askAndHold(Change.remove(3));
        group.elect(1);
        assertEquals(new ChangeOutcome.Unknown(Outcome.Cause.LEADERSHIP_LOST), await(outcome));
        deliverHeldRequests();
        assertTrue(members().membership().find(3).isPresent());
    }

    @Test
    void aLeaderThatIsCutOffDoesNotAnswerFromItsOldMembers() {
        group.network.cut(1, 2);
        group.network.cut(1, 3);
        assertEquals(Role.LEADER, group.agent(1).status().role());
        assertInstanceOf(ChangeOutcome.NotLeader.class, await(group.agent(1).change(Change.remove(9))));
    }
}
