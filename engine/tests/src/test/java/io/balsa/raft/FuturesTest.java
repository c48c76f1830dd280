package io.balsa.raft;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Phaser;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;

import io.balsa.harness.Poll;
import io.balsa.raft.internal.thread.FutureThreads;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.internal.HeldCarriers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The futures of a node complete whatever the program's virtual threads and chained actions do. */
@SuppressWarnings("try") // carriers are held, not used
class FuturesTest {
    private static final byte[] COMMAND = {1};
    private static final int CALLERS = 4 * Runtime.getRuntime().availableProcessors();

    @Test
    @Tag("system")
    void everyAnswerComesWithoutAFreeCarrier() throws Exception {
        final CompletableFuture<Optional<String>> ended;
        try (HeldCarriers held = HeldCarriers.hold()) {
            try (RaftNode<Long> node = start(List.of(1))) {
                ended = node.ended();
                assertInstanceOf(SubmitOutcome.Applied.class, await(node.submitAsync(COMMAND, PATIENCE)));
                assertInstanceOf(ReadOutcome.Readable.class, await(node.readableAsync(Reading.LEADER)));
                assertInstanceOf(LookOutcome.Seen.class, await(node.lookAsync(() -> 7, Reading.LEADER)));
                assertInstanceOf(ChangeOutcome.class, await(node.changeAsync(new Change.Cancel())));
                assertInstanceOf(RaftException.class, // this machine cannot freeze
                    assertThrows(ExecutionException.class, () -> await(node.takeSnapshot())).getCause());
            }
            assertEquals(Optional.empty(), await(ended));
        }
    }

    @Test
    @Tag("system")
    void refusalsAndTimeoutsComeWithoutAFreeCarrier() throws Exception {
        try (RaftNode<Long> leaderless = start(List.of(1, 2)); HeldCarriers held = HeldCarriers.hold()) {
            assertInstanceOf(Outcome.Rejected.class, await(leaderless.proposeAsync(COMMAND)));
            assertInstanceOf(SubmitOutcome.Rejected.class,
                await(leaderless.submitAsync(COMMAND, Duration.ofMillis(50))));
        }
    }

    @Test
    @Tag("system")
    void virtualThreadsMayWaitUnderAMonitor() throws Exception {
        try (RaftNode<Long> node = start(List.of(1))) {
            final List<FutureTask<Long>> callers = new ArrayList<>();
            for (int i = 0; i < CALLERS; i++) {
                callers.add(new FutureTask<>(() -> submitUnder(new Object(), node)));
            }
            callers.forEach(Thread::startVirtualThread);
            for (final FutureTask<Long> caller : callers) {
                assertTrue(caller.get() > 0);
            }
        }
    }

    private static long submitUnder(Object monitor, RaftNode<Long> node) throws Exception {
        long last = 0;
        synchronized (monitor) {
            for (int i = 0; i < 20; i++) {
                last = await(node.submitAsync(COMMAND, PATIENCE).thenApply(SubmitOutcome::orElseThrow));
            }
        }
        return last;
    }

    @Test
    @Tag("system")
    void tasksThatBlockDelayNoOtherAndLeaveNoThread() throws Exception {
        final int tasks = 100;
        final FutureThreads futures = new FutureThreads(Thread.ofPlatform().daemon().factory());
        final Set<Thread> used = ConcurrentHashMap.newKeySet();
        final Phaser together = new Phaser(tasks + 1);
        for (int i = 0; i < tasks; i++) {
            futures.execute(() -> {
                used.add(Thread.currentThread());
                together.arriveAndAwaitAdvance();
            });
        }
        together.awaitAdvanceInterruptibly(together.arrive());
        futures.close(PATIENCE.toNanos());
        assertEquals(tasks, used.size());
        assertFalse(used.stream().anyMatch(Thread::isAlive));
    }

    @Test
    @Tag("system")
    void aBurstOfQuickTasksSharesThreads() throws Exception {
        final int tasks = 100_000;
        final FutureThreads futures = new FutureThreads(Thread.ofPlatform().daemon().factory());
        final Set<Thread> used = ConcurrentHashMap.newKeySet();
        final CountDownLatch done = new CountDownLatch(tasks);
        for (int i = 0; i < tasks; i++) {
            futures.execute(() -> {
                used.add(Thread.currentThread());
                done.countDown();
            });
        }
        done.await();
        futures.close(PATIENCE.toNanos());
        assertTrue(used.size() < tasks / 100, () -> used.size() + " threads");
    }

    @Test
    void theCallerRunsATaskForWhichNoThreadCanBeStarted() {
        final FutureThreads futures = new FutureThreads(task -> {
            throw new OutOfMemoryError("unable to create native thread");
        });
        final List<Thread> used = new ArrayList<>();
        futures.execute(() -> used.add(Thread.currentThread()));
        futures.execute(() -> used.add(Thread.currentThread()));
        assertEquals(List.of(Thread.currentThread(), Thread.currentThread()), used);
    }

