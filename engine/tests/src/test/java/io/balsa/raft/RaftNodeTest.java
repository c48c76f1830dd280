package io.balsa.raft;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

import io.balsa.harness.OwnThread;
import io.balsa.harness.Poll;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.RaftException;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One node, alone in its group, with its real threads on in-memory ports. */
@OwnThread
@Tag("system")
class RaftNodeTest {
    private static final byte[] POISON = {13};

    private final RingLog log = new RingLog(1024, 256);
    private final MemoryStorage storage = new MemoryStorage(1, log);
    private final Loopback.Port transport = new Loopback(1, 1 << 12).port(1);
    private final AtomicInteger applied = new AtomicInteger();
    private final PauselessClock clock = new PauselessClock();
    private RaftNode<Integer> node;

    private RaftNode<Integer> start() {
        node = clock.start(RaftConfig.builder(1, List.of(1)).maxCommandBytes(256).windowBytes(1 << 16)
            .proposalBytes(1 << 16).maxPending(64).build(), storage, transport,
            (index, term, command, offset, length) -> {
                if (length == 1 && command.getByte(offset) == POISON[0]) {
                    throw new IllegalStateException("no such command");
                }
                return applied.incrementAndGet();
            });
        return node;
    }

    @AfterEach
    void close() {
        if (node != null) {
            node.close();
        }
    }

    private static byte[] command() {
        return new byte[] {1, 2, 3};
    }

    /** The node leads and has committed its no-op. */
    private RaftNode<Integer> started() {
        start();
        Poll.await("the node leads",
            () -> node.awaitReadable(Reading.LEADER, PATIENCE) instanceof ReadOutcome.Readable);
        return node;
    }

    @Test
    @DisplayName("a command is committed, applied and answered, on every way in")
    void aCommandIsCommittedAppliedAndAnswered() {
        started();
        assertEquals(new Outcome.Committed<>(2, 1), node.propose(command(), PATIENCE));
        assertEquals(new Outcome.Committed<>(3, 2), node.proposeAsync(command()).join());
        final CompletableFuture<Long> index = new CompletableFuture<>();
        assertEquals(RaftNode.ACCEPTED, node.offer(new UnsafeBuffer(command()), 0, 3, new Completion<>() {
            @Override
            public void onCommitted(long at, Integer reply) {
                index.complete(at);
            }

            @Override
            public void onRejected(Outcome.Reason reason, int leaderHint) {
                index.completeExceptionally(new AssertionError(reason));
            }

            @Override
            public void onIndeterminate(Outcome.Cause cause) {
                index.completeExceptionally(new AssertionError(cause));
            }
        }));
        assertEquals(4, index.join());
        assertEquals(3, applied.get());
    }

    @Test
    @DisplayName("a read that follows a commit sees it")
    void aReadThatFollowsACommitSeesIt() {
        started();
        for (int i = 1; i <= 50; i++) {
            node.propose(command(), PATIENCE);
            assertEquals(new ReadOutcome.Readable(1 + i), node.awaitReadable(Reading.LEADER, PATIENCE));
            assertEquals(i, applied.get());
        }
        assertEquals(new ReadOutcome.Readable(51), node.readableAsync(Reading.LEADER).join());
    }

    @Test
    @DisplayName("the status is never older than the question")
    void theStatusIsNeverOlderThanTheQuestion() {
        started();
        for (int i = 1; i <= 200; i++) {
            node.propose(command(), PATIENCE);
            final RaftStatus status = node.status();
            assertEquals(1 + i, status.appliedIndex());
            assertEquals(Role.LEADER, status.role());
        }
    }

    @Test
    @DisplayName("an oversized command is rejected at once, and a huge timeout does not overflow")
    void tooLongACommandIsRefusedAtTheEdge() {
        started();
        assertEquals(new Outcome.Rejected<>(Outcome.Reason.TOO_LARGE, -1), node.propose(new byte[257], PATIENCE));
        assertEquals(new Outcome.Rejected<>(Outcome.Reason.TOO_LARGE, -1), node.proposeAsync(new byte[257]).join());
        assertInstanceOf(Outcome.Committed.class, node.propose(command(), Duration.ofSeconds(Long.MAX_VALUE)));
        assertEquals(1, applied.get());
    }

    @Test
    @DisplayName("no answer in time is no failure: the command may still be applied")
    void noAnswerInTimeIsNoFailure() {
        started();
        log.stalled = true;
        assertEquals(new Outcome.Indeterminate<>(Outcome.Cause.TIMEOUT), node.propose(command(), Duration.ofMillis(1)));
        log.stalled = false;
        assertEquals(new Outcome.Committed<>(3, 2), node.propose(command(), PATIENCE));
    }

