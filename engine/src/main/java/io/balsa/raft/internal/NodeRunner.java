package io.balsa.raft.internal;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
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
import io.balsa.raft.internal.status.LeaderListeners;
import io.balsa.raft.internal.status.Listeners;
import io.balsa.raft.internal.thread.FutureThreads;
import io.balsa.raft.internal.thread.LoopIdle;
import io.balsa.raft.internal.thread.LoopOwner;
import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.internal.thread.OffLoopVotes;
import io.balsa.raft.internal.thread.Stop;
import io.balsa.raft.spi.GuardedLogger;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.ThreadOptions;
import io.balsa.raft.spi.Threads;
import io.balsa.raft.spi.TimerSlack;
import io.balsa.raft.spi.Transport;
import org.agrona.LangUtil;
import org.agrona.concurrent.IdleStrategy;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs a member's duty cycle on threads of its own, lets callers wait for it, and ends it. Of its two threads one is
 * the loop. The other watches, and takes the loop over when a call of the state machine, or a force of the
 * loop's own, is slow.
 */
@NullMarked
public final class NodeRunner<R extends @Nullable Object> {
    /** {@link #close} waits for so long, and as long again once it has interrupted the program's code. */
    public static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long STATUS_TIMEOUT_MS = 1_000;
    private static final long STATUS_POLL_NS = 20_000;
    /** One writes snapshots, one reads them to be sent, one receives them. Forces of a state share them. */
    private static final int OFF_LOOP_THREADS = 3;
    /** What is under way at the end is answered in less, unless a completion blocks. */
    private static final long ANSWERS_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long LOG_NS = TimeUnit.SECONDS.toNanos(1);
    /** The watcher's interval on a node that applies nothing. */
    private static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int RESERVE_BYTES = 256 << 10;

    private final Wiring<R> parts;
    private final DutyCycle cycle;
    private final OffLoopVotes votes;
    private final ThreadPoolExecutor offLoop;
    private volatile NodeThread first;
    private volatile NodeThread second;
    private final String name;
    private final long takeOverNs;
    private final LoopIdle idle;
    private final NodeLog log;
    private final Warnings warnings;
    private final Listeners listeners;
    private final LeaderListeners leaderListeners;
    private final FutureThreads futures;
    private final CompletableFuture<Optional<String>> end = new CompletableFuture<>();
    private volatile NodeThread loop;
    /** Given back when the node ends, which takes some memory, also where there is none left. */
    @SuppressWarnings("UnusedVariable") // only its space is used
    private byte @Nullable [] reserve = new byte[RESERVE_BYTES];

    private volatile boolean running = true;
    private final long startedNs = System.nanoTime();
    private final AtomicLong statusAsked = new AtomicLong();
    private volatile long statusAnswered;
    private volatile RaftStatus status;
    private volatile boolean metricsAsked;
    private volatile RaftMetrics metrics;
    private volatile boolean ended;

    private NodeRunner(RaftConfig config, Storage storage, Transport transport, StateMachine<R> stateMachine,
                       ThreadOptions threads, System.Logger logger) {
        name = storage.groupName() + "-" + config.nodeId();
        final Optional<IdleStrategy> strategy = threads.newIdleStrategy(name + "-loop");
        offLoop = new ThreadPoolExecutor(OFF_LOOP_THREADS, OFF_LOOP_THREADS, 10, TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(), Thread.ofPlatform().name(name + "-snapshot-", 1).daemon().factory());
        offLoop.allowCoreThreadTimeOut(true); // most of the time there is nothing to do
        votes = new OffLoopVotes(storage.votes(), transport, name + "-vote");
        parts = new Wiring<>(config, storage, votes, transport, stateMachine, this::runOffLoop, new SplittableRandom(),
            nowNs(), this::nowNs, Runtime.getRuntime().maxMemory());
        cycle = new DutyCycle(parts);
        parts.calls.callers.isolate();
        parts.reads.compareWith(System::currentTimeMillis);
        status = cycle.status();
        metrics = NodeReports.metrics(parts, status);
        takeOverNs = config.heartbeatInterval().toNanos() / 2;
        first = new NodeThread(this, name + "-loop", () -> run(true));
        second = new NodeThread(this, name + "-watch", () -> run(false));
        loop = first;
        idle = new LoopIdle(storage.log()::onProgress, transport.bell(), config.thrifty(), strategy);
        log = new NodeLog(logger, name);
        warnings = new Warnings(log, parts);
        listeners = new Listeners(name, log, InstantSource.system());
        parts.publishTo(listeners::publish);
        leaderListeners = new LeaderListeners(name, log);
        parts.events.tellReadinessTo(leaderListeners::publish);
        futures = new FutureThreads(Thread.ofPlatform().name(name + "-future-", 1).daemon().factory());
    }

