package io.balsa.raft.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

import io.balsa.raft.Outcome;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftEvent;
import io.balsa.raft.RaftListener;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.internal.apply.ApplyCall;
import io.balsa.raft.internal.call.HandOvers;
import io.balsa.raft.internal.call.Promise;
import io.balsa.raft.internal.call.Waiter;
import io.balsa.raft.internal.session.Submission;
import io.balsa.raft.internal.status.DiskStall;
import io.balsa.raft.internal.status.LeaderListeners;
import io.balsa.raft.internal.status.Listeners;
import io.balsa.raft.internal.status.StalledDisks;
import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.internal.thread.SideTask;
import io.balsa.raft.internal.thread.Stop;
import io.balsa.raft.shared.CommandGuard;
import io.balsa.raft.shared.GroupFate;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.HeapReserve;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.spi.VoteStore;
import org.agrona.LangUtil;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lets callers wait for a member's loop, and ends the member. A subclass runs the {@linkplain DutyCycle duty cycle}: on
 * threads of its own, or on those of a {@linkplain HostRunner host}.
 *
 * <p>A <i>completion</i> is a caller's callback that receives an outcome.
 */
@NullMarked
public abstract class NodeRunner<R extends @Nullable Object> {
    /** Is the usual timeout of {@link #close}, which may wait twice: before and after it interrupts user code. */
    public static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    /** A shutdown waits this long for pending calls to be answered, which suffices unless a completion blocks. */
    static final long ANSWERS_NS = TimeUnit.SECONDS.toNanos(5);

    /** Bounds the runs of a shutdown's step, since a failed part may throw its old error at each call. */
    private static final int MAX_ATTEMPTS = 8;
    private static final long SHUTDOWN_RETRY_NS = 200_000_000;
    private static final long STATUS_TIMEOUT_MS = 1_000;
    private static final long STATUS_POLL_NS = 20_000;
    /** The longest that a close waits for a member's listeners, and again for its leader listeners and its futures. */
    private static final long CALLBACK_WAIT_NS = TimeUnit.SECONDS.toNanos(1);

    static {
        // A shutdown's answers need this class, which stays broken if its initialiser meets a full heap.
        final Object unused = Waiter.whyUnanswered();
    }

    final Wiring<R> parts;
    final DutyCycle cycle;
    final String name;
    final Warnings warnings;
    /** Becomes false when the member is asked to close or has failed. The shutdown follows. */
    volatile boolean running = true;
    /** Becomes true when the shutdown has closed transport and storage, or the threads could not start. */
    volatile boolean ended;

    private final Runnable resign;
    private final NodeLog log;
    private final DiskStall diskStall;
    private final Listeners listeners;
    private final LeaderListeners leaderListeners;
    private final CompletableFuture<Optional<String>> end = new CompletableFuture<>();
    private final LongSupplier clock;
    private final long startedNs;
    /** Counts the requests for a status. {@code statusAnswered} is the count that {@code status} answers. */
    private final AtomicLong statusAsked = new AtomicLong();
    private volatile long statusAnswered;
    private volatile RaftStatus status;
    private volatile boolean metricsAsked;
    private volatile RaftMetrics metrics;
    private volatile @Nullable String loggedReason;

