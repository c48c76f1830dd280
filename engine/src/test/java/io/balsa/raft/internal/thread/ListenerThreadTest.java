package io.balsa.raft.internal.thread;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Test;

/** Checks that a subscription outlasts a lack of memory. */
final class ListenerThreadTest {
    @Test
    void deliveriesGoOnAfterMemoryRanOut() {
        final AtomicInteger runs = new AtomicInteger();
        final Executor catchingPool = task -> new FutureTask<>(task, true).run();
        final ListenerThread thread = new ListenerThread("listener", Optional.of(catchingPool), () -> {
            if (runs.incrementAndGet() == 1) {
                throw new OutOfMemoryError("Java heap space");
            }
        });
        thread.signal();
        assertEquals(2, runs.get(), "the remaining events need no further signal");
        thread.signal();
        assertEquals(3, runs.get());
    }
}