    /** System.nanoTime() may be negative; the core's clock may not. */
    public long nowNs() {
        return System.nanoTime() - startedNs;
    }

    /**
     * Starts a node, or closes storage and transport.
     *
     * @param facade makes what the caller gets, before any thread runs
     */
    public static <R, N> N start(RaftConfig config, Storage storage, Transport transport, StateMachine<R> stateMachine,
                                 ThreadOptions threads, System.Logger logger, Function<NodeRunner<R>, N> facade) {
        return Threads.uninterrupted(() -> {
            try {
                final NodeRunner<R> runner =
                    new NodeRunner<>(config, storage, transport, stateMachine, threads, logger);
                final N node = facade.apply(runner);
                runner.startThreads(threads.factory());
                return node;
            } catch (Throwable e) {
                try {
                    transport.close();
                } finally {
                    storage.close();
                }
                throw e;
            }
        });
    }

    private void startThreads(Optional<ThreadFactory> factory) {
        votes.start();
        try {
            listeners.logTo(GuardedLogger.of(RaftListener.class));
            parts.loopOwner.watch();
            if (factory.isEmpty()) { // a factory is asked for two threads, and a stalled force takes a third
                cycle.forces().allow();
            }
            if (factory.isPresent()) { // a thread that a pinned loop started would share its core
                offLoop.allowCoreThreadTimeOut(false);
                offLoop.prestartAllCoreThreads();
            }
            factory.ifPresentOrElse(second::start, second::start);
            // Last: from here on it is the loop that closes everything.
            factory.ifPresentOrElse(first::start, first::start);
        } catch (RuntimeException | Error e) { // of the factory, or no memory for a thread
            ended = true;
            LockSupport.unpark(second.thread());
            offLoop.shutdown();
            listeners.end();
            votes.close();
            throw e;
        }
    }

    private void runOffLoop(Runnable task) {
        offLoop.execute(() -> {
            task.run();
            idle.wake();
        });
    }

    private void run(boolean isLoop) {
        TimerSlack.lower();
        boolean drives = isLoop;
        while (drives ? drive() : watch()) {
            drives = !drives;
        }
    }

    /**
     * Takes the loop from a call of the state machine that has lasted for half a heartbeat interval: a leader that
     * waited for it would be silent and soon deposed, a follower would neither vote nor acknowledge. Polls twice as
     * often, so that the silence ends before a heartbeat is missed. One poll proves nothing: the whole process may have
     * been paused since the last.
     *
     * @return whether the calling thread is the loop now; false: the node has ended
     */
    private boolean watch() {
        Thread.currentThread().setName(name + "-watch");
        long call = LoopOwner.FREE;
        long sinceNs = 0;
        int polls = 0;
        while (!ended) {
            if (!loop.isInUserCode()) {
                parts.loopOwner.awaitCall(REST_NS);
            }
            LockSupport.parkNanos(this, takeOverNs / 2);
            warnings.logNews();
            final long inCall = parts.loopOwner.call();
            warnings.pollCompletions(inCall == LoopOwner.FREE && loop.isInUserCode(), loop);
            final long seen = inCall == LoopOwner.FREE ? -cycle.forces().underWay() : inCall;
            if (seen != call) {
                call = seen;
                sinceNs = System.nanoTime();
                polls = 0;
            } else if (seen != LoopOwner.FREE && ++polls >= 2 && System.nanoTime() - sinceNs >= takeOverNs
                && (seen > 0 ? parts.loopOwner.take(seen) : cycle.forces().take(-seen))) {
                final NodeThread former = loop;
                loop = first.isCurrent() ? first : second;
                Thread.currentThread().setName(name + "-loop");
                if (seen < 0) {
                    replace(former);
                }
                return true;
            }
        }
        return false;
    }

    /**
     * Starts another thread to watch, since the state machine goes on while the disk stalls. The thread in the force
     * ends with it, and closing the log waits for that.
     */
    private void replace(NodeThread stalled) {
        stalled.thread().setName(name + "-force");
        try {
            final NodeThread next = new NodeThread(this, name + "-watch", () -> run(false));
            if (stalled == first) {
                first = next;
            } else {
                second = next;
            }
            next.start();
        } catch (OutOfMemoryError e) {
            running = false;
            attempt(() -> stopsBecauseOf(e));
        }
    }

