package io.balsa.mapreduce.worker;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

import io.balsa.harness.Poll;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.TaskThreads;
import io.balsa.mapreduce.task.TaskRunner;
import io.balsa.mapreduce.wire.Coordination;
import org.agrona.concurrent.NanoClock;

/** Measures the timeouts of one worker's tasks, and stands still until the test moves it. */
public final class TaskClock implements NanoClock {
    private final AtomicLong nowNs = new AtomicLong();
    private final AtomicLong readsOfWatch = new AtomicLong();
    private volatile Thread watch;

    @Override
    public long nanoTime() {
        if (Thread.currentThread().getName().equals("mr-worker-watch")) {
            watch = Thread.currentThread();
            readsOfWatch.incrementAndGet();
        }
        return nowNs.get();
    }

    /** Runs a job on one thread, so that the time which a task takes passes for that task alone. */
    public static LocalRun.End run(Job job, TaskRunner tasks, NanoClock clock) throws InterruptedException {
        return LocalRun.run(job.spec(), tasks, TaskThreads.platform(1), status -> {}, clock);
    }

    /** Returns a worker on platform threads. */
    public Worker worker(Coordination coordination, TaskRunner tasks, CpuPermits permits, int slots) {
        return new Worker(coordination, tasks, permits, TaskThreads.platform(slots), false, false, this);
    }

    /** Returns a worker like that of {@link Worker#ofProcess}. */
    public Worker workerOfProcess(Coordination coordination, TaskRunner tasks, CpuPermits permits, int slots) {
        return new Worker(coordination, tasks, permits, TaskThreads.virtual(slots), false, true, this);
    }

    /** Moves the clock, and returns at once. */
    public void advance(Duration time) {
        nowNs.addAndGet(time.toNanos());
    }

    /** Moves the clock, and waits until the worker has judged its tasks by the new time. */
    public void pass(Duration time) {
        advance(time);
        awaitLook();
    }

    /** Lets the calling task exceed its timeout, and waits for the worker's interrupt. */
    public void hang(Duration timeout) throws InterruptedException {
        awaitLook(); // the worker dates a task's last record by the look that finds it
        advance(timeout.plusNanos(1));
        Thread.sleep(Poll.PATIENCE);
    }

    /** Waits for two looks, since the first may have begun before this call. */
    private void awaitLook() {
        for (int look = 0; look < 2; look++) {
            final long before = readsOfWatch.get();
            LockSupport.unpark(watch);
            Poll.await("the worker looks at its tasks",
                () -> readsOfWatch.get() > before && LockSupport.getBlocker(watch) instanceof Worker);
        }
    }
}
