package io.balsa.raft.internal.thread;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

import org.jspecify.annotations.Nullable;

/**
 * Lets the watcher thread take over the loop during a slow call of the state machine. The owner announces each call. If
 * it finds the loop taken when the call returns, it leaves the result to the new owner and touches nothing else.
 *
 * <pre>
 *   n &gt; 0   the owner is inside its call n: the loop may be taken
 *   FREE    the owner is at its own work
 *   AWAY    taken; its former owner is still inside the call
 *   BACK    the call has returned: its result waits for the owner
 * </pre>
 *
 * <p>Each step publishes what was written before it, hence the loop's state needs no lock, and what one call wrote the
 * next one sees, whatever threads make them. Calls come in batches: a call costs one compare-and-set, and waking the
 * watcher is paid once for the batch.
 */
public final class LoopOwner {
    /** No call to take the loop from. */
    public static final long FREE = 0;
    private static final long AWAY = -1;
    private static final long BACK = -2;

    private final AtomicLong state = new AtomicLong(FREE);
    private long calls;
    private volatile @Nullable Thread resting;
    private volatile boolean watched;
    private volatile boolean inBatch;
    /** Only the watcher writes it. */
    private volatile int polls;

    // ---- the thread that calls the state machine -------------------------------------------------------------------

    /** Announces calls, so that the watcher stays awake until {@link #endBatch}. The owner only. */
    public void beginBatch() {
        inBatch = true; // a full fence: the watcher sets resting, and then reads this
        final Thread watching = resting;
        if (watching != null) {
            resting = null;
            LockSupport.unpark(watching);
        }
    }

    /** A call of the batch begins. The owner only. */
    public void enter() {
        state.setRelease(++calls);
    }

    /** Ends the call. Returns false if the loop was taken meanwhile: store the result, and {@link #leave}. */
    public boolean keeps() {
        return state.compareAndSet(calls, FREE);
    }

    /** Publishes the result; the calling thread has no further part in the loop. */
    public void leave() {
        state.set(BACK);
    }

    // ---- the owner -------------------------------------------------------------------------------------------------

    /** The batch is over, also one that a former owner began. */
    public void endBatch() {
        inBatch = false;
    }

    /** Counts the calls of {@link #call}, by which the owner learns without a clock that time has passed. */
    public int polls() {
        return polls;
    }

    /** Whether a call of a former owner has not been picked up yet. */
    public boolean isAway() {
        return state.get() < FREE;
    }

    /** Whether that call has returned. Any thread. */
    public boolean isBack() {
        return state.get() == BACK;
    }

    /** Takes the result of the call that is {@link #isBack() back}. The owner only. */
    public void pickUp() {
        state.setRelease(FREE);
    }

    // ---- the watcher -----------------------------------------------------------------------------------------------

    /** Promises that every call which lasts while the process runs is taken. */
    public void watch() {
        watched = true;
    }

    /** Tells whether a thread watches. A long call that it did not take stood still with the whole process. */
    public boolean isWatched() {
        return watched;
    }

    /** The number of the call that the owner is in now, or {@link #FREE} for none that could be taken from. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread watches at a time
    public long call() {
        polls++;
        return Math.max(state.get(), FREE);
    }

    /** Waits until a batch begins, if none is under way; at most for {@code timeoutNs}. */
    public void awaitCall(long timeoutNs) {
        resting = Thread.currentThread();
        if (!inBatch) {
            LockSupport.parkNanos(this, timeoutNs);
        }
        resting = null;
    }

    /** Takes the loop from this call. Returns false when it has returned just now. */
    public boolean take(long call) {
        return state.compareAndSet(call, AWAY);
    }
}
