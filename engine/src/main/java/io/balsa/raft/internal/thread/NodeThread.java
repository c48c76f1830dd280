package io.balsa.raft.internal.thread;

import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.balsa.raft.shared.Threads;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a node's thread, which at times runs <i>user code</i>: the state machine and completions. An interrupt reaches
 * only that code, since anywhere else it would close the files and sockets in use. A thread of the program's factory
 * has that protection only against the node's own interrupts.
 */
public final class NodeThread {
    private static final long POLL_NS = 20_000_000;
    /** Is set on the threads of a factory; the others are found faster, by their class. */
    private static final ThreadLocal<NodeThread> OF_FACTORY = new ThreadLocal<>();
    /** Numbers the forces of all threads, since a hosted member changes its thread. */
    private static final AtomicLong FORCES = new AtomicLong();

    private final Object node;
    private final String name;
    private final Runnable task;
    private final AtomicBoolean inUserCode = new AtomicBoolean();
    private final Object interruptLock = new Object();
    /** True while a call of {@code interrupt} holds {@code interruptLock}. */
    private volatile boolean interrupting;
    private volatile Thread thread;
    private volatile long pendingForce;
    // These four belong to the thread itself.
    private boolean isInRun;
    private boolean isGathering;
    /** Stays set between the entries of a run, which spares each the collector's write barrier. */
    private @Nullable Wakeups gathering;
    private @Nullable Runnable leaveLoopStep;

    /** Makes an unstarted thread. {@code node} is its owner, as {@link #isOf} compares it. */
    public NodeThread(Object node, String name, Runnable task) {
        this.node = node;
        this.name = name;
        this.task = task;
        thread = new Own();
    }

    /** Runs the task on the thread that the constructor made. Call only one of the two {@code start} methods. */
    public void start() {
        thread.start();
    }

    /**
     * Runs the task on a thread of {@code factory}, and waits until that thread has started.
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

    /**
     * Returns the thread that runs the task. Until a factory's thread has begun the task, that is the thread which the
     * constructor made.
     */
    public Thread thread() {
        return thread;
    }

    public boolean isCurrent() {
        return Thread.currentThread() == thread;
    }

    /** Returns whether the calling thread belongs to any node. */
    public static boolean isAny() {
        return current() != null;
    }

    /** Returns the wrapper of the calling thread, or null if that thread belongs to no node. */
    public static @Nullable NodeThread current() {
        final Thread current = Thread.currentThread();
        // A virtual thread is a caller, which would allocate a map for the thread-local lookup.
        return current instanceof Own own ? own.nodeThread() : current.isVirtual() ? null : OF_FACTORY.get();
    }

    /** Returns whether the calling thread belongs to {@code node}, and so must not block on that node. */
    public static boolean isOf(Object node) {
        final NodeThread own = current();
        return own != null && own.node == node;
    }

    /** Sets the step that {@link #leaveSharedLoop} runs. Call it on this thread, or before the thread starts. */
    public void leaveSharedLoopBy(Runnable step) {
        leaveLoopStep = step;
    }

    /**
     * Passes a host's loop to another thread, if the calling thread runs it. The caller keeps its member, and may then
     * wait for the disk without holding up other groups.
     *
     * @return whether the calling thread belongs to a host
     */
    public static boolean leaveSharedLoop() {
        final NodeThread own = current();
        final Runnable step = own == null ? null : own.leaveLoopStep;
        if (step != null) {
            releaseWakeups();
            step.run();
        }
        return step != null;
    }

    /**
     * Runs a write for which the duty cycle must wait, such as a vote's. The calling thread first leaves a host's loop,
     * and shows the wait in {@link #pendingForce}.
     */
    public static void awaitForce(Runnable force) {
        leaveSharedLoop();
        final NodeThread own = current();
        if (own == null) {
            force.run();
            return;
        }
        own.pendingForce = FORCES.incrementAndGet();
        try {
            force.run();
        } finally {
            own.pendingForce = 0;
        }
    }

    /** Returns the number of this thread's call of {@link #awaitForce}, or 0 outside one. Any thread may call it. */
    public long pendingForce() {
        return pendingForce;
    }

    /**
     * Marks the calling thread as in user code, where it may be interrupted. Has no effect on other threads than a
     * node's.
     */
    public static void enterUserCode() {
        final NodeThread own = current();
        if (own != null && !own.isInRun) {
            own.inUserCode.lazySet(true);
        }
    }

    /**
     * Ends {@link #enterUserCode}, and clears the interrupt flag. A flag that user code left set would end each park at
     * once, and close the next file or socket that the thread uses. Between {@code enterRun} and {@code leaveRun} the
     * thread stays marked as in user code. The flag is cleared on any thread, even one without a node.
     */
    public static void leaveUserCode() {
        final NodeThread own = current();
        if (own != null && !own.isInRun) {
            own.inUserCode.set(false); // Either interrupt() sees this write, or the next line sees interrupting.
            own.awaitInterrupt();
        }
        Thread.interrupted();
    }

