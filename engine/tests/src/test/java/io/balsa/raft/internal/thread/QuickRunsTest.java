package io.balsa.raft.internal.thread;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The clock of these runs stands at 0, so a run is slow only where the test lets it begin earlier. */
@Tag("system")
class QuickRunsTest {
    private static final long MS = 1_000_000;

    private static void addSeries(QuickRuns runs, int tasksOfEach) {
        for (int run = 0; run < QuickRuns.SERIES; run++) {
            runs.end(0, tasksOfEach);
        }
    }

    @Test
    void onlyASeriesOfQuickRunsOfSeveralTasksGetsAGuard() {
        final QuickRuns runs = new QuickRuns(1, () -> 0);
        addSeries(runs, 1);
        assertFalse(runs.standGuard());
        addSeries(runs, 2);
        assertTrue(runs.standGuard());
        assertFalse(runs.isGuarded());
        runs.end(-MS, 2);
        assertFalse(runs.standGuard());
    }

    @Test
    void aGuardedRunNeedsOneThread() throws Exception {
        final QuickRuns runs = new QuickRuns(Poll.NEVER.toNanos(), () -> 0);
        addSeries(runs, 2);
        final Thread guard = Thread.ofPlatform().daemon().start(() -> {
            while (runs.standGuard()) {
                // a park may end early
            }
        });
        Poll.await("the guard waits", () -> guard.getState() == Thread.State.TIMED_WAITING);
        final CompletableFuture<Integer> allQueued = new CompletableFuture<>();
        final AtomicInteger threads = new AtomicInteger();
        final FutureThreads futures = new FutureThreads(serve -> {
            threads.incrementAndGet();
            return Thread.ofPlatform().daemon().unstarted(() -> allQueued.thenApply(any -> serve).join().run());
        }, 8, MS, runs);
        final CountDownLatch done = new CountDownLatch(100);
        for (int i = 0; i < 100; i++) {
            futures.execute(done::countDown);
        }
        allQueued.complete(0);
        assertTrue(done.await(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        futures.close(PATIENCE.toNanos());
        assertEquals(1, threads.get());
        assertTrue(guard.join(PATIENCE));
    }

    @Test
    void aTaskMayWaitForALaterOneOfItsGuardedRun() throws Exception {
        final QuickRuns runs = new QuickRuns(20 * MS, () -> 0);
        final FutureThreads futures = new FutureThreads(Thread.ofPlatform().daemon().factory(), 2, MS, runs);
        for (int round = 0; round < 5; round++) {
            Poll.await("a thread of the pool stands guard", () -> {
                addSeries(runs, 2);
                final CompletableFuture<Integer> last = new CompletableFuture<>();
                executeTogether(futures, () -> {}, () -> {}, () -> {}, () -> last.complete(0));
                last.join();
                return runs.isGuarded();
            });
            final CompletableFuture<Integer> first = new CompletableFuture<>();
            final CompletableFuture<Integer> second = new CompletableFuture<>();
            executeTogether(futures, () -> first.complete(second.join()), () -> second.complete(7));
            assertEquals(7, first.get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        }
        futures.close(PATIENCE.toNanos());
    }

    /** Calls the pool once for all tasks, as the loop does. */
    private static void executeTogether(FutureThreads futures, Runnable... tasks) {
        new NodeThread(futures, "loop", () -> {
            final Wakeups wakeups = new Wakeups();
            NodeThread.gatherIn(wakeups);
            for (final Runnable task : tasks) {
                futures.execute(task);
            }
            wakeups.flush();
        }).start();
    }
}