    /**
     * Builds the parts. Without a {@code listenerPool}, each listener gets a thread of its own. Without
     * {@code hostDisks}, the member logs the stalls of its disk itself.
     */
    NodeRunner(RaftConfig config, Storage storage, VoteStore votes, Transport transport, StateMachine<R> stateMachine,
               Resources resources, Optional<Executor> listenerPool, Optional<StalledDisks> hostDisks,
               System.Logger logger, LongSupplier clock) {
        HeapReserve.renew();
        this.clock = clock;
        startedNs = clock.getAsLong();
        name = nameOf(config, storage);
        parts = new Wiring<>(config, storage, votes, transport, stateMachine, this::runOffLoop, new SplittableRandom(),
            nowNs(), this::nowNs, resources);
        cycle = new DutyCycle(parts);
        resign = cycle::resign;
        parts.calls.callers.isolate();
        parts.reads.compareWith(System::currentTimeMillis);
        status = cycle.status();
        metrics = NodeReports.metrics(parts, status);
        log = new NodeLog(logger, name);
        warnings = new Warnings(log, parts, this::nowNs);
        diskStall = new DiskStall(config, hostDisks.orElse(new StalledDisks(log)),
            diskOf(storage, hostDisks.isPresent()));
        listeners = new Listeners(name, log, InstantSource.system(), listenerPool);
        parts.publishTo(listeners::publish);
        leaderListeners = new LeaderListeners(name, log, listenerPool);
        parts.events.tellReadinessTo(leaderListeners::publish);
    }

    /** Returns the member's name for threads and log lines. */
    static String nameOf(RaftConfig config, Storage storage) {
        return storage.groupName() + "-" + config.nodeId();
    }

    /** Names the member's disk. Hosted members whose directories lie side by side get the same name. */
    private static String diskOf(Storage storage, boolean isHosted) {
        return storage.location().map(Path::toAbsolutePath).map(dir -> isHosted ? dir.getParent() : dir)
            .map(dir -> "the disk of " + dir).orElse("the disk");
    }

    /** Looks for a stall of the disk. {@code inCycle} is the thread that runs the duty cycle now, if any does. */
    final void pollDisk(@Nullable NodeThread inCycle) {
        try {
            diskStall.poll(parts.log.pendingForce(), inCycle == null ? 0 : inCycle.pendingForce(), nowNs());
        } catch (OutOfMemoryError e) {
            // The next poll logs the line.
        }
    }

    /** Logs that the member starts, and from now on its events. */
    final void logStartAndEvents() {
        final System.Logger events = GuardedLogger.of(RaftListener.class);
        events.log(System.Logger.Level.INFO,
            name + ": starts in term " + status.term() + ", with its log at entry " + status.lastIndex());
        listeners.logTo(events, warnings::isClosing);
    }

    /** Wakes the member's loop, after a caller has queued a request. Any thread may call it. */
    public abstract void wake();

    /** Returns the threads that complete the callers' futures. */
    public abstract Executor futures();

    /** Returns the group's name if the member runs on a host. */
    public abstract Optional<String> hostedGroup();

    /**
     * Returns a view that tells whether the group was deleted, or has another cluster id on another host. Without a
     * host it is {@code GroupFate.UNKNOWN}.
     */
    public GroupFate fate() {
        return GroupFate.UNKNOWN;
    }

    /** Returns the threads that write, read and receive snapshots. First called in a cycle. */
    abstract Executor offLoop();

    /** Returns the owner of the {@link NodeThread}s that run this member. */
    abstract Object threadOwner();

    /** Returns whether the loop may be waiting for the calling thread. */
    abstract boolean holdsUpLoop();

    /** Starts a shutdown's {@code answers} on another thread. */
    abstract void startBeside(SideTask answers);

    /** Waits for {@code answers}, and interrupts them after {@code ANSWERS_NS}. Runs them here if no thread has. */
    abstract void awaitBeside(SideTask answers);

    /** Stops the runner's own threads that write to the storage. */
    abstract void beforeStorageCloses();

    /** Releases the member's threads or its place on the host, once it has {@link #ended}. */
    abstract void afterEnd();

    /** Waits for some milliseconds at most, and returns whether no thread runs this member any more. */
    abstract boolean awaitThreads();

    /** Returns the threads that run this member now, beginning with the one that runs its duty cycle. */
    abstract List<NodeThread> threads();

    /** Interrupts the program's code that runs for this member. */
    abstract void interrupt();

    /** Waits up to {@code timeoutNs} until the futures of a member that has ended are complete. */
    abstract void awaitFutures(long timeoutNs);

    private void runOffLoop(Runnable task) {
        offLoop().execute(() -> {
            task.run();
            wake();
        });
    }

