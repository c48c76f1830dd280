package io.balsa.raft.internal.thread;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Wakes the callers of each {@link Relay} whose first caller is late. That caller needs a carrier, and the others may
 * pin them all. The guard runs on the thread of the {@link Alarm}, since the loop may next hang in an apply or a force.
 *
 * <p>A relay sets no timer. While the guard is <i>on duty</i>, it polls about once in {@code PATIENCE_NS} for all loops
 * that share it. It is on duty only while relays save far more wake-ups than that; otherwise the loop wakes every
 * caller. Loops call {@link #admit} and {@link #watch}, and one thread at a time calls the other methods.
 */
public final class RelayGuard {
    static final long PATIENCE_NS = TimeUnit.MILLISECONDS.toNanos(4);
    /** A shorter run saves too little for its detour. */
    static final int MIN_RUN = 4;
    /** The callers in one period of the alarm that are worth its polls: 16 for each. */
    static final int MIN_CALLERS = 400;
    /** Bounds {@code watched} while the alarm's thread stalls. */
    static final int MAX_CALLERS = 1 << 20;

    private final LongSupplier clock;
    private final Runnable requestPoll;
    private final Queue<Relay> watched = new ConcurrentLinkedQueue<>();
    /** Counts the callers of this period's runs, apart from the short runs. */
    private final AtomicLong callers = new AtomicLong();
    private final RelayBackoff backoff = new RelayBackoff();
    private volatile boolean isOnDuty;

    /** Takes a clock in nanoseconds, and the step that wakes the polling thread if there is one. */
    public RelayGuard(LongSupplier clock, Runnable requestPoll) {
        this.clock = clock;
        this.requestPoll = requestPoll;
    }

    /** Counts a run of {@code count} blocked virtual threads, and returns whether a relay should wake them. */
    public boolean admit(int count) {
        if (count < MIN_RUN) {
            return false;
        }
        final long before = callers.getAndAdd(count);
        if (!isOnDuty && before < MIN_CALLERS && before + count >= MIN_CALLERS) {
            requestPoll.run();
        }
        return isOnDuty && before < MAX_CALLERS;
    }

    /** Returns true if the guard answers for {@code relay} from now on. Otherwise the loop must wake its callers. */
    public boolean watch(Relay relay) {
        relay.beganNs = clock.getAsLong();
        try {
            watched.add(relay);
        } catch (OutOfMemoryError e) {
            return false;
        }
        return isOnDuty; // either standDown finds the relay, or this finds the flag cleared
    }

    /** Wakes the callers of overdue relays. Returns the time until the next poll, or {@code Long.MAX_VALUE}. */
    public long poll() {
        final long sleepNs = finishOverdue(clock.getAsLong());
        if (backoff.isSuspended()) {
            standDown();
        } else if (callers.get() >= MIN_CALLERS) {
            isOnDuty = true;
        }
        return isOnDuty ? sleepNs : Long.MAX_VALUE;
    }

    /** Returns the time before which no other relay can be overdue. */
    private long finishOverdue(long nowNs) {
        for (Relay oldest = watched.peek(); oldest != null; oldest = watched.peek()) {
            if (!oldest.isDone()) {
                final long leftNs = oldest.beganNs + PATIENCE_NS - nowNs;
                if (leftNs > 0) {
                    return leftNs;
                }
                oldest.wakeAll();
                backoff.onLate(oldest.beganNs, nowNs);
            }
            watched.remove();
        }
        return PATIENCE_NS;
    }

    /** Ends a period of the alarm, and the duty too if that period had few callers. */
    void endPeriod() {
        backoff.endPeriod();
        if (callers.getAndSet(0) < MIN_CALLERS) {
            standDown();
        }
    }

    /** Ends the duty, and wakes the callers of all relays. */
    void standDown() {
        isOnDuty = false;
        for (Relay relay = watched.poll(); relay != null; relay = watched.poll()) {
            relay.wakeAll();
        }
    }
}
