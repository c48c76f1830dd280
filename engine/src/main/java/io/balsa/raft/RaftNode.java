package io.balsa.raft;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import io.balsa.raft.core.Role;
import io.balsa.raft.spi.GuardedLogger;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Threads;
import io.balsa.raft.spi.TimerSlack;
import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One member of a Raft group, embedded in this process. Any thread may call it; blocking calls are made for virtual
 * threads. All consensus work happens on one platform thread at a time, of two that the node starts and owns: while the
 * state machine is slow in one of them, the other goes on with everything else.
 *
 * @param <R> the state machine's result
 */
@NullMarked
public final class RaftNode<R extends @Nullable Object> implements AutoCloseable {
    /** {@link #offer}: accepted; the completion will be called. */
    public static final int ACCEPTED = Proposals.ACCEPTED;
    /** {@link #offer}: too much is under way; nothing was taken. */
    public static final int OVERLOADED = Proposals.OVERLOADED;
    /** {@link #offer}: longer than {@link RaftConfig#maxCommandBytes()}; nothing was taken. */
    public static final int TOO_LARGE = Proposals.TOO_LARGE;
    /** {@link #offer}: the node is closed or has stopped; nothing was taken. */
    public static final int STOPPED = Proposals.STOPPED;

    private static final long STATUS_TIMEOUT_MS = 1_000;
    private static final long STATUS_POLL_NS = 20_000;
    /** One writes snapshots, one reads them to be sent, one receives them. */
    private static final int OFF_LOOP_THREADS = 3;
    /** {@link #close} waits for so long, and as long again once it has interrupted the program's code. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(10);
    /** What is under way at the end is answered in less, unless a completion blocks. */
    private static final long ANSWERS_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long LOG_NS = TimeUnit.SECONDS.toNanos(1);
    /** Who watches the loop looks so often at a node that applies nothing. */
    private static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int RESERVE_BYTES = 256 << 10;

    private final RaftAgent<R> agent;
    private final OffLoopVotes votes;
    private final ThreadPoolExecutor offLoop;
    private final NodeThread first;
    private final NodeThread second;
    private final String name;
    private final long patienceNs;
    private final LoopIdle idle;
    private final NodeLog log;
    private final Warnings warnings;
    private final Listeners listeners;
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

    private RaftNode(RaftConfig config, Storage storage, Transport transport, StateMachine<R> stateMachine) {
        name = "balsa-" + config.nodeId();
        offLoop = new ThreadPoolExecutor(OFF_LOOP_THREADS, OFF_LOOP_THREADS, 10, TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(), Thread.ofPlatform().name(name + "-snapshot-", 1).daemon().factory());
        offLoop.allowCoreThreadTimeOut(true); // most of the time there is nothing to do
        votes = new OffLoopVotes(storage.votes(), transport, "balsa-" + config.nodeId() + "-vote");
        agent = new RaftAgent<>(config, new WithVotes(storage, votes), transport, stateMachine,
            this::runOffLoop, new SplittableRandom(), nowNs(), this::nowNs, Runtime.getRuntime().maxMemory());
        agent.callers().isolate();
        status = agent.status();
        metrics = agent.metrics(status);
        patienceNs = config.heartbeatInterval().toNanos() / 2;
        first = new NodeThread(this, name + "-loop", this::run);
        second = new NodeThread(this, name + "-watch", this::run);
        loop = first;
        idle = new LoopIdle(storage.log()::onProgress, transport.bell(), config.thrifty());
        log = new NodeLog(GuardedLogger.of(RaftNode.class), name);
        warnings = new Warnings(log, agent);
        listeners = new Listeners(name, log, InstantSource.system());
        agent.publishTo(listeners::publish);
        futures = new FutureThreads(Thread.ofPlatform().name(name + "-future-", 1).daemon().factory());
    }

    /** System.nanoTime() may be negative; the core's clock may not. */
    private long nowNs() {
        return System.nanoTime() - startedNs;
    }

    /**
     * Starts a node. It owns {@code storage} and {@code transport} from here on and closes them with itself, also when
     * starting fails.
     *
     * @throws RaftException when storage, transport and configuration do not belong together
     */
    public static <R> RaftNode<R> start(RaftConfig config, Storage storage, Transport transport,
                                        StateMachine<R> stateMachine) {
        return Threads.uninterrupted(() -> startOrClose(config, storage, transport, stateMachine));
    }