    @Test
    @DisplayName("an interrupted caller learns that it does not know, and stays interrupted")
    void anInterruptedCallerLearnsThatItDoesNotKnow() {
        started();
        log.stalled = true;
        Thread.currentThread().interrupt();
        assertEquals(new Outcome.Indeterminate<>(Outcome.Cause.INTERRUPTED), node.propose(command(), PATIENCE));
        assertTrue(Thread.interrupted());
    }

    @Test
    @DisplayName("apply throws: the node stops there, says at which entry, and answers whoever waits")
    void applyThrows() {
        started();
        node.propose(command(), PATIENCE);
        final CompletableFuture<Outcome<Integer>> poison = node.proposeAsync(POISON);
        final CompletableFuture<Outcome<Integer>> after = node.proposeAsync(command());
        assertEquals(new Outcome.Indeterminate<>(Outcome.Cause.STOPPED), poison.join());
        assertFalse(after.join() instanceof Outcome.Committed);
        Poll.await("the node ends", node.ended()::isDone);
        final RaftStatus status = node.status();
        assertTrue(status.failure().orElseThrow().startsWith("the state machine threw at entry 3 of term 1"),
            status.failure().orElseThrow());
        assertEquals(2, status.appliedIndex());
        assertEquals(1, applied.get(), "nothing is skipped and nothing after it applied");
        assertEquals(new Outcome.Rejected<>(Outcome.Reason.STOPPED, -1), node.propose(command(), PATIENCE));
        assertEquals(new ReadOutcome.NotReadable(Outcome.Reason.STOPPED, -1),
            node.awaitReadable(Reading.LEADER, PATIENCE));
        assertTrue(storage.closed);
        assertTrue(transport.closed);
    }

    @Test
    @DisplayName("while a vote is being forced the transport works on, and nothing is closed beneath the force")
    void whileAVoteIsBeingForcedTheTransportWorksOn() throws InterruptedException {
        final CountDownLatch heldBack = new CountDownLatch(1);
        storage.votes.heldBack = heldBack;
        start();
        storage.votes.asked.await();
        final long before = transport.cycles.get();
        Poll.await("the transport works", () -> transport.cycles.get() >= before + 1_000);
        assertEquals(0, storage.votes.currentTerm());
        final Thread closer = Thread.ofPlatform().start(node::close);
        final long closing = transport.cycles.get();
        Poll.await("the transport works during the close", () -> transport.cycles.get() >= closing + 1_000);
        assertFalse(storage.closed);
        heldBack.countDown();
        closer.join();
        assertTrue(storage.closed);
        assertEquals(1, storage.votes.currentTerm());
    }

    @Test
    @DisplayName("while a vote is being forced nothing is committed, read or answered on the strength of it")
    @Tag("slow")
    void nothingIsAnsweredWhileTheVoteIsBeingForced() throws InterruptedException {
        final CountDownLatch heldBack = new CountDownLatch(1);
        storage.votes.heldBack = heldBack;
        start();
        storage.votes.asked.await();
        final CompletableFuture<Outcome<Integer>> command = node.proposeAsync(command());
        try {
            final long before = transport.cycles.get();
            Poll.await("the transport works", () -> transport.cycles.get() >= before + 10_000 || command.isDone());
            assertFalse(command.isDone(), "the group's only vote may be lost yet");
            assertEquals(0, applied.get());
        } finally {
            heldBack.countDown();
        }
        assertInstanceOf(Outcome.Committed.class, command.join());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("system")
    void aHungVoteIsReportedAlsoBesideAHungMachine(boolean machineHangs) throws InterruptedException {
        try (NodeGroup group = new NodeGroup(3, Duration.ofMillis(500), Duration.ofMillis(20))) {
            final int leader = group.leader();
            final int sick = leader % 3 + 1;
            group.machine(sick).dwellOn(0);
            if (machineHangs) {
                group.propose(leader, 0);
                group.machine(sick).awaitEntered();
            }
            final CountDownLatch heldBack = new CountDownLatch(1);
            group.storage(sick).votes.heldBack = heldBack;
            try {
                group.node(leader).close();
                Poll.await("the force ages", () -> group.node(sick).metrics().pendingForce().ageNs() > 0);
            } finally {
                heldBack.countDown();
            }
            Poll.await("the force ends", () -> group.node(sick).metrics().pendingForce().ageNs() == 0);
        }
    }

    @Test
    @Tag("system")
    void aFormerLeaderWhoseVoteHangsReportsNoLeadership() {
        try (NodeGroup group = new NodeGroup(3, Duration.ofMillis(500), Duration.ofMillis(20))) {
            final int leader = group.leader();
            final RaftNode<Integer> sick = group.node(leader);
            Poll.await("its metrics show the followers", () -> sick.metrics().followers().size() == 2);
            final CountDownLatch heldBack = new CountDownLatch(1);
            group.storage(leader).votes.heldBack = heldBack;
            try {
                Poll.await("it has handed over", () -> {
                    sick.handOver(OptionalInt.empty(), Duration.ofMillis(100)); // the answer waits for the vote
                    return !sick.leadership().leads();
                });
                assertEquals(Role.FOLLOWER, sick.status().role());
                final RaftMetrics metrics = sick.metrics();
                assertEquals(Role.FOLLOWER, metrics.status().role());
                assertEquals(Outcome.Rejected.NO_LEADER, metrics.status().leaderId());
                assertEquals(List.of(), metrics.followers());
            } finally {
                heldBack.countDown();
            }
        }
    }

    @Test
    @DisplayName("a vote that cannot be forced stops the node, whatever was thrown")
    void aVoteThatCannotBeForcedStopsTheNode() {
        storage.votes.failure = new InternalError("a fault in a memory-mapped file");
        start();
        Poll.await("the node stops", () -> node.status().failure().isPresent());
        final String failure = node.status().failure().orElseThrow();
        assertTrue(failure.startsWith("the vote in term 1 could not be forced"), failure);
        assertEquals(new Outcome.Rejected<>(Outcome.Reason.STOPPED, -1), node.propose(command(), PATIENCE));
    }

    @Test
    @DisplayName("closing answers all who wait, each once")
    void closingAnswersAllWhoWait() {
        started();
        log.stalled = true;
        final List<CompletableFuture<Outcome<Integer>>> commands = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            commands.add(node.proposeAsync(command()));
        }
        node.close();
        for (final CompletableFuture<Outcome<Integer>> one : commands) {
            final Outcome<Integer> outcome = one.join();
            assertTrue(outcome.equals(new Outcome.Indeterminate<Integer>(Outcome.Cause.STOPPED))
                || outcome.equals(new Outcome.Rejected<Integer>(Outcome.Reason.STOPPED, -1)), outcome.toString());
        }
        node.close();
        assertTrue(storage.closed);
        assertEquals(Role.FOLLOWER, node.status().role(), "it leads no more");
        assertTrue(node.status().failure().isEmpty());
    }

