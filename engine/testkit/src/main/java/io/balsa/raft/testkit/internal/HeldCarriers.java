package io.balsa.raft.testkit.internal;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

import io.balsa.raft.shared.Threads;

/**
 * Occupies every carrier of virtual threads until it is closed, as callers that wait under a native frame do. It spins,
 * so hold it briefly. Expects one carrier for each processor.
 */
public final class HeldCarriers implements AutoCloseable {
    private final CountDownLatch mounted = new CountDownLatch(Runtime.getRuntime().availableProcessors());
    private final List<Thread> holders =
        Stream.generate(() -> Thread.ofVirtual().unstarted(this::spin)).limit(mounted.getCount()).toList();
    private volatile boolean closed;

    private HeldCarriers() {
    }

    /** Returns when no other virtual thread can run. */
    public static HeldCarriers hold() throws InterruptedException {
        final HeldCarriers carriers = new HeldCarriers();
        carriers.holders.forEach(Thread::start);
        try {
            carriers.mounted.await();
        } catch (InterruptedException e) {
            carriers.closed = true;
            throw e;
        }
        return carriers;
    }

    private void spin() {
        mounted.countDown();
        while (!closed) {
            Thread.onSpinWait();
        }
    }

    @Override
    public void close() {
        closed = true;
        holders.forEach(Threads::join);
    }
}
