package io.balsa.raft;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;

import io.balsa.raft.spi.Storage.Committed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an orderly stop does to the commands under way, and what the next start knows of it. */
class CleanStopTest {
    private static final Duration ELECTION = Duration.ofSeconds(1);
    private static final Duration HEARTBEAT = Duration.ofMillis(20);

    @Test
    @Tag("system")
    void aStopRefusesNewCommandsAndWaitsForTheOthers() throws InterruptedException {
        try (NodeGroup nodes = new NodeGroup(1, ELECTION, HEARTBEAT)) {
            final RaftNode<Integer> node = nodes.node(nodes.leader());
            nodes.machine(1).dwellOn(0);
            final Answers answers = nodes.offer(1, 0, 100);
            nodes.machine(1).awaitEntered();
            final Thread stopping = Thread.ofPlatform().start(() -> node.stop(PATIENCE));
            nodes.until(() -> stopping.getState() == Thread.State.TIMED_WAITING, "the stop waits");
            assertEquals(new Outcome.Rejected<>(Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER),
                nodes.propose(1, 100));
            assertFalse(node.ended().isDone());
            nodes.machine(1).release();
            stopping.join();
            assertEquals(Map.of("committed", 100L), answers.counts());
        }
    }

    @Test
    @Tag("system")
    void aStopEndsAtItsTimeout() throws InterruptedException {
        try (NodeGroup nodes = new NodeGroup(1, ELECTION, HEARTBEAT)) {
            final RaftNode<Integer> node = nodes.node(nodes.leader());
            nodes.machine(1).dwellOn(0);
            final Answers answers = nodes.offer(1, 0, 1);
            nodes.machine(1).awaitEntered();
            final CompletableFuture<Void> released = node.ended().thenRun(nodes.machine(1)::release);
            node.stop(Duration.ofMillis(10));
            released.join();
            assertEquals(Map.of("unknown STOPPED", 1L), answers.counts());
        }
    }

    @Test
    @Tag("system")
    void aStopThatThrowsAfterItsDrainHasBegunEndsTheMember() {
        try (NodeGroup nodes = new NodeGroup(1, ELECTION, HEARTBEAT)) {
            final RaftNode<Integer> node = nodes.node(nodes.leader());
            final Error fullHeap = new OutOfMemoryError("Java heap space");
            final FutureTask<Void> stop = new FutureTask<>(() -> node.stop(PATIENCE), null);
            // A leader's stop asks for the interrupt flag after each attempt to transfer the leadership.
            new Thread(stop) {
                private boolean hasThrown;

                @Override
                public boolean isInterrupted() {
                    if (!hasThrown) {
                        hasThrown = true;
                        throw fullHeap;
                    }
                    return super.isInterrupted();
                }
            }.start();
            assertSame(fullHeap, assertThrows(ExecutionException.class, stop::get).getCause());
            assertTrue(node.ended().isDone());
        }
    }

    @Test
    void aStaleReadAfterARestartShowsAllThatWasCommittedAndNothingElse() {
        assertEquals(5, shownAfterARestart(note -> note));
    }

    @Test
    void aNoteOfAnEntryThatTheLogLacksCountsForNothing() {
        assertEquals(0, shownAfterARestart(note -> new Committed(note.index() + 1, note.term() + 1)));
        assertEquals(0, shownAfterARestart(note -> new Committed(note.index() + 100, note.term())));
    }

    /** Five commands are committed and three are not; the leader restarts alone, with this change to its note. */
    private static int shownAfterARestart(UnaryOperator<Committed> change) {
        final AgentGroup group = new AgentGroup(3, 256, 64, 1 << 20, id -> new Ledger(0));
        final AgentGroup.Answers answers = AgentGroup.offer(group.elect(1), 5, 8);
        group.runsUntil(() -> answers.committed == 5, "they are committed");
        group.network.cut(1, 2);
        group.network.cut(1, 3);
        AgentGroup.offer(group.agent(1), 3, 8);
        group.runsFor(10);
        final Ledger ledger = new Ledger(0);
        group.restarts(1, ledger, storage -> {
            final MemoryStorage next = storage.reopened();
            next.committed = Optional.of(change.apply(storage.committed.orElseThrow()));
            return next;
        });
        group.appliesOneInACycle(1);
        final CompletableFuture<LookOutcome<Integer>> look =
            group.agent(1).look(() -> ledger.entries().size(), Reading.STALE);
        group.runsFor(100);
        final int shown = ((LookOutcome.Seen<Integer>) look.join()).value();
        assertEquals(shown, ledger.entries().size());
        return shown;
    }
}