    /** Publishes a fresh status, and metrics, if a caller has asked for them. The loop calls it after each cycle. */
    final void answerStatus() {
        final long asked = statusAsked.get();
        if (asked > statusAnswered) {
            cycle.forceSoon();
            status = cycle.status();
            if (metricsAsked) {
                metricsAsked = false;
                metrics = NodeReports.metrics(parts, status);
            }
            statusAnswered = asked;
        }
    }

    /** Returns the nanoseconds since this runner was built. The core needs a clock that is never negative. */
    public final long nowNs() {
        return clock.getAsLong() - startedNs;
    }

    /** Shuts the member down, once the heap has room. {@code thrown} is the failure that stops it, or null. */
    final void end(@Nullable Throwable thrown) {
        running = false;
        if (thrown != null) {
            cycle.keepFailure(thrown);
            if (ThreadGuard.isFullHeap(thrown) && !HeapReserve.seekRoom()) {
                attempt(resign); // the wait for room may never end
            }
        }
        HeapReserve.awaitRoom();
        Runnable[] steps = null;
        while (steps == null) {
            try {
                steps = shutdownSteps(thrown);
            } catch (VirtualMachineError e) { // linking the steps needs heap, and space for classes
                Threads.pause(SHUTDOWN_RETRY_NS);
                HeapReserve.awaitRoomAfter(e);
            }
        }
        for (final Runnable step : steps) {
            attempt(step);
        }
    }

    /**
     * The storage closes after all that writes to it. The final status is taken before {@code ended} is set, since
     * callers then stop waiting for a newer one. Answers run in parallel: a hung disk must not delay callers, nor a
     * hung completion keep the files open.
     */
    private Runnable[] shutdownSteps(@Nullable Throwable thrown) {
        final Runnable answerAll = insisting(cycle::answerAll);
        final SideTask answers = new SideTask(() -> attempt(answerAll));
        return new Runnable[] {
            () -> logEnd(thrown),
            resign,
            parts.events::resign,
            () -> startBeside(answers),
            HeapReserve::awaitRoom,
            parts.transport::close,
            this::beforeStorageCloses,
            cycle::keepCommitted,
            cycle::keepPast,
            cycle::closeState,
            parts.storage::close,
            () -> awaitBeside(answers),
            diskStall::close,
            () -> status = cycle.status(),
            () -> listeners.publish(new RaftEvent.Stopped(status.appliedIndex(), status.failure())),
            listeners::end,
            leaderListeners::end,
            () -> metrics = NodeReports.metrics(parts, status),
            () -> ended = true,
            this::afterEnd,
            insisting(() -> end.complete(cycle.failure())),
            GuardedLogger::flush};
    }

    /** Exempts a step that callers wait for from {@code MAX_ATTEMPTS}, as long as it fails for a full heap. */
    private static Runnable insisting(Runnable step) {
        final Consumer<Runnable> run = Runnable::run;
        return () -> HeapReserve.insist(run, step);
    }

    private void logEnd(@Nullable Throwable thrown) {
        if (thrown != null) {
            recordFailure(thrown);
        }
        warnings.logHeldNotices();
        if (parts.state.applier.heldUpAt() != 0) {
            log.warn("closes, and waits for the state machine, which is still at entry "
                + parts.state.applier.heldUpAt());
        }
    }

    /**
     * Runs {@code step}, and passes whatever it throws to {@link #recordFailure}. After a full heap it waits for room,
     * and runs the step again. Throws nothing.
     */
    private void attempt(Runnable step) {
        Throwable thrown = null;
        for (int attempts = 0; attempts < MAX_ATTEMPTS; attempts++) {
            try {
                if (thrown != null) {
                    recordFailure(thrown);
                }
                if (thrown == null || ThreadGuard.isFullHeap(thrown)) {
                    thrown = null;
                    step.run();
                }
                return;
            } catch (Throwable e) {
                cycle.keepFailure(e);
                HeapReserve.awaitRoomAfter(e);
                thrown = thrown == null ? e : thrown;
            }
        }
    }

