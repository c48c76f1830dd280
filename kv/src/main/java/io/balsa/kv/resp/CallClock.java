package io.balsa.kv.resp;

import io.balsa.raft.shared.Threads;

/** Measures the deadlines of calls and the pauses between their attempts. For any thread. */
public interface CallClock {
    /** The real clock, which reads {@code System.nanoTime} and pauses by parking the thread. */
    CallClock SYSTEM = new CallClock() {
        @Override
        public long nowNs() {
            return System.nanoTime();
        }

        @Override
        public void pause(long durationNs) {
            Threads.pause(durationNs);
        }

        @Override
        public long toSystemNs(long deadlineNs) {
            return deadlineNs;
        }
    };

    /** Returns this clock's current time, in nanoseconds from an arbitrary origin. */
    long nowNs();

    /**
     * Lets time pass before the next attempt. Returns at once unless the duration is positive. It may return early, as
     * after an interrupt.
     */
    void pause(long durationNs);

    /**
     * Converts {@code deadlineNs} from this clock to {@code System.nanoTime}, which sockets and threads use. The result
     * is meant for a wait that begins now.
     */
    long toSystemNs(long deadlineNs);
}
