package io.balsa.mapreduce.task;

import java.io.InterruptedIOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Lets tasks take turns at a number of bytes, in the order of their requests. A request beyond the whole budget is
 * granted once nothing is reserved, so one task always runs. A task must release its bytes before it asks again.
 *
 * <p>There is no lock: a worker's watch releases for abandoned tasks, and must not queue behind a virtual thread that
 * has no carrier.
 */
public final class MemoryBudget {
    /** Bounds the windows of the packed files that the tasks of this process read. */
    public static final MemoryBudget WINDOWS = new MemoryBudget(Runtime.getRuntime().maxMemory() / 3);
    /** A task can be cancelled without an interrupt, so a waiter looks this often. */
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final long capacity;
    private final AtomicLong reserved = new AtomicLong();
    private final Queue<Thread> waiters = new ConcurrentLinkedQueue<>();

    /** Stands for bytes that were granted. */
    @FunctionalInterface
    public interface Reservation {
        Reservation NONE = () -> {};

        /** Returns the bytes to the budget. Any thread may call it, and only the first call counts. */
        void release();
    }

    public MemoryBudget(long capacity) {
        this.capacity = capacity;
    }

    /** Returns a budget that grants every request at once. */
    public static MemoryBudget unlimited() {
        return new MemoryBudget(Long.MAX_VALUE);
    }

    /**
     * Waits until the bytes fit, and reserves them.
     *
     * @throws InterruptedIOException if the task is cancelled or interrupted while it waits; the interrupt flag stays
     */
    public Reservation reserve(long bytes, BooleanSupplier cancelled) throws InterruptedIOException {
        final AtomicLong held = new AtomicLong(bytes);
        final Reservation reservation = () -> { // made first, so that a full heap loses no bytes of the budget
            reserved.addAndGet(-held.getAndSet(0));
            LockSupport.unpark(waiters.peek());
        };
        if (!waiters.isEmpty() || !tryTake(bytes)) {
            takeInTurn(bytes, cancelled);
        }
        return reservation;
    }

    private void takeInTurn(long bytes, BooleanSupplier cancelled) throws InterruptedIOException {
        final Thread self = Thread.currentThread();
        waiters.add(self);
        try {
            while (!self.equals(waiters.peek()) || !tryTake(bytes)) {
                if (cancelled.getAsBoolean() || self.isInterrupted()) {
                    throw new InterruptedIOException("the task was told to stop while it waited for memory");
                }
                LockSupport.parkNanos(this, LOOK_NS);
            }
        } finally {
            waiters.remove(self);
            LockSupport.unpark(waiters.peek());
        }
    }

    private boolean tryTake(long bytes) {
        for (long before = reserved.get(); before == 0 || bytes <= capacity - before; before = reserved.get()) {
            if (reserved.compareAndSet(before, before + bytes)) {
                return true;
            }
        }
        return false;
    }
}
