package io.balsa.raft.internal.thread;

import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;

/**
 * Holds the threads that the members of a host share. Each pool starts threads on demand: without delay up to a number
 * called its <i>width</i>, and beyond that while its queue stands still. A thread ends after ten idle seconds, unless
 * {@link #stayReadyWhile} keeps it. A member has a fixed number of tasks in each pool, which bounds the threads; only
 * the code that the program chains to futures has no such bound.
 */
public final class HostPools {
    /** A disk serves the forces that wait together with one flush of its cache. */
    private static final int FORCE_WIDTH = 16;
    /** How long a queue must stand still, at least, before its pool grows beyond its width. */
    private static final long STALL_NS = 1_000_000;
    private static final long CHORE_STALL_NS = 5_000_000;

    /**
     * Runs the host's loop, and the members' duty cycles that run beside it. Its width is unbounded, and its threads
     * are {@code NodeThread}s of this object.
     */
    public final FutureThreads loops;
    /** Forces the members' logs to disk. */
    public final FutureThreads forces;
    /** Prepares segments and checks files. */
    public final FutureThreads chores;
    /** Runs the members' disk work on snapshots. */
    public final FutureThreads snapshots;
    /** Completes futures and calls listeners. */
    public final FutureThreads futures;
    /** Wakes waiting virtual threads periodically, so that they can begin a long wait without a timer. */
    public final Alarm alarm;

    /** Makes the pools, whose threads have names that begin with {@code name}. */
    public HostPools(String name) {
        loops = new FutureThreads(task -> newLoopThread(name + "-loop", task), Integer.MAX_VALUE, STALL_NS);
        forces = new FutureThreads(daemonFactory(name + "-log-"), FORCE_WIDTH, STALL_NS);
        chores = new FutureThreads(daemonFactory(name + "-preparer-"), 2, CHORE_STALL_NS);
        snapshots = new FutureThreads(daemonFactory(name + "-snapshot-"), 2, CHORE_STALL_NS);
        futures = new FutureThreads(daemonFactory(name + "-future-"));
        alarm = new Alarm(daemonFactory(name + "-alarm-"));
    }

    /** Calls {@link FutureThreads#repeatFailedStart} on all pools but {@code loops}. */
    public void repeatFailedStarts() {
        forces.repeatFailedStart();
        chores.repeatFailedStart();
        snapshots.repeatFailedStart();
        futures.repeatFailedStart();
    }

    /** Keeps one idle thread in the pools that every command may need, while {@code hasMembers} holds. */
    public void stayReadyWhile(BooleanSupplier hasMembers) {
        forces.keepOneWhile(hasMembers);
        futures.keepOneWhile(hasMembers);
    }

    /**
     * Returns an unstarted daemon thread, on which {@code NodeThread.leaveSharedLoop} reports that it belongs to a
     * host.
     */
    private Thread newLoopThread(String name, Runnable task) {
        final NodeThread thread = new NodeThread(this, name, task);
        thread.leaveSharedLoopBy(() -> {});
        thread.thread().setDaemon(true);
        return thread.thread();
    }

    private static ThreadFactory daemonFactory(String prefix) {
        return Thread.ofPlatform().name(prefix, 1).daemon().factory();
    }

    /**
     * Closes {@code alarm}, ends the threads once they are idle, and waits up to {@code timeoutNs} for each pool. The
     * pools still run later tasks.
     */
    public void close(long timeoutNs) {
        alarm.close();
        List.of(loops, forces, chores, snapshots, futures).forEach(pool -> pool.close(timeoutNs));
    }
}
