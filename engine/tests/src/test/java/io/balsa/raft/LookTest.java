package io.balsa.raft;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.balsa.harness.OwnThread;
import io.balsa.harness.Poll;
import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.apply.Look;
import io.balsa.raft.internal.apply.Looks;
import io.balsa.raft.internal.call.Proposals;
import io.balsa.raft.internal.call.Slots;
import io.balsa.raft.internal.snapshot.Snapshots;
import io.balsa.raft.internal.status.NodeEvents;
import io.balsa.raft.internal.status.Stages;
import io.balsa.raft.internal.thread.LoopOwner;
import io.balsa.raft.internal.thread.OffLoop;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.internal.SimSnapshots;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A function of the state runs between two commands, at a leader that was confirmed after it was asked. */
@OwnThread
class LookTest {
    private static final int ACCOUNTS = 8;
    private static final int TOTAL = 800;

    /** Moves money between accounts in a plain map; in between, some is nowhere. */
    private static final class Bank implements StateMachine<Long> {
        private final Map<Integer, Integer> balances = new HashMap<>();
        private volatile Runnable inBetween = () -> {};

        Bank() {
            IntStream.range(0, ACCOUNTS).forEach(account -> balances.put(account, TOTAL / ACCOUNTS));
        }

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            final int from = command.getByte(offset) & ACCOUNTS - 1;
            balances.merge(from, -1, Integer::sum);
            inBetween.run();
            balances.merge((from + 1) % ACCOUNTS, 1, Integer::sum);
            return index;
        }

