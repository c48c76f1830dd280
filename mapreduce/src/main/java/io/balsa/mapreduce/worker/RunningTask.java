package io.balsa.mapreduce.worker;

import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.MemoryBudget;
import io.balsa.mapreduce.task.MemoryBudget.Reservation;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.mapreduce.task.Trace;
import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.JobFlags;
import io.balsa.mapreduce.wire.TaskKind;
import org.agrona.concurrent.NanoClock;

/** A task on its thread, with its permit to compute, and what other threads know and want of it. */
final class RunningTask implements TaskControl {
    /** How long a task may take to end after it was interrupted, and no longer than without progress before. */
    private static final long GRACE_MS = 2_000;
    /** How long an interrupted task may take to find and kill its command's processes. */
    private static final long COMMAND_GRACE_MS = 5_000;

    private final AttemptId id;
    private volatile String name;
    private final JobFlags flags;
    private final JobSpec spec;
    private final CpuPermits permits;
    private final NanoClock clock;
    private final Thread thread = Thread.currentThread();
    private volatile long progressNs;
    private volatile LongSupplier steps = () -> 0;
    /** As last seen by the worker's watch, the only one that uses it. */
    private long stepsSeen;
    private volatile boolean cancelled;
    /** Whether it waits for a window, or for a permit after {@link #blocking}: that time is not the task's fault. */
    private volatile boolean queued;
    private volatile Optional<String> timedOut = Optional.empty();
    private volatile Reservation buffers = Reservation.NONE;
    private volatile Reservation window = Reservation.NONE;

    // Under this object's lock.
    private volatile boolean computing;
    private boolean holdsPermit;
    private boolean abandoned;
    private long cancelledNs;

    /** @param name of the task, for messages */
    RunningTask(AttemptId id, String name, JobFlags flags, JobSpec spec, CpuPermits permits, NanoClock clock) {
        this.id = id;
        this.name = name;
        this.flags = flags;
        this.spec = spec;
        this.permits = permits;
        this.clock = clock;
        progressNs = clock.nanoTime();
    }

    AttemptId id() {
        return id;
    }

    String name() {
        return name;
    }

    /** Adds to its name what it reads. Only its own thread calls this. */
    void reads(String input) {
        final String task = name;
        name = task + ": " + input;
    }

    JobSpec spec() {
        return spec;
    }

    Thread thread() {
        return thread;
    }

    /** Returns the stack of its thread under a heading. */
    String place() {
        return "The task was here:\n" + Trace.of(thread.getStackTrace());
    }

    /** Whether its lease runs from the claim, whatever is said. */
    boolean hasFixedLease() {
        return flags.fixedLease();
    }

    /** Waits until the task's buffers fit beside those of the others. Returns false if it was cancelled meanwhile. */
    boolean awaitRoom(MemoryBudget budget) throws InterruptedException {
        try {
            buffers = budget.reserve(spec.taskMemory(), this::cancelled);
            return true;
        } catch (InterruptedIOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException(e.getMessage());
            }
            return false;
        }
    }

    /** Waits for a processor. From here on a lack of progress is the task's own. */
    void begin() throws InterruptedException {
        permits.acquire();
        synchronized (this) {
            holdsPermit = true;
            cancelledNs = clock.nanoTime();
            progress();
            computing = true;
        }
    }

    /**
     * From here on the task only waits until its report is heard; an interruption was meant for what has ended.
     *
     * @return false if this thread was abandoned meanwhile: another one has reported the task and taken the slot
     */
    synchronized boolean end() {
        computing = false;
        releaseMemory();
        releasePermit();
        Thread.interrupted();
        return !abandoned;
    }

    /** Whether it has done nothing for as long as its job bears. */
    boolean isStuck(long nowNs) {
        final long now = steps.getAsLong();
        if (now != stepsSeen) {
            stepsSeen = now;
            progress();
        }
        return computing && !queued && timedOut.isEmpty() && nowNs - progressNs > spec.taskTimeoutMs() * 1_000_000;
    }

    /** Ends it for lack of progress: its worker reports this as its failure. */
    void timeOut() {
        final long ms = spec.taskTimeoutMs();
        final Optional<String> command = command();
        timedOut = Optional.of("no record was read or written for " + (ms % 1000 == 0 ? ms / 1000 + " s" : ms + " ms")
            + (command.isPresent() ? "; let the command write reporter:status: lines to stderr"
                : "; call progress() in long computations")
            + ", or give the job a longer task timeout\n"
            + command.map("The command was: "::concat).orElseGet(this::place));
        cancel();
    }

    private Optional<String> command() {
        return id.kind() == TaskKind.MAP ? spec.mapperCommand() : spec.reducerCommand();
    }

    /** Why it was ended, if that was for lack of progress: one line, and those of its thread's stack. */
    Optional<String> timedOut() {
        return timedOut;
    }

    /** Tells it to end, since nobody wants it any more. */
    synchronized void cancel() {
        if (!cancelled) {
            cancelled = true;
            cancelledNs = clock.nanoTime();
        }
        if (computing) {
            thread.interrupt();
        }
    }

    /** Gives its thread up if it has been told to end and has not; returns whether it is given up. */
    synchronized boolean abandonIfDeaf(long nowNs) {
        if (cancelled && computing && nowNs - cancelledNs >= graceNs()) {
            abandoned = true;
            releaseMemory(); // other tasks would wait for it for ever
            releasePermit();
        }
        return abandoned;
    }

    synchronized boolean isAbandoned() {
        return abandoned;
    }

    private long graceNs() {
        return TimeUnit.MILLISECONDS.toNanos(
            command().isPresent() ? COMMAND_GRACE_MS : Math.min(GRACE_MS, spec.taskTimeoutMs()));
    }

    private void releaseMemory() {
        window.release();
        buffers.release();
    }

    /** Returns whether it held one. */
    private synchronized boolean releasePermit() {
        if (!holdsPermit) {
            return false;
        }
        holdsPermit = false;
        permits.release();
        return true;
    }

    @Override
    public void progress() {
        progressNs = clock.nanoTime();
    }

    @Override
    public void watch(LongSupplier steps) {
        this.steps = steps;
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }

    @Override
    public boolean cancelled() {
        return cancelled;
    }

    /** What waits says by itself that it waits for something: it counts as progress before and after. */
    @Override
    public <T> T blocking(Callable<T> call) throws Exception {
        progress();
        final boolean held = releasePermit(); // not within another such call
        try {
            return call.call();
        } finally {
            if (held) {
                reacquirePermit();
            }
            progress();
        }
    }

    /** The task waits without its permit, which the holder of a window may need in order to finish. */
    @Override
    public Reservation reserveWindow(long bytes) throws InterruptedIOException {
        if (cancelled) { // once it is abandoned, nobody would release the window
            throw new InterruptedIOException("the task was told to stop");
        }
        queued = true;
        final boolean held = releasePermit();
        try {
            window = TaskControl.super.reserveWindow(bytes);
            return window;
        } finally {
            if (held) {
                reacquirePermit();
            }
            progress();
            queued = false;
        }
    }

    /** A task that was told to end goes on without a permit: its grace runs, and its failure must be reported. */
    private void reacquirePermit() {
        queued = true;
        try {
            if (permits.reacquire(this::cancelled)) {
                synchronized (this) {
                    holdsPermit = true;
                    if (abandoned) {
                        releasePermit();
                    }
                }
            }
        } finally {
            progress();
            queued = false;
        }
    }
}