    private static <R> RaftNode<R> startOrClose(RaftConfig config, Storage storage, Transport transport,
                                                StateMachine<R> stateMachine) {
        try {
            final RaftNode<R> node = new RaftNode<>(config, storage, transport, stateMachine);
            node.startThreads();
            return node;
        } catch (Throwable e) {
            try {
                transport.close();
            } finally {
                storage.close();
            }
            throw e;
        }
    }

    private void startThreads() {
        votes.start();
        try {
            listeners.logTo(GuardedLogger.of(RaftListener.class));
            second.start();
            first.start(); // last: from here on it is the loop that closes everything
        } catch (Error e) { // no memory for a thread
            ended = true;
            LockSupport.unpark(second);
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

    private void run() {
        TimerSlack.lower();
        boolean drives = Thread.currentThread() == first;
        while (drives ? drive() : watch()) {
            drives = !drives;
        }
    }

    /**
     * Takes the loop from a call of the state machine that has lasted for half a heartbeat interval: a leader that
     * waited for it would be silent and soon deposed, a follower would neither vote nor acknowledge. Looks twice as
     * often, so that the silence ends before a heartbeat is missed.
     *
     * @return whether the calling thread is the loop now; false: the node has ended
     */
    private boolean watch() {
        Thread.currentThread().setName(name + "-watch");
        long call = Baton.FREE;
        long sinceNs = 0;
        while (!ended) {
            if (!loop.isInUserCode()) {
                agent.baton().awaitCall(REST_NS);
            }
            LockSupport.parkNanos(this, patienceNs / 2);
            warnings.logNews();
            final long seen = agent.baton().call();
            warnings.lookAtCompletions(seen == Baton.FREE && loop.isInUserCode(), loop);
            if (seen != call) {
                call = seen;
                sinceNs = System.nanoTime();
            } else if (seen != Baton.FREE && System.nanoTime() - sinceNs >= patienceNs && agent.baton().take(seen)) {
                loop = first == Thread.currentThread() ? first : second;
                Thread.currentThread().setName(name + "-loop");
                return true;
            }
        }
        return false;
    }

    /** Runs duty cycles. Returns true when the loop was taken away, false when the node has ended. */
    private boolean drive() {
        @Nullable
        Throwable failure = null;
        try {
            while (running) {
                idle.begin();
                final long cycleNs = nowNs();
                final int work = agent.doWork(cycleNs);
                if (work == RaftAgent.LOOP_IS_GONE) {
                    idle.wake(); // its new owner: the result of the call is ready
                    return true;
                }
                final long asked = statusAsked.get();
                if (asked > statusAnswered) {
                    status = agent.status();
                    if (metricsAsked) {
                        metricsAsked = false;
                        metrics = agent.metrics(status);
                    }
                    statusAnswered = asked;
                }
                if (agent.heldUpAt() != 0) {
                    warnings.logNews(); // the thread that watches is in that call
                }
                if (work > 0) {
                    idle.worked(cycleNs);
                } else {
                    idle.rest(cycleNs, agent.restNs());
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
            if (agent.heldUpAt() != 0) {
                log.warn("closes, and waits for the state machine, which is still at entry " + agent.heldUpAt());
            }
        });
        attempt(agent.events()::resign);
        // Beside each other: a disk may hang and must not keep callers waiting, nor a completion the files open.
        final NodeThread answers = new NodeThread(this, name + "-answers", () -> attempt(agent::answerAll));
        answers.setDaemon(true);
        attempt(answers::start);
        attempt(agent::closePorts);
        if (answers.getState() == Thread.State.NEW) { // no memory for a thread
            attempt(agent::answerAll);
        }
        if (!Threads.join(answers, ANSWERS_NS)) {
            answers.interrupt();
        }
        attempt(offLoop::shutdown); // the storage is closed: what still runs comes to its end by itself
        attempt(() -> status = agent.status());
        attempt(() -> listeners.publish(new RaftEvent.Stopped(status.appliedIndex(), status.failure())));
        listeners.end();
        attempt(() -> metrics = agent.metrics(status));
        ended = true;
        LockSupport.unpark(loop == first ? second : first);
        end.complete(status.failure());
        log.flush(LOG_NS);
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
        agent.keepReason(stop.reason());
        log.error("node " + status.nodeId() + " stops: " + stop.reason(), stop.trace());
    }

    /** Proposes a command and waits until it is applied here, refused, or {@code timeout} has passed. */
    public Outcome<R> propose(DirectBuffer buffer, int offset, int length, Duration timeout) {
        refuseToWaitForItself("propose", "proposeAsync");
        final Waiter.ForCommit<R> waiter = new Waiter.ForCommit<>();
        final int code = offer(buffer, offset, length, waiter);
        if (code != ACCEPTED) {
            return new Outcome.Rejected<>(reason(code), Outcome.Rejected.NO_LEADER);
        }
        final Outcome<R> outcome = waiter.await(timeout);
        if (outcome != null) {
            return outcome;
        }
        return new Outcome.Indeterminate<>(
            Thread.currentThread().isInterrupted() ? Outcome.Cause.INTERRUPTED : Outcome.Cause.TIMEOUT);
    }

    /** As {@link #propose(DirectBuffer, int, int, Duration)}. */
    public Outcome<R> propose(byte[] command, Duration timeout) {
        return propose(new UnsafeBuffer(command), 0, command.length, timeout);
    }

    /**
     * The same without waiting. The command's bytes are copied before this returns. Never completes exceptionally;
     * completes on a pooled platform thread, so the answer needs no free carrier of virtual threads. What is chained to
     * it may block, which keeps that platform thread and delays other answers by milliseconds. To move it to a virtual
     * thread, chain it with {@code thenAcceptAsync(action, executor)} or its like.
     */
    public CompletableFuture<Outcome<R>> proposeAsync(byte[] command) {
        final Promise.OfCommit<R> promise = new Promise.OfCommit<>(futures);
        final int code = offer(new UnsafeBuffer(command), 0, command.length, promise);
        if (code != ACCEPTED) {
            promise.future().complete(new Outcome.Rejected<>(reason(code), Outcome.Rejected.NO_LEADER));
        }
        return promise.future();
    }

    /**
     * The same without allocation. The command's bytes are copied before this returns. Commands offered by one thread
     * enter the log in the order offered; after one was rejected a later one may still be accepted.
     *
     * @return {@link #ACCEPTED}, {@link #OVERLOADED}, {@link #TOO_LARGE} or {@link #STOPPED}
     */
    public int offer(DirectBuffer buffer, int offset, int length, Completion<R> completion) {
        final int code = agent.offer(buffer, offset, length, completion);
        idle.wake();
        return code;
    }

    /**
     * Has a command applied exactly once, at whichever member this is called. The member passes it to the leader and
     * repeats it over lost messages and new leaders, until it is applied here or {@code timeout} has passed. Each call
     * is a new command; a caller that repeats commands itself names them with a {@link CommandId}.
     *
     * @throws IllegalStateException unless the state machine is one of {@link ExactlyOnce}
     */
    public SubmitOutcome<R> submit(byte[] command, Duration timeout) {
        refuseToWaitForItself("submit", "submitAsync");
        return awaitOutcome(Submission.of(command, timeout));
    }

    /** As above, for a client that may repeat the command under its id, also at another member. */
    public SubmitOutcome<R> submit(CommandId id, byte[] command, Duration timeout) {
        refuseToWaitForItself("submit", "submitAsync");
        return awaitOutcome(Submission.of(id, command, timeout));
    }

    /**
     * Submits without waiting. The bytes are copied before this returns. Commands that are under way together may be
     * applied in any order. Completes as {@link #proposeAsync} does, and a heartbeat interval after {@code timeout} at
     * the latest.
     */
    public CompletableFuture<SubmitOutcome<R>> submitAsync(byte[] command, Duration timeout) {
        return Promise.of(enqueue(Submission.<R>of(command, timeout)).outcome, futures);
    }

    /** As above, for a client that may repeat the command under its id. */
    public CompletableFuture<SubmitOutcome<R>> submitAsync(CommandId id, byte[] command, Duration timeout) {
        return Promise.of(enqueue(Submission.<R>of(id, command, timeout)).outcome, futures);
    }

    /**
     * Opens a session for a client; the reply is its {@link CommandId#session()}. It is valid at all members until it
     * expires by the {@link SessionLimits}. After any other outcome, call again.
     */
    public SubmitOutcome<Long> openSession(Duration timeout) {
        refuseToWaitForItself("openSession", "another thread");
        return awaitOutcome(Submission.ofSession(timeout));
    }

    private <T extends @Nullable Object> Submission<T> enqueue(Submission<T> submission) {
        agent.submissions().offer(submission);
        idle.wake();
        return submission;
    }

    private <T extends @Nullable Object> SubmitOutcome<T> awaitOutcome(Submission<T> submission) {
        return enqueue(submission).await(agent.submissions()::obstacle);
    }

    /**
     * Waits until the state machine on this node shows every command committed before this call: what is read from it
     * after this returns {@link ReadOutcome.Readable} is linearizable (ReadIndex, thesis §6.4). Only a leader that a
     * majority confirmed after the call began can say so; a follower answers {@link Outcome.Reason#NOT_LEADER}.
     *
     * <p>Later commands go on being applied meanwhile, on another thread. So the caller must read what is safe to
     * share, and all that belongs together in one step, such as an immutable map in a volatile field. A
     * {@code HashMap}, or two fields one after the other, show half of a command: read those with {@link #look}.
     */
    public ReadOutcome awaitReadable(Duration timeout) {
        return awaitReadable(Reading.LEADER, timeout);
    }

    /**
     * As above, at any member and from a state as new as {@code reading} says. A member that lags may be sent a
     * snapshot at any time, so what the caller reads must come out of {@code restore} in one step as well.
     */
    public ReadOutcome awaitReadable(Reading reading, Duration timeout) {
        refuseToWaitForItself("awaitReadable", "readableAsync");
        final Waiter.ForRead waiter = new Waiter.ForRead();
        final int code = offerRead(reading, waiter);
        if (code != ACCEPTED) {
            return new ReadOutcome.NotReadable(reason(code), Outcome.Rejected.NO_LEADER);
        }
        final ReadOutcome outcome = waiter.await(timeout);
        return outcome == null ? new ReadOutcome.TimedOut() : outcome;
    }

    /** The same without waiting; completes as {@link #proposeAsync} does. */
    public CompletableFuture<ReadOutcome> readableAsync() {
        return readableAsync(Reading.LEADER);
    }

    /** As {@link #awaitReadable(Reading, Duration)}, without waiting. */
    public CompletableFuture<ReadOutcome> readableAsync(Reading reading) {
        final Promise.OfRead promise = new Promise.OfRead(futures);
        final int code = offerRead(reading, promise);
        if (code != ACCEPTED) {
            promise.future().complete(new ReadOutcome.NotReadable(reason(code), Outcome.Rejected.NO_LEADER));
        }
        return promise.future();
    }

    /**
     * The same without allocation.
     *
     * @return {@link #ACCEPTED}, {@link #OVERLOADED} or {@link #STOPPED}
     */
    public int offerRead(ReadCompletion completion) {
        return offerRead(Reading.LEADER, completion);
    }

    /** As above, at any member and from a state as new as {@code reading} says. */
    public int offerRead(Reading reading, ReadCompletion completion) {
        final int code = agent.offerRead(reading, completion);
        idle.wake();
        return code;
    }

    /**
     * Returns an upper bound on the age of this member's state: every older commit is applied. Ask before you read: the
     * state can only have become newer since. It is kept up to date while callers read by {@link Reading}; empty before
     * that, and where no leader could be asked.
     */
    public Optional<Duration> age() {
        final long asOfNs = agent.currentAsOfNs();
        return asOfNs == Freshness.UNKNOWN ? Optional.empty()
            : Optional.of(Duration.ofNanos(Math.max(0, nowNs() - asOfNs)));
    }

    /**
     * Runs a function of the state machine's state and returns its result: the safe way to read a state that no lock
     * protects, such as a {@code HashMap}. The function sees every command committed before this call, as after
     * {@link #awaitReadable}, and runs between two commands, so it never sees half of one. It must change nothing, and
     * return nothing that a later command changes. Commands wait while it runs, heartbeats do not.
     *
     * <pre>{@code node.look(() -> counts.get(name), Duration.ofSeconds(5))}</pre>
     *
     * <p>What the function throws is thrown here. Only the leader answers; a follower says who leads.
     */
    public <T extends @Nullable Object> LookOutcome<T> look(Supplier<? extends T> function, Duration timeout) {
        return look(function, Reading.LEADER, timeout);
    }

    /** As above, at any member and of a state as new as {@code reading} says. */
    public <T extends @Nullable Object> LookOutcome<T> look(Supplier<? extends T> function, Reading reading,
                                                            Duration timeout) {
        refuseToWaitForItself("look", "lookAsync");
        final CompletableFuture<LookOutcome<T>> outcome = agent.look(function, reading);
        idle.wake();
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
        return new LookOutcome.TimedOut<>();
    }

    /** The same without waiting; completes on a pooled thread, exceptionally with what the function threw. */
    public <T extends @Nullable Object> CompletableFuture<LookOutcome<T>> lookAsync(Supplier<? extends T> function) {
        return lookAsync(function, Reading.LEADER);
    }

    /** As {@link #look(Supplier, Reading, Duration)}, without waiting. */
    public <T extends @Nullable Object> CompletableFuture<LookOutcome<T>> lookAsync(Supplier<? extends T> function,
                                                                                    Reading reading) {
        final CompletableFuture<LookOutcome<T>> outcome = Promise.of(agent.look(function, reading), futures);
        idle.wake();
        return outcome;
    }

    /** A thread of this node goes on with the state machine and the completions: it cannot wait for what comes next. */
    private void refuseToWaitForItself(String call, String instead) {
        if (NodeThread.isOf(this)) {
            throw new IllegalStateException(call + " was called by the state machine or a completion of this node,"
                + " and would wait for itself: use " + instead + " and do not wait for its answer there");
        }
    }

    private static Outcome.Reason reason(int code) {
        return switch (code) {
            case TOO_LARGE -> Outcome.Reason.TOO_LARGE;
            case STOPPED -> Outcome.Reason.STOPPED;
            default -> Outcome.Reason.OVERLOADED;
        };
    }

    /**
     * Writes the present state to a snapshot in the background; the log that it covers may then be deleted.
     *
     * @return completes with the index of the last entry that the newest snapshot covers, or exceptionally with a
     *         {@link RaftException} that says why none was taken; on a pooled thread, so what is chained to it may
     *         block
     */
    @SuppressWarnings("FutureReturnValueIgnored") // what is returned here completes with it
    public CompletableFuture<Long> takeSnapshot() {
        final CompletableFuture<Long> taken = Promise.of(agent.takeSnapshot(), futures);
        idle.wake();
        return taken;
    }

    /**
     * Changes the members of the group, and waits until that is complete. Voters change by way of a joint phase, in
     * which a majority of the old ones and one of the new must agree, so the group goes on serving; newcomers are sent
     * the log before they vote. Ask the leader.
     *
     * @return {@link ChangeOutcome.Unknown} after {@code timeout}: the change goes on, and may be asked for again
     */
    public ChangeOutcome change(Change change, Duration timeout) {
        refuseToWaitForItself("change", "changeAsync");
        final CompletableFuture<ChangeOutcome> outcome = agent.change(change);
        idle.wake();
        return await(outcome, timeout).orElseGet(() -> new ChangeOutcome.Unknown(
            Thread.currentThread().isInterrupted() ? Outcome.Cause.INTERRUPTED : Outcome.Cause.TIMEOUT));
    }

    /** Empty when the time is over or the calling thread was interrupted; nobody waits for the outcome then. */
    private static <T> Optional<T> await(CompletableFuture<T> outcome, Duration timeout) {
        try {
            return Optional.of(outcome.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS));
        } catch (TimeoutException e) {
            outcome.cancel(false);
        } catch (InterruptedException e) {
            outcome.cancel(false);
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
        return Optional.empty();
    }

    /** The same without waiting; completes as {@link #proposeAsync} does. */
    public CompletableFuture<ChangeOutcome> changeAsync(Change change) {
        final CompletableFuture<ChangeOutcome> outcome = Promise.of(agent.change(change), futures);
        idle.wake();
        return outcome;
    }

    /**
     * Transfers leadership without the pause of an election; callers wait for about a heartbeat. Commands that reach
     * this node in the last moments are refused as by a follower.
     *
     * @param to the next leader; empty for the one that has most of the log
     * @return why it did not happen, as one line; empty when another one leads
     */
    public Optional<String> handOver(OptionalInt to, Duration timeout) {
        refuseToWaitForItself("handOver", "another thread");
        final CompletableFuture<Optional<String>> outcome =
            agent.handOver(to.orElse(Outcome.Rejected.NO_LEADER));
        idle.wake();
        return await(outcome, timeout).orElseGet(() -> Optional.of("the other member has not taken over yet"));
    }

    /**
     * Stops the node as {@link #close} does, but hands leadership over first if it leads: the way to stop one member of
     * a group that serves on. Where no other member can lead, or none does in time, it stops all the same.
     *
     * @param patience how long that may take
     */
    public void stop(Duration patience) {
        final long deadlineNs = System.nanoTime() + TimeUnit.NANOSECONDS.convert(patience);
        boolean again = !NodeThread.isOf(this);
        while (again && status().role() == Role.LEADER) {
            final long leftNs = deadlineNs - System.nanoTime();
            final Optional<String> why = handOver(OptionalInt.empty(), Duration.ofNanos(Math.max(0, leftNs)));
            again = leftNs > 0 && !Thread.currentThread().isInterrupted()
                && why.filter(reason -> !reason.equals(HandOvers.NOBODY)).isPresent();
        }
        close();
    }

    /**
     * Restarts the figures of {@link RaftStatus#stages}, within a heartbeat interval: they then describe the load that
     * begins now.
     */
    public void restartStages() {
        agent.restartStages();
    }

    /**
     * Adds a listener. It first receives the newest events about role, leader, members and disk, so it learns the
     * present state whenever it is added. {@link #close} gives the listeners a second for their last events.
     */
    public void addListener(RaftListener listener) {
        listeners.add(listener);
    }

    /** Removes a listener. It may still receive the one event that is being delivered. */
    public void removeListener(RaftListener listener) {
        listeners.remove(listener);
    }

    /** The node as it sees itself now, or as it last did if it has stopped or does not answer within a second. */
    public RaftStatus status() {
        final long asked = statusAsked.incrementAndGet();
        idle.wake();
        final long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STATUS_TIMEOUT_MS);
        // The loop waits for its own completions, and its end for those that are told then.
        final boolean mayWait = Thread.currentThread() != loop && (running || !NodeThread.isOf(this));
        while (statusAnswered < asked && !ended && mayWait && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(this, STATUS_POLL_NS);
        }
        return status;
    }

    /** Returns what the node has counted and timed since its start. Waits for the loop as {@link #status} does. */
    public RaftMetrics metrics() {
        metricsAsked = true;
        status();
        return metrics;
    }

    /**
     * Completes when the node has ended: with nothing after {@link #close}, with the reason after it stopped by itself.
     * A service that cannot go on without its node ends here as well, so that its supervisor restarts it.
     * Completes as {@link #proposeAsync} does.
     */
    public CompletableFuture<Optional<String>> ended() {
        return Promise.of(end, futures);
    }

    /**
     * Stops the node, answers everything under way as {@code STOPPED}, and closes storage and transport, also while the
     * state machine is in a slow call. That call is waited for last, so that nothing of the node runs once this has
     * returned; a line in the log says so. A call, or a completion, that has not returned after ten seconds is
     * interrupted, and after ten more this returns without it. Called from the state machine or from a completion, it
     * returns at once; in a shutdown hook it does not wait for the thread that called {@link System#exit}.
     */
    @Override
    public void close() {
        close(PATIENCE_NS);
    }

    /** @param patienceNs when the program's code is interrupted; after twice that this returns */
    void close(long patienceNs) {
        running = false;
        idle.wake();
        if (!NodeThread.isOf(this) && !haveEnded(patienceNs)) {
            first.interrupt(); // which reaches the program's code alone
            second.interrupt();
            if (!haveEnded(patienceNs)) {
                final NodeThread stays = !ended ? loop : first.isAlive() ? first : second;
                final String what = ended ? "is closed except for " : "cannot close its files yet: it waits for ";
                log.warn(what + stays.getName() + ", which has not come back from " + stays.place()
                    + "; the rest follows when that returns");
                log.flush(LOG_NS);
            }
        }
        if (ended) {
            listeners.awaitEnd(LOG_NS);
            futures.close(LOG_NS);
        }
    }

    private boolean haveEnded(long patienceNs) {
        final long deadlineNs = System.nanoTime() + patienceNs;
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

    /** The same storage with votes forced off the loop. */
    private record WithVotes(Storage storage, OffLoopVotes votes) implements Storage {
        @Override
        public Identity identity() {
            return storage.identity();
        }

        @Override
        public long boot() {
            return storage.boot();
        }

        @Override
        public RaftLog log() {
            return storage.log();
        }

        @Override
        public SnapshotStore snapshots() {
            return storage.snapshots();
        }

        @Override
        public int newestLevel() {
            return storage.newestLevel();
        }

        @Override
        public void requireFounders(Set<Integer> ids) {
            storage.requireFounders(ids);
        }

        @Override
        public void close() {
            votes.close();
            storage.close();
        }
    }
}
