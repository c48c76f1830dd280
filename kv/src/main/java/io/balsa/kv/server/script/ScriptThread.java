package io.balsa.kv.server.script;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

import io.balsa.raft.shared.ThreadGuard;
import org.agrona.LangUtil;

/** Runs the {@link ScriptRunner} on a virtual thread, which lives while scripts come. */
public final class ScriptThread implements ScriptRunner.Driver {
    private static final long SLICE_NS = 1_000_000;

    private volatile Thread thread;

    @Override
    public void start(LongSupplier step) {
        final Thread started = Thread.ofVirtual().name("resp-scripts")
            .unstarted(ThreadGuard.resuming(() -> run(step), LangUtil::rethrowUnchecked));
        thread = started;
        started.start();
    }

    @SuppressWarnings("ThreadPriorityCheck") // a virtual thread is never preempted
    private static void run(LongSupplier step) {
        long yieldedNs = System.nanoTime();
        for (long pauseNs = take(step); pauseNs != ScriptRunner.ENDED; pauseNs = take(step)) {
            if (pauseNs > 0) {
                LockSupport.parkNanos(pauseNs);
                yieldedNs = System.nanoTime();
            } else if (System.nanoTime() - yieldedNs > SLICE_NS) {
                Thread.yield();
                yieldedNs = System.nanoTime();
            }
        }
    }

    /** The other scripts and the writes that are held back must outlive an error in one step. */
    private static long take(LongSupplier step) {
        try {
            return step.getAsLong();
        } catch (RuntimeException | Error e) {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
            return 0;
        }
    }

    @Override
    public void wake() {
        LockSupport.unpark(thread);
    }

    @Override
    public long nowNs() {
        return System.nanoTime();
    }

    @Override
    public long seed() {
        return ThreadLocalRandom.current().nextLong();
    }
}
