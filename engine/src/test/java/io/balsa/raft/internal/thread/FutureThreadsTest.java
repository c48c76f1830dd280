package io.balsa.raft.internal.thread;

import static io.balsa.raft.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
class FutureThreadsTest {
    private static final long IDLE_NS = 1_000_000;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneIdleThreadStaysUntilThePoolOrItsOwnerEnds(boolean closes) throws InterruptedException {
        final FutureThreads pool =
            new FutureThreads(Thread.ofPlatform().daemon().factory(), 2, IDLE_NS, new QuickRuns(0, () -> 0), IDLE_NS);
        final AtomicBoolean isOwnerRunning = new AtomicBoolean(true);
        final CountDownLatch timeouts = new CountDownLatch(5);
        pool.keepOneWhile(() -> {
            timeouts.countDown();
            return isOwnerRunning.get();
        });
        final Thread thread = CompletableFuture.supplyAsync(Thread::currentThread, pool).join();
        assertTrue(timeouts.await(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        assertTrue(thread.isAlive());
        if (closes) {
            pool.close(0);
        } else {
            isOwnerRunning.set(false);
        }
        assertTrue(thread.join(PATIENCE));
    }
}