    /** Runs duty cycles. Returns true when this thread is to watch now, false when it is to end. */
    private boolean drive() {
        @Nullable
        Throwable failure = null;
        try {
            while (running) {
                idle.begin();
                final long cycleNs = nowNs();
                final int work = cycle.doWork(cycleNs);
                if (work == DutyCycle.LOOP_IS_GONE) {
                    idle.wake(); // its new owner: the result of the call is ready
                    return true;
                }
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
                if (parts.state.applier.heldUpAt() != 0) {
                    warnings.logNews(); // the watcher is in that call
                }
                if (cycle.forces().isPlanned()) {
                    if (!cycle.forces().force()) {
                        return false; // another thread has taken its place
                    }
                    idle.worked(cycleNs);
                } else if (work > 0) {
                    idle.worked(cycleNs);
                } else {
                    idle.rest(cycleNs, cycle.restNs());
                }
            }
        } catch (Throwable e) {
            failure = e;
        }
        running = false;
        end(failure);
        return false;
    }

    /** Comes to its end whatever is thrown on the way: memory may be short, and ports may be the program's. */
    private void end(@Nullable Throwable thrown) {
        reserve = null;
        attempt(() -> {
            if (thrown != null) {
                stopsBecauseOf(thrown);
            }
            if (parts.state.applier.heldUpAt() != 0) {
                log.warn("closes, and waits for the state machine, which is still at entry "
                    + parts.state.applier.heldUpAt());
            }
        });
        attempt(cycle::resign);
        attempt(parts.events::resign);
        // Beside each other: a disk may hang and must not keep callers waiting, nor a completion the files open.
        final NodeThread answers = new NodeThread(this, name + "-answers", () -> attempt(cycle::answerAll));
        answers.thread().setDaemon(true);
        attempt(answers::start);
        attempt(parts.transport::close);
        attempt(votes::close);
        attempt(cycle::keepCommitted);
        attempt(cycle::closeState);
        attempt(parts.storage::close);
        if (answers.thread().getState() == Thread.State.NEW) { // no memory for a thread
            attempt(cycle::answerAll);
        }
        if (!Threads.join(answers.thread(), ANSWERS_NS)) {
            answers.interrupt();
        }
        attempt(offLoop::shutdown); // the storage is closed: what still runs comes to its end by itself
        attempt(() -> status = cycle.status());
        attempt(() -> listeners.publish(new RaftEvent.Stopped(status.appliedIndex(), status.failure())));
        listeners.end();
        leaderListeners.end();
        attempt(() -> metrics = NodeReports.metrics(parts, status));
        ended = true;
        LockSupport.unpark((loop == first ? second : first).thread());
        end.complete(status.failure());
        GuardedLogger.flush();
    }

    /** Goes on with the next step whatever this one throws; the first failure is the node's. */
    private void attempt(Runnable step) {
        try {
            step.run();
        } catch (Throwable e) {
            try {
                stopsBecauseOf(e);
            } catch (Throwable noMemory) {
                // the next step may free some
            }
        }
    }

    private void stopsBecauseOf(Throwable thrown) {
        final Stop stop = Stop.because(thrown);
        cycle.keepReason(stop.reason());
        final String named = parts.storage.groupName().equals(Storage.DEFAULT_GROUP_NAME) ? "" : name + ": ";
        log.error(named + "node " + status.nodeId() + " stops: " + stop.reason(), stop.trace());
    }

