package io.balsa.raft.internal.thread;

import java.util.concurrent.locks.LockSupport;

import org.jspecify.annotations.Nullable;

/**
 * Gathers the wake-ups of the callers that a run of entries answers. A thread that is woken for each answer outruns the
 * loop and sleeps again, which costs more than the command. Only the wake-up waits: each answer is stored at once.
 * Belongs to the loop, so a thread that takes the loop over wakes those whom its predecessor has answered.
 */
public final class Wakeups {
    private static final int MOST = 256;

    private final Thread[] threads = new Thread[MOST];
    private int count;
    private @Nullable FutureThreads pool;

    /** Unparks a thread: at once, or at the next {@link #flush} where the calling thread gathers. Any thread. */
    public static void unpark(Thread thread) {
        final Wakeups gathering = NodeThread.gathering();
        if (gathering == null) {
            LockSupport.unpark(thread);
            return;
        }
        if (gathering.count == MOST) {
            gathering.flush();
        }
        gathering.threads[gathering.count++] = thread;
    }

    /** Returns whether the calling thread gathers, and will call this pool to its tasks at the next flush. */
    static boolean callsLater(FutureThreads futures) {
        final Wakeups gathering = NodeThread.gathering();
        if (gathering == null || (gathering.pool != null && gathering.pool != futures)) {
            return false;
        }
        gathering.pool = futures;
        return true;
    }

    /** Flushes and ends what the calling thread gathers, before it calls code that may block. */
    public static void release() {
        final Wakeups gathering = NodeThread.gathering();
        if (gathering != null) {
            gathering.pause();
            gathering.flush();
        }
    }

    /** Gathers the calling thread's wake-ups until {@link #pause}, if it is a node's thread. */
    public void gather() {
        NodeThread.gatherIn(this);
    }

    public void pause() {
        NodeThread.gatherIn(null);
    }

    /** Wakes all that were gathered. */
    public void flush() {
        if (count > 0) {
            final int gathered = count;
            count = 0;
            for (int i = 0; i < gathered; i++) {
                LockSupport.unpark(threads[i]);
                threads[i] = null;
            }
        }
        final FutureThreads futures = pool;
        if (futures != null) {
            pool = null;
            futures.dispatch();
        }
    }
}
