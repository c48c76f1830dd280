package io.balsa.client.internal.caller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

import org.junit.jupiter.api.Test;

class GatheringExecutorTest {
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final GatheringExecutor executor = new GatheringExecutor(pool::add);
    private final List<Integer> ran = new ArrayList<>();

    @Test
    void gatheredTasksReachThePoolAsOneAndRunOnce() {
        executor.gather();
        List.of(1, 2, 3).forEach(number -> executor.execute(() -> ran.add(number)));
        assertTrue(pool.isEmpty());
        executor.release();
        assertEquals(1, pool.size());
        while (!pool.isEmpty()) {
            pool.remove().run();
        }
        assertEquals(List.of(1, 2, 3), ran);
    }

    @Test
    void tasksThatWaitLeaveTheLaterOnesToThePool() {
        executor.gather();
        List.of(1, 2).forEach(number -> executor.execute(() -> {
            pool.remove().run(); // as another thread does while this one waits
            ran.add(number);
        }));
        executor.execute(() -> ran.add(3));
        executor.release();
        pool.remove().run();
        assertEquals(List.of(3, 2, 1), ran);
    }

    @Test
    void aPoolWithoutThreadsLeavesTheTasksToTheCaller() {
        final GatheringExecutor starved = new GatheringExecutor(task -> {
            throw new OutOfMemoryError("unable to create native thread");
        });
        starved.gather();
        List.of(1, 2, 3).forEach(number -> starved.execute(() -> ran.add(number)));
        starved.release();
        assertEquals(List.of(1, 2, 3), ran);
    }

    @Test
    void tasksOfOtherThreadsAndOtherTimesPassAtOnce() throws InterruptedException {
        executor.gather();
        Thread.ofPlatform().start(() -> executor.execute(() -> ran.add(1))).join();
        assertEquals(1, pool.size());
        executor.release();
        executor.execute(() -> ran.add(2));
        assertEquals(2, pool.size());
    }
}
