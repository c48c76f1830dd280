package io.balsa.mapreduce.wire;

import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;

/** Stands still until the test moves it, and runs the actions that are due on the test's thread. */
final class ManualTimer implements AttemptTimer {
    /** Runs before an alarm is set, and may throw. */
    volatile Runnable beforeAlarm = () -> {};
    private final Queue<Alarm> alarms = new PriorityQueue<>(Comparator.comparingLong(Alarm::dueNs));
    private final AtomicInteger reads = new AtomicInteger();
    private volatile long nowNs;

    private record Alarm(long dueNs, Runnable action) {
    }

    @Override
    public long nanoTime() {
        final long readNs = nowNs;
        reads.incrementAndGet();
        return readNs;
    }

    @Override
    public synchronized void runAt(long dueNs, Runnable action) {
        beforeAlarm.run();
        alarms.add(new Alarm(dueNs, action));
    }

    /** Returns how often the time was read. */
    int reads() {
        return reads.get();
    }

    /** Returns how many actions wait for their time. */
    synchronized int waiting() {
        return alarms.size();
    }

    /** Moves the time in one step, and then runs what is due. */
    void pass(Duration time) {
        final long untilNs = nowNs + time.toNanos();
        nowNs = untilNs;
        for (Optional<Alarm> due = takeDue(); due.isPresent(); due = takeDue()) {
            due.get().action().run();
        }
    }

    private synchronized Optional<Alarm> takeDue() {
        return alarms.isEmpty() || alarms.element().dueNs() > nowNs ? Optional.empty() : Optional.of(alarms.remove());
    }
}
