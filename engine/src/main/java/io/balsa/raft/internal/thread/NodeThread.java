package io.balsa.raft.internal.thread;

import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import io.balsa.raft.spi.Threads;
import org.jspecify.annotations.Nullable;

/**
 * A thread of a node, which at times runs code of the program: its state machine, its completions. An interrupt reaches
 * that code only. Anywhere else it would close the files and sockets that the thread is using. A thread of the
 * program's factory has that protection only against the node's own interrupts.
 */
public final class NodeThread {
    private static final long POLL_NS = 20_000_000;
    /** Is set on the threads of a factory; the others are found faster, by their class. */
    private static final ThreadLocal<NodeThread> OF_FACTORY = new ThreadLocal<>();

    private final Object node;
    private final String name;
    private final Runnable task;
    private final AtomicBoolean inUserCode = new AtomicBoolean();
    private final Object interrupts = new Object();
    private volatile boolean interrupting;
    private volatile Thread thread;
    // These three belong to the thread itself.
    private boolean isInRun;
    private @Nullable Wakeups gathering;
    private @Nullable Runnable leaving;

    /** @param node whose thread this is */
    public NodeThread(Object node, String name, Runnable task) {
        this.node = node;
        this.name = name;
        this.task = task;
        thread = new Own();
    }

    public void start() {
        thread.start();
    }

    /**
     * Runs the task on a thread of this factory.
     *
     * @throws io.balsa.raft.spi.RaftException when the factory fails; the task then never runs
     */
    public void start(ThreadFactory factory) {
        Threads.start(factory, name, () -> {
            thread = Thread.currentThread();
            OF_FACTORY.set(this);
            try {
                task.run();
            } finally {
                OF_FACTORY.remove();
            }
        });
    }

    /** Returns the thread that runs the task, or would without a factory. */
    public Thread thread() {
        return thread;
    }

    public boolean isCurrent() {
        return Thread.currentThread() == thread;
    }

    /** Whether the calling thread belongs to any node. */
    public static boolean isAny() {
        return current() != null;
    }

    /** Returns the calling thread, or null if it belongs to no node. */
    public static @Nullable NodeThread current() {
        final Thread current = Thread.currentThread();
        // A virtual thread is a caller, which would allocate a map for the look.
        return current instanceof Own own ? own.owner() : current.isVirtual() ? null : OF_FACTORY.get();
    }

    /** Whether the calling thread belongs to {@code node}: then it must not wait for what the node does next. */
    public static boolean isOf(Object node) {
        final NodeThread own = current();
        return own != null && own.node == node;
    }

    /** Names how this thread passes a host's loop on. Called by the thread itself, or before it starts. */
    public void leaveSharedLoopBy(Runnable step) {
        leaving = step;
    }

    /**
     * Passes a host's loop to another thread, if the calling thread runs it. The caller keeps its member, and may then
     * wait for the disk without holding up other groups.
     *
     * @return whether the calling thread belongs to a host
     */
    public static boolean leaveSharedLoop() {
        final NodeThread own = current();
        final Runnable step = own == null ? null : own.leaving;
        if (step != null) {
            releaseWakeups();
            step.run();
        }
        return step != null;
    }

    /** The calling thread, whosever it is, goes into the program's code. */
    public static void enterUserCode() {
        final NodeThread own = current();
        if (own != null && !own.isInRun) {
            own.inUserCode.lazySet(true);
        }
    }

    /**
     * The calling thread is back from the program's code, which may have left the interrupt mark: with it no park
     * lasts, and the next use of a file or a socket closes it.
     */
    public static void leaveUserCode() {
        final NodeThread own = current();
        if (own != null && !own.isInRun) {
            own.inUserCode.set(false); // before the next look: either side of an interrupt sees the other
            own.awaitInterrupt();
        }
        Thread.interrupted();
    }

    /**
     * Counts the calling thread as in the program's code until {@link #leaveRun}, so a run of calls shares one fence.
     * Between those calls the thread must use neither files nor sockets.
     */
    public static void enterRun() {
        final NodeThread own = current();
        if (own != null) {
            enterUserCode();
            own.isInRun = true;
        }
    }

    public static void leaveRun() {
        final NodeThread own = current();
        if (own != null) {
            own.isInRun = false;
            own.gathering = null;
            leaveUserCode();
        }
    }

    /** Has the calling thread gather its wake-ups there, if it belongs to a node. With null it wakes at once again. */
    public static void gatherIn(@Nullable Wakeups wakeups) {
        final NodeThread own = current();
        if (own != null) {
            own.gathering = wakeups;
        }
    }

    /** Flushes and ends what the calling thread gathers, before it calls code that may block. */
    public static void releaseWakeups() {
        final Wakeups gathering = gathering();
        if (gathering != null) {
            gatherIn(null);
            gathering.flush();
        }
    }

    /** Unparks a thread: at once, or with the other wake-ups that the calling thread gathers. */
    public static void unpark(Thread thread) {
        final Wakeups gathering = gathering();
        if (gathering == null) {
            LockSupport.unpark(thread);
        } else {
            gathering.add(thread);
        }
    }

    /** Calls a pool to its tasks: at once, or with the wake-ups that the calling thread gathers. */
    static void callPool(Runnable call) {
        final Wakeups gathering = gathering();
        if (gathering == null || !gathering.add(call)) {
            call.run();
        }
    }

    private static @Nullable Wakeups gathering() {
        final NodeThread own = current();
        return own == null ? null : own.gathering;
    }

    /** Any thread. */
    public boolean isInUserCode() {
        return inUserCode.get();
    }

    /** Interrupts the program's code, if the thread is in it. */
    public void interrupt() {
        synchronized (interrupts) {
            interrupting = true;
            if (isInUserCode()) {
                if (thread instanceof Own own) {
                    own.setInterruptFlag();
                } else {
                    thread.interrupt();
                }
            }
            interrupting = false;
        }
    }

    /** One that is on its way sets the mark before this returns, or never. */
    private void awaitInterrupt() {
        if (interrupting) {
            synchronized (interrupts) {
                assert !interrupting;
            }
        }
    }

    /**
     * Waits a little for this thread to end. One that called {@link System#exit} counts as ended: it waits there for
     * the shutdown hooks, and so for the hook that closes the node.
     */
    public boolean awaitEnd() {
        return Threads.join(thread, POLL_NS) || isExiting();
    }

    /** Whether this thread called {@link System#exit}. */
    public boolean isExiting() {
        return exits(List.of(thread.getStackTrace()));
    }

    /** Whether this thread called {@link System#exit}, and not in a call of this class. */
    public boolean exitsOutside(Class<?> call) {
        final List<StackTraceElement> frames = List.of(thread.getStackTrace());
        return exits(frames) && frames.stream().noneMatch(frame -> frame.getClassName().equals(call.getName()));
    }

    private static boolean exits(List<StackTraceElement> frames) {
        return frames.stream().anyMatch(frame -> frame.getMethodName().equals("exit")
            && frame.getClassName().equals(Runtime.class.getName()));
    }

    /** Where this thread is now, below the calls of the JDK; for people. */
    public String place() {
        return Stream.of(thread.getStackTrace()).filter(frame -> !frame.getClassName().matches("(java|jdk|sun)\\..*"))
            .map(StackTraceElement::toString).findFirst().orElse("an unknown place");
    }

    private final class Own extends Thread {
        Own() {
            super(task, name);
        }

        NodeThread owner() {
            return NodeThread.this;
        }

        @Override
        public void interrupt() {
            NodeThread.this.interrupt();
        }

        void setInterruptFlag() {
            super.interrupt();
        }
    }
}
