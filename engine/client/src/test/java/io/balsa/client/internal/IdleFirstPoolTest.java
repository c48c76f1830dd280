package io.balsa.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class IdleFirstPoolTest {
    private final IdleFirstPool pool = new IdleFirstPool(2, 1, Poll.NEVER, Thread.ofPlatform().daemon().factory());

    @Test
    void rareTasksShareOneThread() {
        try (pool) {
            final Thread first = CompletableFuture.supplyAsync(Thread::currentThread, pool).join();
            Poll.await("the thread is idle", () -> first.getState() == Thread.State.TIMED_WAITING);
            assertSame(first, CompletableFuture.supplyAsync(Thread::currentThread, pool).join());
        }
        assertThrows(RejectedExecutionException.class, () -> pool.execute(() -> {}));
    }

    @Test
    void threadsAndWaitingTasksAreBounded() {
        final CompletableFuture<Boolean> released = new CompletableFuture<>();
        for (int i = 0; i < 3; i++) {
            pool.execute(released::join);
        }
        assertEquals(2, pool.getPoolSize());
        assertThrows(RejectedExecutionException.class, () -> pool.execute(released::join));
        released.complete(true);
        pool.close();
        assertEquals(3, pool.getCompletedTaskCount());
    }
}
