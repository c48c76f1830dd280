package io.balsa.raft;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.balsa.raft.spi.Threads;

/**
 * Completes the futures of one node on platform threads. A virtual thread would need a free carrier, and the callers
 * that wait for the answer may hold them all: under a monitor on JDK 21, under a native frame on any JDK.
 *
 * <p>What is chained to a future may block. So while tasks wait, one thread is always on its way to the queue: a burst
 * of quick tasks shares a few threads, and a task that blocks keeps one. There is no lock, since a virtual thread
 * without a carrier could be first in line for it.
 */
final class FutureThreads implements Executor {
    private static final long IDLE_SECONDS = 10;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final ThreadFactory factory;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    /** Whether a thread is on its way to {@link #tasks}. */
    private final AtomicBoolean called = new AtomicBoolean();
    private final SynchronousQueue<Boolean> idle = new SynchronousQueue<>();
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    FutureThreads(ThreadFactory factory) {
        this.factory = factory;
    }

    /** Runs the task on the calling thread only where no memory is left for another one. Works after close as well. */
    @Override
    public void execute(Runnable task) {
        try {
            tasks.add(task);
        } catch (OutOfMemoryError e) {
            task.run();
            return;
        }
        if (!callThread()) {
            runTasks();
        }
    }

    /** Returns false if tasks wait and no thread could be started. */
    private boolean callThread() {
        if (tasks.isEmpty() || !called.compareAndSet(false, true)) {
            return true;
        }
        try {
            if (!idle.offer(true)) {
                startThread();
            }
            return true;
        } catch (Error e) { // lack of memory comes under several names
            called.set(false);
            return false;
        }
    }

    private void startThread() {
        final Thread thread = factory.newThread(this::serve);
        threads.add(thread);
        try {
            thread.start();
        } catch (Error e) {
            threads.remove(thread);
            throw e;
        }
    }

    private void serve() {
        try {
            do {
                called.set(false);
                runTasks();
            } while (awaitCall());
        } finally {
            if (!closed) { // close() must find a thread that is about to end
                threads.remove(Thread.currentThread());
            }
        }
    }

    private void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            callThread(); // if that fails, this thread comes back for the rest
            task.run();
            Thread.interrupted(); // one caller's mark must not reach the next
        }
    }

    private boolean awaitCall() {
        try {
            return !closed && idle.poll(IDLE_SECONDS, TimeUnit.SECONDS) != null;
        } catch (InterruptedException e) {
            return false;
        }
    }

    /** Ends each thread once it is idle, and waits at most {@code timeoutNs} for all but the calling one. */
    void close(long timeoutNs) {
        closed = true;
        final long deadlineNs = System.nanoTime() + timeoutNs;
        do {
            while (idle.offer(true)) {
                // each offer wakes one
            }
            threads.removeIf(thread -> thread == Thread.currentThread() || hasEnded(thread, deadlineNs));
        } while (!threads.isEmpty() && System.nanoTime() - deadlineNs < 0);
    }

    private static boolean hasEnded(Thread thread, long deadlineNs) {
        return thread.getState() != Thread.State.NEW
            && Threads.join(thread, Math.min(POLL_NS, deadlineNs - System.nanoTime()));
    }
}