    @Test
    @Tag("system")
    void aTaskWaitsForALivingThreadWhereNoOtherCanBeStarted() throws Exception {
        final CompletableFuture<Thread> only = new CompletableFuture<>();
        final FutureThreads futures = new FutureThreads(task -> {
            if (!only.complete(Thread.ofPlatform().daemon().unstarted(task))) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            return only.join();
        });
        final CountDownLatch blocks = new CountDownLatch(1);
        final CompletableFuture<Integer> released = new CompletableFuture<>();
        futures.execute(() -> {
            blocks.countDown();
            released.join();
        });
        blocks.await();
        final CompletableFuture<Thread> used = CompletableFuture.supplyAsync(Thread::currentThread, futures);
        released.complete(0);
        assertSame(only.get(), await(used));
        for (int i = 0; i < 1_000; i++) { // these also meet the thread on its way to being idle
            assertSame(only.get(), await(CompletableFuture.supplyAsync(Thread::currentThread, futures)));
        }
        futures.close(PATIENCE.toNanos());
    }

    @Test
    @Tag("system")
    void beyondTheProcessorsOneThreadStandsByUntilTheQueueHasStalled() throws Exception {
        final int tasks = 50;
        final CompletableFuture<Integer> allQueued = new CompletableFuture<>();
        final CompletableFuture<Integer> released = new CompletableFuture<>();
        final CountDownLatch done = new CountDownLatch(tasks);
        final List<Thread> made = new CopyOnWriteArrayList<>();
        final FutureThreads futures = new FutureThreads(serve -> {
            made.add(Thread.ofPlatform().daemon().unstarted(() -> {
                allQueued.join();
                serve.run();
            }));
            return made.getLast();
        }, 2, TimeUnit.HOURS.toNanos(1));
        for (int i = 0; i < tasks; i++) {
            futures.execute(() -> {
                released.join();
                done.countDown();
            });
        }
        allQueued.complete(0);
        Poll.await("a thread stands by",
            () -> made.size() > 3 || made.getLast().getState() == Thread.State.TIMED_WAITING);
        final int whileBusy = made.size();
        released.complete(0);
        done.await();
        futures.close(PATIENCE.toNanos());
        assertEquals(3, whileBusy);
        assertFalse(made.stream().anyMatch(Thread::isAlive));
    }

    @Test
    @Tag("system")
    void aSlowCommandHoldsUpNoAnswerBeforeItInItsRun() throws Exception {
        final Semaphore answered = new Semaphore(0);
        final StateMachine<Long> machine = (index, term, command, offset, length) -> {
            if (length == 0) {
                answered.acquireUninterruptibly();
            }
            return index;
        };
        try (RaftNode<Long> node = start(List.of(1), machine); CommandStream<byte[], Long> stream = node.stream()) {
            for (int round = 0; round < 6; round++) {
                final Function<byte[], Future<SubmitOutcome<Long>>> way = round % 2 == 0
                    ? command -> node.submitAsync(command, PATIENCE) : command -> stream.submitAsync(command, PATIENCE);
                // The loop submits them itself, so that it takes them together.
                final List<Future<SubmitOutcome<Long>>> run = node.read(() -> IntStream.rangeClosed(0, 50)
                    .mapToObj(place -> way.apply(place < 50 ? COMMAND : new byte[0])).toList(), PATIENCE);
                try {
                    for (final Future<SubmitOutcome<Long>> quick : run.subList(0, 50)) {
                        assertInstanceOf(SubmitOutcome.Applied.class, await(quick));
                    }
                    assertFalse(run.getLast().isDone());
                } finally {
                    answered.release();
                }
                assertInstanceOf(SubmitOutcome.Applied.class, await(run.getLast()));
            }
        }
    }

    @Test
    @Tag("system")
    void callersThatFillTheBoundAreNeverOverloadedAndAllEndAtAClose() throws Exception {
        final CountDownLatch applied = new CountDownLatch(2_000);
        final List<FutureTask<SubmitOutcome<Long>>> callers = new ArrayList<>();
        try (RaftNode<Long> node = start(List.of(1))) {
            for (int i = 0; i < node.config().maxPending(); i++) {
                final boolean blocks = i % 2 == 0;
                callers.add(new FutureTask<>(() -> {
                    SubmitOutcome<Long> outcome;
                    do {
                        outcome = blocks ? node.submit(COMMAND, PATIENCE) : await(node.submitAsync(COMMAND, PATIENCE));
                        applied.countDown();
                    } while (outcome instanceof SubmitOutcome.Applied);
                    return outcome;
                }));
            }
            callers.forEach(Thread::startVirtualThread);
            assertTrue(applied.await(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        }
        for (final FutureTask<SubmitOutcome<Long>> caller : callers) {
            final SubmitOutcome<Long> last = await(caller);
            assertEquals(
                last instanceof SubmitOutcome.Unknown ? new SubmitOutcome.Unknown<Long>(SubmitOutcome.Cause.STOPPED)
                    : new SubmitOutcome.Rejected<Long>(SubmitOutcome.Reason.STOPPED),
                last);
        }
    }

    private static RaftNode<Long> start(List<Integer> members) {
        return start(members, (index, term, command, offset, length) -> index);
    }

    private static RaftNode<Long> start(List<Integer> members, StateMachine<Long> machine) {
        return RaftNode.start(RaftConfig.builder(1, members).maxCommandBytes(256).windowBytes(1 << 16)
            .proposalBytes(1 << 16).maxPending(64 + CALLERS).build(),
            new MemoryStorage(1, new RingLog(1 << 14, 512)).foundedToday().reopenedAtLevel(Levels.newest()),
            new Loopback(2, 1 << 12).port(1), ExactlyOnce.of(machine, Codec.LONG));
    }

    private static <T> T await(Future<T> future) throws Exception {
        return future.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
}
