package io.balsa.mapreduce.worker;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** As many as there are processors: a task that computes holds one, a task that says that it waits holds none. */
public final class CpuPermits {
    /**
     * After this long a waiter takes a free permit out of turn. The first in line may be a virtual thread without a
     * carrier, while those behind it are pinned to all that there are.
     */
    private static final long TURN_MS = 500;

    private final Semaphore permits;

    public CpuPermits(int permits) {
        this.permits = new Semaphore(permits, true);
    }

    /** One for each processor of this computer. */
    public static CpuPermits ofThisComputer() {
        return new CpuPermits(Runtime.getRuntime().availableProcessors());
    }

    void acquire() throws InterruptedException {
        while (!permits.tryAcquire(TURN_MS, TimeUnit.MILLISECONDS) && !permits.tryAcquire()) {
            // all are in use
        }
    }

    /**
     * Acquires for a task that has waited, ahead of the line if a permit is free. Keeps the interrupt flag.
     *
     * @param cancelled ends the wait; asked before it and after each interruption
     * @return whether a permit was acquired
     */
    boolean reacquire(BooleanSupplier cancelled) {
        boolean interrupted = false;
        boolean acquired = permits.tryAcquire();
        while (!acquired && !cancelled.getAsBoolean()) {
            try {
                acquire();
                acquired = true;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return acquired;
    }

    void release() {
        permits.release();
    }
}
