package io.balsa.raft.internal.thread;

import org.jspecify.annotations.Nullable;

/**
 * Lists the answered callers that the first caller of their run wakes in the loop's place. A loop that wakes virtual
 * threads one by one wakes a carrier for nearly each, whereas a caller only adds them to its own carrier's queue.
 *
 * <p>A relay carries only wake-ups. Its callers have their outcomes already, so a timeout or an interrupt loses none.
 */
public final class Relay {
    private final @Nullable Thread[] callers;
    private int count;
    /** The time at which {@link RelayGuard} began to wait for the first caller. */
    long beganNs;
    private volatile boolean isDone;

    public Relay(int capacity) {
        callers = new Thread[capacity];
    }

    /** Adds a caller. The loop adds all of them before it shows the relay to another thread. */
    public void add(Thread caller) {
        callers[count++] = caller;
    }

    /**
     * Wakes the callers that are still listed. Several threads may do so at once. A caller leaves the list only after
     * its wake-up, so a thread that stalls in here keeps none from the others.
     */
    public void wakeAll() {
        for (int place = 0; place < count; place++) {
            Wakeups.wake(callers[place]);
            callers[place] = null;
        }
        isDone = true;
    }

    boolean isDone() {
        return isDone;
    }
}
