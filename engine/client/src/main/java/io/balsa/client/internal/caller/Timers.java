package io.balsa.client.internal.caller;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/** Runs the actions of a client's core when they are due, by a clock that it is given. For one thread at a time. */
public final class Timers {
    private final LongSupplier clock;
    private final NavigableSet<Timer> set =
        new TreeSet<>(Comparator.<Timer>comparingLong(timer -> timer.dueNs).thenComparingLong(timer -> timer.number));
    private long made;

    /** Takes a monotonic clock in nanoseconds that is never negative. */
    public Timers(LongSupplier clock) {
        this.clock = clock;
    }

    /** Runs one action, once for each time that it is set. */
    public final class Timer {
        private final long number = ++made;
        private final Runnable action;
        private long dueNs;

        private Timer(Runnable action) {
            this.action = action;
        }

        /** Sets the timer, in place of an earlier setting. */
        public void setAfter(long delayNs) {
            set.remove(this);
            final long nowNs = nowNs();
            dueNs = nowNs + Math.clamp(delayNs, 0, Long.MAX_VALUE - nowNs);
            set.add(this);
        }

        boolean isSet() {
            return set.contains(this);
        }

        /** Takes the setting back. */
        public void cancel() {
            set.remove(this);
        }
    }

    /** Returns a timer that is not set. */
    public Timer newTimer(Runnable action) {
        return new Timer(action);
    }

    /** Reads the clock. */
    public long nowNs() {
        return clock.getAsLong();
    }

    /** Returns when {@link #runDue} has work; {@link Long#MAX_VALUE} for never. */
    public long dueNs() {
        return set.isEmpty() ? Long.MAX_VALUE : set.first().dueNs;
    }

    /** Runs the actions that are due. */
    public void runDue() {
        final long nowNs = nowNs();
        while (dueNs() <= nowNs) {
            set.removeFirst().action.run();
        }
    }
}