    /** Logs {@code thrown} as a reason why the member stops. */
    private void recordFailure(Throwable thrown) {
        final Stop stop = Stop.because(thrown);
        if (stop.reason().equals(loggedReason)) { // a broken port throws again when it is closed
            return;
        }
        final boolean hasName =
            hostedGroup().isPresent() || !parts.storage.groupName().equals(Storage.DEFAULT_GROUP_NAME);
        final String named = hasName ? name + ": " : "";
        log.error(named + "node " + status.nodeId() + " stops: " + stop.reason(), stop.trace());
        loggedReason = stop.reason();
    }

    public String name() {
        return name;
    }

    /**
     * Returns the bytes to log for a command. An oversized command skips the guard, so that it is rejected later as
     * {@code TOO_LARGE}. The guard throws if it refuses the command.
     */
    public final byte[] admit(@Nullable CommandGuard guard, byte[] command) {
        return guard == null || command.length > parts.config.maxCommandBytes() ? command
            : guard.admit(command.clone());
    }

    /** Hands a submission to the loop, and returns it. */
    public final <T extends @Nullable Object> Submission<T> queue(Submission<T> submission) {
        if (parts.submissions().offer(submission)) {
            wake();
        }
        return submission;
    }

    /** Hands a submission to the loop, and lets a pooled thread complete it. */
    public final <T extends @Nullable Object> Submission<T> queueForPool(Submission<T> submission) {
        return queue(submission.completingOn(futures()));
    }

    public Wiring<R> parts() {
        return parts;
    }

    public DutyCycle cycle() {
        return cycle;
    }

    public Listeners listeners() {
        return listeners;
    }

    public LeaderListeners leaderListeners() {
        return leaderListeners;
    }

    /** Returns a future that completes after the shutdown, with the reason of a failure or else empty. */
    public CompletableFuture<Optional<String>> ended() {
        return Promise.of(end, futures());
    }

    /**
     * Wakes the loop for a request that the caller has queued. Returns a new future that completes as {@code outcome}
     * does, but on a thread of {@link #futures()}, so that the caller's dependent actions stay off the loop. If
     * {@code outcome} is done already, so is the new future.
     */
    public <T extends @Nullable Object> CompletableFuture<T> promise(CompletableFuture<T> outcome) {
        final CompletableFuture<T> promised = Promise.of(outcome, futures());
        wake();
        return promised;
    }

    /** Acts as {@link #promise}, and cancels {@code outcome} when the returned future is cancelled or completed. */
    public <T extends @Nullable Object> CompletableFuture<T> cancellable(CompletableFuture<T> outcome) {
        final CompletableFuture<T> promised = promise(outcome);
        final CompletableFuture<T> unused = promised.whenComplete((value, failure) -> outcome.cancel(false));
        return promised;
    }

    /** Returns how long ago the loop last led or heard a leader. */
    public long leaderSilenceNs() {
        return Math.max(0, nowNs() - parts().inbox.meters().contactNs());
    }

    /**
     * Wakes the loop and waits for {@code outcome}. After a timeout or an interrupt, cancels it and returns the value
     * of {@code otherwise}. The interrupt flag stays set. If {@code outcome} fails, its cause is thrown unwrapped.
     */
    public <T extends @Nullable Object> T await(CompletableFuture<T> outcome, Duration timeout, Supplier<T> otherwise) {
        wake();
        try {
            return outcome.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            outcome.cancel(false);
        } catch (InterruptedException e) {
            outcome.cancel(false);
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            LangUtil.rethrowUnchecked(e.getCause());
        }
        return otherwise.get();
    }

    /**
     * Throws {@link IllegalStateException} unless {@link #mayWait}, since a blocking call would deadlock. The message
     * names the blocking {@code call}, and the method to use {@code instead}.
     */
    public void refuseToWaitForItself(String call, String instead) {
        if (!mayWait()) {
            throw new IllegalStateException(call + " was called by the state machine or a completion of "
                + (hostedGroup().isEmpty() ? "this node" : "the host of " + name) + ", and would wait for itself: use "
                + instead + " and do not wait for its answer there");
        }
    }