    /**
     * Marks the calling thread as in user code until {@code leaveRun}, so that consecutive calls of user code share one
     * memory fence. Between those calls the thread must use neither files nor sockets. Has no effect on a thread that
     * belongs to no node.
     */
    public static void enterRun() {
        final NodeThread own = current();
        if (own != null) {
            enterUserCode();
            own.isInRun = true;
        }
    }

    /**
     * Ends {@link #enterRun}, and stops deferring wake-ups without flushing them. On a node's thread it also leaves
     * user code, which clears the interrupt flag.
     */
    public static void leaveRun() {
        final NodeThread own = current();
        if (own != null) {
            own.isInRun = false;
            own.gathering = null;
            leaveUserCode();
        }
    }

    /**
     * Makes the calling node thread defer its wake-ups of other threads into {@code wakeups}. Null ends that. It does
     * not flush the wake-ups deferred so far, and has no effect on a thread that belongs to no node.
     */
    public static void gatherIn(@Nullable Wakeups wakeups) {
        final NodeThread own = current();
        if (own != null) {
            own.isGathering = wakeups != null;
            if (wakeups != null && wakeups != own.gathering) {
                own.gathering = wakeups;
            }
        }
    }

    /** Performs the calling thread's deferred wake-ups and stops deferring. Call it before code that may block. */
    public static void releaseWakeups() {
        final Wakeups gathering = deferredWakeups();
        if (gathering != null) {
            gatherIn(null);
            gathering.flush();
        }
    }

    /** Unparks a thread: at once, or with the other wake-ups that the calling thread gathers. */
    public static void unpark(Thread thread) {
        final Wakeups gathering = deferredWakeups();
        if (gathering == null) {
            Wakeups.wake(thread);
        } else {
            gathering.add(thread);
        }
    }

    /**
     * Runs {@code call}, which wakes a pool's thread: at once, or with the calling thread's deferred wake-ups. Only one
     * pool's call can be deferred at a time, so that of a second pool runs at once.
     */
    static void callPool(Runnable call) {
        final Wakeups gathering = deferredWakeups();
        if (gathering == null || !gathering.add(call)) {
            call.run();
        }
    }

    /** Returns null if the calling thread does not defer its wake-ups. */
    private static @Nullable Wakeups deferredWakeups() {
        final NodeThread own = current();
        return own == null || !own.isGathering ? null : own.gathering;
    }

    /** Returns whether this thread is in user code. Any thread may call it. */
    public boolean isInUserCode() {
        return inUserCode.get();
    }

    /** Interrupts this thread if it is in user code. Otherwise the interrupt is dropped. */
    public void interrupt() {
        synchronized (interruptLock) {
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

    /** Waits for a concurrent {@link #interrupt} to finish, so that it cannot set the interrupt flag later. */
    private void awaitInterrupt() {
        if (interrupting) {
            synchronized (interruptLock) {
                assert !interrupting;
            }
        }
    }

    /**
     * Waits up to 20 ms for this thread to end, and returns whether it has. A thread in {@link System#exit} counts as
     * ended: it waits there for the shutdown hooks, and so for the hook that closes the node.
     */
    public boolean awaitEnd() {
        return Threads.join(thread, POLL_NS) || isExiting();
    }

    /** Returns whether this thread is in {@link System#exit}. */
    public boolean isExiting() {
        return containsExitCall(List.of(thread.getStackTrace()));
    }

    /** Returns whether this thread is in {@link System#exit}, with no frame of the class {@code call} on its stack. */
    public boolean exitsOutside(Class<?> call) {
        final List<StackTraceElement> frames = List.of(thread.getStackTrace());
        return containsExitCall(frames)
            && frames.stream().noneMatch(frame -> frame.getClassName().equals(call.getName()));
    }

    private static boolean containsExitCall(List<StackTraceElement> frames) {
        return frames.stream().anyMatch(frame -> frame.getMethodName().equals("exit")
            && frame.getClassName().equals(Runtime.class.getName()));
    }

    /**
     * Returns this thread's topmost stack frame outside the JDK, for a message. Returns "an unknown place" if there is
     * none.
     */
    public String place() {
        return Stream.of(thread.getStackTrace()).filter(frame -> !frame.getClassName().matches("(java|jdk|sun)\\..*"))
            .map(StackTraceElement::toString).findFirst().orElse("an unknown place");
    }

    /** Runs the task if the program gives no factory. */
    private final class Own extends Thread {
        Own() {
            super(task, name);
        }

        NodeThread nodeThread() {
            return NodeThread.this;
        }

        /** Interrupts this thread only while it is in user code, whoever calls. */
        @Override
        public void interrupt() {
            NodeThread.this.interrupt();
        }

        /** Interrupts this thread without the check for user code. */
        void setInterruptFlag() {
            super.interrupt();
        }
    }
}