    public String name() {
        return name;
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

    public Executor futures() {
        return futures;
    }

    public CompletableFuture<Optional<String>> ended() {
        return Promise.of(end, futures);
    }

    /** Tells the loop that a caller has handed it something. */
    public void wake() {
        idle.wake();
    }

    /** Wakes the loop for a request, and returns a future that repeats its outcome on a pooled thread. */
    public <T extends @Nullable Object> CompletableFuture<T> promise(CompletableFuture<T> outcome) {
        final CompletableFuture<T> promised = Promise.of(outcome, futures);
        wake();
        return promised;
    }

    /** As {@link #promise}, for a request that is cancelled when its caller cancels the future or completes it. */
    public <T extends @Nullable Object> CompletableFuture<T> cancellable(CompletableFuture<T> outcome) {
        final CompletableFuture<T> promised = promise(outcome);
        final CompletableFuture<T> unused = promised.whenComplete((value, failure) -> outcome.cancel(false));
        return promised;
    }

    /** Returns how long ago the loop last led or heard a leader. */
    public long leaderSilenceNs() {
        return Math.max(0, nowNs() - parts().inbox.meters().contactNs());
    }

    /** Wakes the loop for a request and waits for its outcome. A timeout or an interrupt cancels the request. */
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

    /** A thread of this node goes on with the state machine and the completions: it cannot wait for what comes next. */
    public void refuseToWaitForItself(String call, String instead) {
        if (NodeThread.isOf(this)) {
            throw new IllegalStateException(call + " was called by the state machine or a completion of this node,"
                + " and would wait for itself: use " + instead + " and do not wait for its answer there");
        }
    }

    /** Whether the calling thread may wait for the loop. */
    public boolean mayWait() {
        return !NodeThread.isOf(this);
    }

    /** Asks the loop for its status, and waits for that a second at most. */
    public RaftStatus status() {
        final long asked = statusAsked.incrementAndGet();
        idle.wake();
        final long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STATUS_TIMEOUT_MS);
        // The loop waits for its own completions, and its end for those that are told then.
        final boolean mayWait = !loop.isCurrent() && (running || !NodeThread.isOf(this));
        while (statusAnswered < asked && !ended && mayWait && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(this, STATUS_POLL_NS);
        }
        return status;
    }

    public RaftMetrics metrics() {
        metricsAsked = true;
        status();
        return metrics;
    }

    /** Lets the commands under way finish, and hands leadership over. A thread of this node waits for neither. */
    public void withdraw(Duration timeout) {
        final long deadlineNs = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
        final CompletableFuture<Boolean> drained = parts.drain.begin();
        if (!NodeThread.isOf(this)) {
            await(drained, timeout, () -> false);
            stopLeading(deadlineNs);
        }
    }

    /** Hands leadership over, again and again while another member may still take it in time. */
    private void stopLeading(long deadlineNs) {
        boolean again = true;
        while (again && parts.leadership.get().leads()) {
            final long leftNs = deadlineNs - System.nanoTime();
            final HandOvers.Request request = parts.handOvers.ask(Outcome.Rejected.NO_LEADER);
            await(request.outcome(), Duration.ofNanos(Math.max(0, leftNs)), () -> HandOvers.PENDING);
            again = leftNs > 0 && !Thread.currentThread().isInterrupted() && request.isWorthRepeating();
            if (leftNs <= 0 && request.isWorthRepeating() && parts.leadership.get().leads()) {
                log.warn("stops as the leader, since no other member took over in time: the group pauses for an "
                    + "election; before the next stop, check that the others have caught up and run this version");
            }
        }
    }

    /** Ends the node. Interrupts the program's code after {@code timeoutNs}, and returns after twice that. */
    public void close(long timeoutNs) {
        running = false;
        idle.wake();
        if (!NodeThread.isOf(this) && !haveEnded(timeoutNs)) {
            first.interrupt(); // which reaches the program's code alone
            second.interrupt();
            if (!haveEnded(timeoutNs)) {
                final NodeThread stays = !ended ? loop : first.thread().isAlive() ? first : second;
                final String what = ended ? "is closed except for " : "cannot close its files yet: it waits for ";
                log.warn(what + stays.thread().getName() + ", which has not come back from " + stays.place()
                    + "; the rest follows when that returns");
                GuardedLogger.flush();
            }
        }
        if (ended) {
            listeners.awaitEnd(LOG_NS);
            leaderListeners.awaitEnd(LOG_NS);
            futures.close(LOG_NS);
            GuardedLogger.flush(); // the last events
        }
    }

    private boolean haveEnded(long timeoutNs) {
        final long deadlineNs = System.nanoTime() + timeoutNs;
        boolean over = false;
        while (!over && System.nanoTime() - deadlineNs < 0) {
            final boolean firstIsOver = first.awaitEnd();
            over = second.awaitEnd() && firstIsOver && ended;
            if (!over && (first.exitsOutside(ApplyCall.class) || second.exitsOutside(ApplyCall.class))) {
                endInPlaceOfLoop();
            }
        }
        return over;
    }

    /** The loop called {@link System#exit} in a completion and never comes back: the thread that closes does it. */
    private synchronized void endInPlaceOfLoop() {
        if (!ended) {
            end(null);
        }
    }
}
