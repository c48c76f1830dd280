package io.balsa.aeron.internal.link;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lends a link's driver, peers and questions to one other thread while the link's thread sleeps. The borrower sends a
 * lone message itself, which costs less than waking that thread. It never waits for the loan, and must neither block
 * nor run user code while it has it, since the link's thread may wake and wait for it.
 *
 * <p>Each sleep has one loan at most. Further messages wake the link's thread, which packs them into few datagrams.
 *
 * <p>Each change of hands writes {@code state}, and the next holder reads it first. That publishes all that the last
 * holder has written, so the lent objects and the other fields here need no synchronization of their own.
 */
@NullMarked
final class DriverLoan {
    private static final int OWNED = 0;
    private static final int OFFERED = 1;
    private static final int TAKEN = 2;
    /** The loan is taken, and the link's thread waits for it. */
    private static final int AWAITED = 3;
    /** A selector sleeps no shorter than this. */
    private static final long MIN_SLEEP_NS = 1_000_000;

    private final AtomicInteger state = new AtomicInteger(OWNED);
    private @Nullable Thread owner;
    private long offeredNs;
    private long sleepNs;
    private long sentNs;
    /** The sleep that the last borrower's message allowed, if that message came so soon that the next may too. */
    private long usualSleepNs = Long.MAX_VALUE;

    /**
     * Offers the loan, and returns how long the link's thread then sleeps. A message to another host starts a timer for
     * its repair. While such messages follow each other closely, the sleep is cut to that timer in advance, so their
     * senders need not end it.
     */
    long offer(long maxSleepNs, long nowNs) {
        final long plannedNs = nowNs - sentNs < usualSleepNs ? Math.min(maxSleepNs, usualSleepNs) : maxSleepNs;
        owner = Thread.currentThread();
        offeredNs = nowNs;
        sleepNs = plannedNs;
        state.set(OFFERED); // last, since a borrower may begin at once
        return plannedNs;
    }

    /** Returns whether the caller has got the loan, and so must call {@link #giveBack}. Any thread may call this. */
    boolean tryTake() {
        return state.get() == OFFERED && state.compareAndSet(OFFERED, TAKEN);
    }

    /**
     * Notes that the borrower has sent a message, and returns whether the link's thread wakes in time by itself.
     *
     * @param restNs the time until the link's first timer is due, with those that the message has started
     */
    boolean onSent(long restNs, long nowNs) {
        final long allowedNs = Math.max(restNs, MIN_SLEEP_NS);
        final long sleptNs = nowNs - offeredNs;
        sentNs = nowNs;
        usualSleepNs = sleptNs < allowedNs ? allowedNs : Long.MAX_VALUE;
        return sleepNs - sleptNs <= allowedNs;
    }

    /** Ends the loan. It allocates nothing. */
    void giveBack() {
        final Thread waiter = owner; // read first, since the next offer writes it
        if (state.getAndSet(OWNED) == AWAITED) {
            LockSupport.unpark(waiter);
        }
    }

    /** Withdraws the offer, or waits until the borrower is done. The link's thread calls it after each sleep. */
    void reclaim() {
        // If both fail, the loan is back: only this thread can offer it again.
        if (!state.compareAndSet(OFFERED, OWNED) && state.compareAndSet(TAKEN, AWAITED)) {
            while (state.get() == AWAITED) { // an unpark that comes before the park leaves its permit
                LockSupport.park(this);
                Thread.interrupted(); // with the interrupt flag set, no wait would last
            }
        }
    }
}