    /** Returns whether the calling thread may block on the loop: false if it runs this member or its host. */
    public boolean mayWait() {
        return !NodeThread.isOf(threadOwner());
    }

    /**
     * Asks the loop for a fresh status. Returns the last known one after a second, or at once if the loop may be
     * waiting for the calling thread. A member that has ended returns its final status at once.
     */
    public RaftStatus status() {
        final long asked = statusAsked.incrementAndGet();
        wake();
        final long deadline = nowNs() + TimeUnit.MILLISECONDS.toNanos(STATUS_TIMEOUT_MS);
        final boolean mayWait = !holdsUpLoop();
        long pollNs = STATUS_POLL_NS;
        while (statusAnswered < asked && !ended && mayWait && nowNs() - deadline < 0) {
            Threads.pause(pollNs);
            pollNs += pollNs / 8; // a loop that hangs must not keep its monitor busy
        }
        return NodeReports.updated(status, parts.leadership.get());
    }

    /** Asks the loop for fresh metrics. It waits, and falls back to the last known ones, as {@code status()} does. */
    public RaftMetrics metrics() {
        metricsAsked = true;
        status();
        return NodeReports.updated(metrics, parts.leadership.get(), diskStall.read());
    }

    /** Notes that the member is about to be closed, so that silent peers are no reason for a warning. */
    public void expectClose() {
        warnings.expectClose();
    }

    /**
     * Replaces the clock that times the delay before warnings of silent peers and of mismatches between hosts.
     * {@code shift} maps {@link #nowNs} to the new clock's time.
     */
    public void shiftNoticeClock(LongUnaryOperator shift) {
        warnings.ageNoticesBy(() -> shift.applyAsLong(nowNs()));
    }

    /**
     * Runs the {@link StopPreparation} of a stop that may take {@code timeout} in all. Returns false at once if the log
     * is short, or the calling thread may not wait.
     */
    public boolean prepareStop(Duration timeout) {
        final long beganNs = System.nanoTime();
        try {
            final StopPreparation preparation = new StopPreparation(TimeUnit.NANOSECONDS.convert(timeout), 1);
            final boolean takesPart = mayWait() && join(preparation);
            while (takesPart && preparation.poll(System.nanoTime() - beganNs)) {
                Threads.pause(StopPreparation.POLL_NS);
            }
            return takesPart;
        } catch (OutOfMemoryError e) {
            return false; // The stop goes on without a snapshot.
        }
    }

    /** Returns whether {@code preparation} has taken this member. */
    final boolean join(StopPreparation preparation) {
        return running && preparation.add(parts, this::wake, log);
    }

    /**
     * Prepares the stop, refuses new commands, lets the pending ones finish, and transfers the leadership, all within
     * {@code timeout}. A thread that may not wait for the loop only begins to refuse commands, and returns at once.
     */
    public void withdraw(Duration timeout) {
        expectClose();
        final long deadlineNs = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
        prepareStop(timeout);
        final CompletableFuture<Boolean> drained = parts.drain.begin();
        if (mayWait()) {
            await(drained, Duration.ofNanos(deadlineNs - System.nanoTime()), () -> false);
            stopLeading(deadlineNs);
        }
    }

    /**
     * Transfers the leadership, and retries until {@code deadlineNs} while another member may still take it. The
     * deadline is by {@code System.nanoTime}.
     */
    private void stopLeading(long deadlineNs) {
        boolean again = true;
        while (again && parts.leadership.get().leads()) {
            final long leftNs = deadlineNs - System.nanoTime();
            final HandOvers.Request request = parts.handOvers.ask(Outcome.Rejected.NO_LEADER);
            await(request.outcome(), Duration.ofNanos(Math.max(0, leftNs)), () -> HandOvers.PENDING);
            again = leftNs > 0 && !Thread.currentThread().isInterrupted() && request.isWorthRepeating();
            if (leftNs <= 0 && request.isWorthRepeating() && parts.leadership.get().leads()) {
                warnOfNoSuccessor();
            }
        }
    }

