package io.balsa.mapreduce.wire;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import org.agrona.concurrent.NanoClock;

/** Times the attempts of a request. Any thread may use it. */
interface AttemptTimer extends NanoClock {
    /** Runs actions on the thread with which the JDK keeps time. */
    AttemptTimer SYSTEM = new AttemptTimer() {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public void runAt(long dueNs, Runnable action) {
            CompletableFuture.delayedExecutor(dueNs - nanoTime(), TimeUnit.NANOSECONDS, Runnable::run).execute(action);
        }
    };

    /** Runs an action once {@link #nanoTime} has reached the given time. */
    void runAt(long dueNs, Runnable action);
}
