package io.balsa.raft.internal.thread;

import static io.balsa.raft.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

/** Groups take turns in a shared pool. */
class PoolShareTest {
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final PoolShare busy = new PoolShare(pool::add);
    private final List<Integer> ran = new ArrayList<>();

    @Test
    void anotherGroupWaitsForOneTurn() {
        IntStream.range(0, 1_000).forEach(task -> busy.execute(() -> ran.add(task)));
        new PoolShare(pool::add).execute(() -> ran.add(-1));
        assertEquals(2, pool.size());
        while (!pool.isEmpty()) {
            pool.remove().run();
        }
        assertEquals(-1, ran.remove(/* index */ 64));
        assertEquals(IntStream.range(0, 1_000).boxed().toList(), ran);
    }

    @Test
    void aTaskDoesNotWaitForItself() {
        busy.execute(() -> {
            busy.await(Long.MAX_VALUE);
            ran.add(1);
        });
        assertTimeoutPreemptively(PATIENCE, pool.remove()::run);
        assertEquals(List.of(1), ran);
    }

    @Test
    void anotherThreadComesForTheTasksBehindOneThatBlocks() {
        busy.execute(() -> {
            pool.remove().run();
            ran.add(1);
        });
        busy.execute(() -> ran.add(2));
        pool.remove().run();
        assertEquals(List.of(2, 1), ran);
    }
}
