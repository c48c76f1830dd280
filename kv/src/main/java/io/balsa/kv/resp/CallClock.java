package io.balsa.kv.resp;

import java.util.concurrent.locks.LockSupport;

/** Measures the deadlines of calls and the pauses between their attempts. For any thread. */
public interface CallClock {
    CallClock SYSTEM = new CallClock() {
        @Override
        public long nowNs() {
            return System.nanoTime();
        }

        @Override
        public void pause(long durationNs) {
            LockSupport.parkNanos(durationNs);
        }

        @Override
        public long toSystemNs(long deadlineNs) {
            return deadlineNs;
        }
    };

    long nowNs();

    /**
     * Lets time pass before the next attempt. Returns at once unless the duration is positive. It may return early, as
     * after an interrupt.
     */
    void pause(long durationNs);

    /**
     * Converts the deadline of a wait that begins now, since sockets and threads go by {@link System#nanoTime}. The
     * argument is a time of this clock.
     */
    long toSystemNs(long deadlineNs);
}
