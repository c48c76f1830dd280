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
 * next one sees, whatever threads make them. Calls come in batches: a call costs one compare-and-set, and a batch
 * wakes the watcher only after {@linkplain WatcherSleep an idle time}.
 *
 * <p>The <i>owner</i> is the thread that runs the node's loop at present. The <i>watcher</i> is a second thread, which
 * polls for slow calls.
 */
public final class LoopOwner {
    /** Means that the owner is in no call of the state machine. */
    public static final long FREE = 0;
    private static final long AWAY = -1;
    private static final long BACK = -2;

    private final AtomicLong state = new AtomicLong(FREE);
    /** The number of the latest call of the state machine, counted from 1. */
    private long calls;
    private volatile @Nullable Thread parkedWatcher;
    private volatile boolean watched;
    /** The number of the latest batch, counted from 1. It is negated once that batch has ended. */
    private volatile long batch;
    /** Counts the watcher's polls. Only the watcher writes it. */
    private volatile int polls;

    // ---- the thread that calls the state machine -------------------------------------------------------------------

    /**
     * Announces a batch of calls, and wakes the watcher, which then polls at least until {@link #endBatch}. Only the
     * owner calls it.
     */
    public void beginBatch() {
        batch = latestBatch() + 1; // a full fence: the watcher sets parkedWatcher, and then reads this
        final Thread watching = parkedWatcher;
        if (watching != null) {
            parkedWatcher = null;
            LockSupport.unpark(watching);
        }
    }

    /**
     * Marks the start of a call of the state machine, during which the watcher may take the loop. Only the owner calls
     * it, and it must not do so while {@code isAway()}.
     */
    public void enter() {
        state.setRelease(++calls);
    }

    /**
     * Marks the end of the call, and returns whether the calling thread still owns the loop. If not, that thread must
     * store the call's result and call {@link #leave}.
     */
    public boolean tryExit() {
        return state.compareAndSet(calls, FREE);
    }

    /**
     * Sets the state to {@code BACK}, which publishes the stored result to the new owner without waking it. The former
     * owner calls it, and must not touch the loop's state afterwards.
     */
    public void leave() {
        state.set(BACK);
    }

    // ---- the owner -------------------------------------------------------------------------------------------------

    /** Ends the batch, even one that a former owner began, so that the watcher may sleep. */
    public void endBatch() {
        batch = -latestBatch();
    }

    /** Returns the number of the latest batch, or 0 before the first. Any thread may call it. */
    public long latestBatch() {
        return Math.abs(batch);
    }

    /** Returns how often {@link #call} was called. The owner learns from it, without a clock, that time has passed. */
    public int polls() {
        return polls;
    }

    /** Returns whether a former owner's call is still running, or its result has not been picked up. */
    public boolean isAway() {
        return state.get() < FREE;
    }

    /** Returns whether a former owner's call has returned, and its result waits. Any thread may call it. */
    public boolean isBack() {
        return state.get() == BACK;
    }

    /** Marks the result of the call that is {@link #isBack() back} as consumed, which allows further calls. */
    public void pickUp() {
        state.setRelease(FREE);
    }

    // ---- the watcher -----------------------------------------------------------------------------------------------

    /** Records that a watcher exists, which will take the loop from every slow call. Does not block. */
    public void watch() {
        watched = true;
    }

    /** Returns whether a watcher exists. If so, a long call that kept the loop means that the process was paused. */
    public boolean isWatched() {
        return watched;
    }

    /** Counts a poll, and returns the number of the owner's current call, or {@link #FREE} if it is in none. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread watches at a time
    public long call() {
        polls++;
        return Math.max(state.get(), FREE);
    }

    /**
     * Waits until a batch begins, if none is under way; at most for {@code timeoutNs}. It may return early without a
     * batch.
     */
    public void awaitCall(long timeoutNs) {
        parkedWatcher = Thread.currentThread();
        if (batch <= 0) {
            LockSupport.parkNanos(this, timeoutNs);
        }
        parkedWatcher = null;
    }

    /** Takes the loop from the thread in the call with this number. Returns false if the call has returned. */
    public boolean take(long call) {
        return state.compareAndSet(call, AWAY);
    }
}