    @Test
    @DisplayName("a completion may close the node and ask for its status without waiting for itself")
    void aCompletionMayCloseTheNode() {
        started();
        final CompletableFuture<Void> told = new CompletableFuture<>();
        node.offerRead(Reading.LEADER, new ReadCompletion() {
            @Override
            public void onReadable(long readIndex) {
                clock.stop(); // so that no timeout ends a wait for the loop
                node.status();
                node.close(Poll.NEVER.toNanos());
                told.complete(null);
            }

            @Override
            public void onNotReadable(Outcome.Reason reason, int leaderHint) {
                told.completeExceptionally(new AssertionError(reason));
            }
        });
        Poll.await("the completion returns", told::isDone);
        told.join();
        node.close();
        assertTrue(storage.closed);
    }

    @Test
    @DisplayName("a log that cannot be closed cleanly is no secret: the status says so")
    void aLogThatCannotBeClosedCleanlyIsNoSecret() {
        started();
        log.failsToClose = true;
        node.close();
        assertTrue(transport.closed);
        assertEquals("the last force failed", node.status().failure().orElse("nothing"));
    }

    @Test
    @DisplayName("a directory of another node is refused; ports are closed and no thread stays behind")
    void aDirectoryOfAnotherNodeIsRefused() {
        final MemoryStorage foreign = new MemoryStorage(2, log);
        final RaftException e = assertThrows(RaftException.class, () -> RaftNode.start(RaftConfig.of(1, List.of(1)),
            foreign, transport, (index, term, command, offset, length) -> index));
        assertTrue(e.getMessage().startsWith("this directory belongs to node 2, not to node 1"), e.getMessage());
        assertTrue(foreign.closed);
        assertTrue(transport.closed);
        assertTrue(Thread.getAllStackTraces().keySet().stream()
            .noneMatch(thread -> thread.getName().equals("balsa-1-vote")));
    }

    @Test
    @DisplayName("a member of three that is started as the only one is refused: it would lead alone")
    void aMemberOfThreeDoesNotStartAlone() {
        final MemoryStorage storage = new MemoryStorage(1, log);
        storage.requireFounders(Set.of(1, 2, 3));
        final RaftConfig alone = RaftConfig.builder(1, List.of(1)).maxCommandBytes(64).windowBytes(64 << 10)
            .proposalBytes(1 << 14).maxPending(8).build();
        final RaftException e = assertThrows(RaftException.class, () -> RaftNode.start(alone, storage, transport,
            (index, term, command, offset, length) -> index));
        assertEquals("made for the members [1, 2, 3], not for [1]", e.getMessage());
        assertTrue(storage.closed);
    }
}