        int total() {
            return balances.values().stream().mapToInt(Integer::intValue).sum();
        }
    }

    private static RaftNode<Long> alone(Bank bank) {
        final RaftNode<Long> node = RaftNode.start(RaftConfig.builder(1, List.of(1)).maxCommandBytes(256)
            .windowBytes(1 << 16).proposalBytes(1 << 16).maxPending(64).build(),
            new MemoryStorage(1, new RingLog(1 << 12, 256)), new Loopback(1, 1 << 12).port(1), bank);
        Poll.await("the node leads",
            () -> node.awaitReadable(Reading.LEADER, PATIENCE) instanceof ReadOutcome.Readable);
        return node;
    }

    @Test
    @Tag("system")
    void noLookSeesHalfACommand() {
        final Bank bank = new Bank();
        final AtomicBoolean stop = new AtomicBoolean();
        try (RaftNode<Long> node = alone(bank)) {
            final List<Thread> callers = new ArrayList<>();
            for (int caller = 0; caller < 4; caller++) {
                final byte[] command = {(byte) caller};
                callers.add(Thread.ofVirtual().start(() -> {
                    while (!stop.get()) {
                        node.propose(command, PATIENCE);
                    }
                }));
            }
            for (int i = 0; i < 500; i++) {
                assertEquals(TOTAL, seen(node.look(bank::total, Reading.LEADER, PATIENCE)));
            }
            stop.set(true);
            callers.forEach(Threads::join);
        }
    }

    private static int seen(LookOutcome<Integer> outcome) {
        return switch (outcome) {
            case LookOutcome.Seen<Integer> now -> now.value();
            case LookOutcome.NotReadable<Integer> refused -> throw new AssertionError(refused);
            case LookOutcome.TimedOut<Integer> late -> throw new AssertionError(late);
        };
    }

    /** The loop is taken from a command that is half done; a look that was asked before must not run in its midst. */
    @Test
    void aLookWaitsForTheCallUnderWay() throws InterruptedException {
        final RingLog log = new RingLog(16, 8);
        log.append(1, RaftLog.COMMAND, new UnsafeBuffer(new byte[8]), 0, 8);
        final CountDownLatch halfDone = new CountDownLatch(1);
        final CountDownLatch goOn = new CountDownLatch(1);
        final Bank bank = new Bank();
        bank.inBetween = () -> {
            halfDone.countDown();
            awaitUninterrupted(goOn);
        };
        final LoopOwner loopOwner = new LoopOwner();
        final Looks looks = new Looks(1);
        final SimSnapshots store = new SimSnapshots();
        final RaftConfig config = RaftConfig.of(1, List.of(1));
        final Applier<Long> applier = new Applier<>(log, store, new Snapshots(config, log, store,
            new OffLoop(Runnable::run).new Lane(), new NodeEvents()), looks, bank, AgentGroup.noChecks(1), loopOwner,
            () -> 0, 1,
            Long.MAX_VALUE);
        applier.answerTo(new Proposals<>(config, null, log, null, new Slots(1), null, new Stages(() -> 0), null,
            Proposals.FIRST_RING_BYTES));
        applier.commitTo(1);

        final Thread formerOwner = Thread.ofPlatform().start(applier::doWork);
        halfDone.await();
        assertTrue(loopOwner.take(loopOwner.call()));
        final Look<Integer> look = new Look<>(bank::total, Look.NO_TIMEOUT, looks::add);
        look.onReadable(0);
        assertEquals(0, applier.doWork());
        assertFalse(look.outcome().isDone());
        goOn.countDown();
        formerOwner.join();
        assertEquals(1, applier.doWork());
        assertEquals(1, applier.doWork());
        assertEquals(new LookOutcome.Seen<>(1, TOTAL), look.outcome().join());
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    @Tag("system")
    void whatTheFunctionThrowsIsTheCallersAlone() {
        try (RaftNode<Long> node = alone(new Bank())) {
            for (final Throwable thrown : List.of(new IllegalStateException("mine"), new IOException("checked"),
                new AssertionError("an error"), new OutOfMemoryError("of a large answer"))) {
                final Supplier<Integer> function = () -> {
                    LangUtil.rethrowUnchecked(thrown);
                    return 0;
                };
                assertSame(thrown, assertThrows(Throwable.class, () -> node.look(function, Reading.LEADER, PATIENCE)));
                assertSame(thrown,
                    assertThrows(CompletionException.class, () -> node.lookAsync(function, Reading.LEADER).join())
                        .getCause());
            }
            assertEquals(TOTAL, seen(node.look(new Bank()::total, Reading.LEADER, PATIENCE)));
            assertThrows(NullPointerException.class, () -> node.look(null, Reading.LEADER, PATIENCE));
        }
        final RaftNode<Long> closed = alone(new Bank());
        closed.close();
        assertEquals(new LookOutcome.NotReadable<>(Outcome.Reason.STOPPED, -1),
            closed.look(() -> 1, Reading.LEADER, PATIENCE));
    }

    @Test
    @Tag("system")
    void aFunctionWhoseCallerHasGoneIsNotBegun() {
        final CountDownLatch halfDone = new CountDownLatch(1);
        final CountDownLatch goOn = new CountDownLatch(1);
        final Bank bank = new Bank();
        final AtomicBoolean begun = new AtomicBoolean();
        try (RaftNode<Long> node = alone(bank)) {
            bank.inBetween = () -> {
                halfDone.countDown();
                awaitUninterrupted(goOn);
            };
            final CompletableFuture<Outcome<Long>> unused = node.proposeAsync(new byte[1]);
            awaitUninterrupted(halfDone);
            assertEquals(new LookOutcome.TimedOut<>(),
                node.look(() -> begun.getAndSet(true), Reading.LEADER, Duration.ofMillis(1)));
            Thread.currentThread().interrupt();
            assertEquals(new LookOutcome.TimedOut<>(),
                node.look(() -> begun.getAndSet(true), Reading.LEADER, PATIENCE));
            assertTrue(Thread.interrupted());
            assertTrue(node.lookAsync(() -> begun.getAndSet(true), Reading.LEADER).cancel(false));
            assertTrue(node.lookAsync(() -> begun.getAndSet(true), Reading.LEADER)
                .completeExceptionally(new TimeoutException()));
            assertThrows(RaftException.class, () -> node.read(() -> begun.getAndSet(true), Duration.ofMillis(1)));
            goOn.countDown();
            assertEquals(TOTAL, seen(node.look(bank::total, Reading.LEADER, PATIENCE)));
        }
        assertFalse(begun.get());
    }

    @Test
    @Tag("slow")
    void aSlowLookCostsCommandsTimeAndNoHeartbeat() {
        try (NodeGroup group = new NodeGroup(3, Duration.ofSeconds(1), Duration.ofMillis(50))) {
            final int leader = group.leader();
            final long term = group.node(leader).status().term();
            final CountDownLatch begun = new CountDownLatch(1);
            final CountDownLatch goOn = new CountDownLatch(1);
            final CompletableFuture<LookOutcome<Integer>> look = group.node(leader).lookAsync(() -> {
                begun.countDown();
                awaitUninterrupted(goOn);
                return group.machine(leader).size();
            }, Reading.LEADER);
            awaitUninterrupted(begun);
            final Answers answers = group.offer(leader, 0, 10);
            group.heartbeatsPass(leader, 45); // longer than any election timeout
            assertEquals(List.of(), answers.all());
            assertFalse(look.isDone());
            goOn.countDown();
            assertEquals(0, seen(look.join()));
            group.until(() -> answers.all().size() == 10, "all are answered");
            assertEquals(term, group.node(leader).status().term());
        }
    }

    @Test
    void onlyALeaderThatAMajorityConfirmsAnswers() {
        final AgentGroup group = new AgentGroup(3, 256, 128, 1 << 20, (index, term, command, offset, length) -> index);
        final RaftAgent<Long> leader = group.elect(1);
        final CompletableFuture<LookOutcome<String>> answered = leader.look(() -> "seen", Reading.LEADER);
        final CompletableFuture<LookOutcome<String>> refused = group.agent(2).look(() -> "seen", Reading.LEADER);
        group.runsFor(10);
        assertEquals(new LookOutcome.Seen<>(leader.status().appliedIndex(), "seen"), answered.join());
        assertEquals(new LookOutcome.NotReadable<>(Outcome.Reason.NOT_LEADER, 1), refused.join());

        group.network.cut(1, 2);
        group.network.cut(1, 3);
        final CompletableFuture<LookOutcome<String>> behindThePartition = leader.look(() -> "seen", Reading.LEADER);
        group.runsFor(1_000);
        assertInstanceOf(LookOutcome.NotReadable.class, behindThePartition.join());
    }
}
