package io.balsa.raft.internal.host;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/**
 * Says when one member is visited next, and whether it is too slow for the shared loop. One visit is under way at a
 * time. Its end publishes the member's state to the next one, whatever threads run them.
 *
 * <p>In a <i>visit</i>, one of the host's threads runs one duty cycle of one member.
 */
public final class Visits {
    /** The {@code heapIndex} of a member that is not in the heap of the queue. */
    static final int ABSENT = -1;

    /** The time that a visit takes beyond this adds to {@code debtNs}, and quicker visits reduce that debt. */
    private static final long ALLOWED_NS = 1_000_000;
    private static final long SLOW_DEBT_NS = 10 * ALLOWED_NS;
    private static final long MAX_DEBT_NS = 100 * ALLOWED_NS;
    /** Timers are rounded up to a grid, so that idle groups share wake-ups and datagrams. About 17 ms. */
    private static final long MAX_GRID_NS = 1 << 24;
    private static final int GRIDS_PER_REST = 8;

    // These four belong to the queue.
    final AtomicBoolean isPosted = new AtomicBoolean();
    @Nullable
    Visits nextPosted;
    int heapIndex = ABSENT;
    /** The due time by which the heap orders this member. */
    long queuedNs;

    /** Tells the queue that the time of the next visit has changed. */
    private final Consumer<Visits> post;
    private final Runnable wakeLoop;
    private final AtomicBoolean isWakePending = new AtomicBoolean();
    private volatile boolean isUnderWay;
    private long dueNs;
    /** A member begins as slow, since its first visit restores its state. */
    private long debtNs = SLOW_DEBT_NS;

    Visits(Consumer<Visits> post, Runnable wakeLoop) {
        this.post = post;
        this.wakeLoop = wakeLoop;
    }

    /** Asks for a visit that begins after this call. Any thread may call it. */
    public void wake() {
        if (!isWakePending.getAndSet(true)) {
            post.accept(this);
            wakeLoop.run();
        }
    }

    /**
     * Returns when the next visit is due: 0 after a wake-up, and {@link Long#MAX_VALUE} during a visit. Only the loop
     * calls it.
     */
    long dueNs() {
        return isUnderWay ? Long.MAX_VALUE : isWakePending.get() ? 0 : dueNs;
    }

    /**
     * Marks a visit as under way if one is due, and returns whether it did. Only the loop calls it, or the watcher of
     * {@code LoopOwner} once the loop has failed. Beginning a visit uses up a pending {@code wake}.
     */
    public boolean begin(long nowNs) {
        if (dueNs() > nowNs) {
            return false;
        }
        isUnderWay = true;
        isWakePending.set(false);
        return true;
    }

    /** Returns whether a visit has begun and not ended. Any thread may call it. */
    public boolean isUnderWay() {
        return isUnderWay;
    }

    /** Returns whether recent visits were so slow that the one just begun should run off the loop's thread. */
    public boolean isSlow() {
        return debtNs >= SLOW_DEBT_NS;
    }

    /** Records the duration of the current visit, for {@link #isSlow}. Call it before the visit ends. */
    public void took(long tookNs) {
        debtNs = Math.clamp(debtNs + tookNs - ALLOWED_NS, 0, MAX_DEBT_NS);
    }

    /**
     * Ends the visit. A caller that is not the loop must wake the loop afterwards. The next visit's time is rounded up
     * to a grid, by at most an eighth of {@code restNs}, and posted to the queue.
     *
     * @param restNs how long from {@code begunNs} the member may be left alone; 0 after a cycle that did something
     */
    public void end(long begunNs, long restNs) {
        end(begunNs, restNs, Long.MAX_VALUE);
    }

    /**
     * Ends the visit as {@link #end(long, long)} does, and asks for the next one by {@code latestNs}. That bound is
     * exempt from the rounding.
     */
    public void end(long begunNs, long restNs, long latestNs) {
        final long gridNs = Math.clamp(Long.highestOneBit(restNs / GRIDS_PER_REST), 1, MAX_GRID_NS);
        dueNs = Math.min(latestNs, (begunNs + restNs + gridNs - 1) & -gridNs);
        isUnderWay = false;
        post.accept(this);
    }
}