    final void warnOfNoSuccessor() {
        log.warn("stops as the leader, since no other member took over in time: the group pauses for an "
            + "election; before the next stop, check that the others have caught up and run this version");
    }

    /** Asks the loop to shut the member down, without waiting for that. */
    final void beginClose() {
        expectClose();
        running = false;
        wake();
    }

    /**
     * Shuts the member down, and waits for that if {@link #mayWait}. Interrupts user code after {@code timeoutNs}, and
     * gives up with a warning after twice that time. Once the member has ended, it waits up to three more seconds for
     * listeners and futures.
     */
    public void close(long timeoutNs) {
        beginClose(); // before anything that needs memory
        closeAll(List.of(this), timeoutNs);
    }

    /** Ends these nodes as {@link #close} does, side by side and within one timeout. */
    static void closeAll(List<? extends NodeRunner<?>> nodes, long timeoutNs) {
        for (final NodeRunner<?> node : nodes) {
            node.beginClose();
        }
        final List<NodeRunner<?>> late = stillRunningAfter(timeoutNs, nodes);
        for (final NodeRunner<?> node : late) {
            node.interrupt();
        }
        for (final NodeRunner<?> node : stillRunningAfter(timeoutNs, late)) {
            node.warnOfStuckThread();
        }
        final long deadlineNs = System.nanoTime() + 3 * CALLBACK_WAIT_NS;
        for (final NodeRunner<?> node : nodes) {
            if (node.ended) {
                node.listeners.awaitEnd(Math.min(CALLBACK_WAIT_NS, deadlineNs - System.nanoTime()));
                node.leaderListeners.awaitEnd(Math.min(CALLBACK_WAIT_NS, deadlineNs - System.nanoTime()));
                node.awaitFutures(Math.min(CALLBACK_WAIT_NS, deadlineNs - System.nanoTime()));
            }
        }
        if (!nodes.isEmpty() && (nodes.getFirst().ended || !late.isEmpty())) {
            GuardedLogger.flush(); // the last events
        }
    }

    /**
     * Waits up to {@code timeoutNs} in all, and returns the nodes that it waited for in vain. A node that the calling
     * thread may not wait for is skipped, and is not returned.
     */
    private static List<NodeRunner<?>> stillRunningAfter(long timeoutNs, List<? extends NodeRunner<?>> nodes) {
        final long deadlineNs = System.nanoTime() + timeoutNs;
        final List<NodeRunner<?>> late = new ArrayList<>();
        for (final NodeRunner<?> node : nodes) {
            if (node.mayWait() && !node.awaitShutdown(deadlineNs)) {
                late.add(node);
            }
        }
        return late;
    }

    private void warnOfStuckThread() {
        final String what = ended ? "is closed except for " : "cannot close its files yet: it waits for ";
        threads().stream().findFirst().ifPresent(stays -> log.warn(what + stays.thread().getName()
            + ", which has not come back from " + stays.place() + "; the rest follows when that returns"));
    }

    /**
     * Waits until the member has ended and its threads have left it. Returns false at {@code deadlineNs}. It may shut
     * the member down itself; see {@code endInPlaceOfLoop}.
     */
    private boolean awaitShutdown(long deadlineNs) {
        boolean over;
        do {
            over = awaitThreads() && ended;
            if (!over && threads().stream().anyMatch(thread -> thread.exitsOutside(ApplyCall.class))) {
                endInPlaceOfLoop();
            }
        } while (!over && System.nanoTime() - deadlineNs < 0);
        return over;
    }

    /** Shuts the member down on the closing thread, since a completion has called {@link System#exit} on the loop. */
    private synchronized void endInPlaceOfLoop() {
        if (!ended) {
            end(null);
        }
    }
}
