package io.balsa.raft.internal.session;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import io.balsa.raft.CommandId;
import io.balsa.raft.StreamAgent;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.internal.thread.Alarm;
import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.spi.Levels;

/** One submitted command, or one request about a session or the feed. The mutable fields belong to the loop. */
public final class Submission<T> implements StreamAgent.Attempt {
    private static final int WAITING = 0;
    private static final int SENT = 1;
    private static final int WITHDRAWN = 2;
    @SuppressWarnings("rawtypes") // a class literal has no type arguments
    private static final AtomicIntegerFieldUpdater<Submission> STAGE =
        AtomicIntegerFieldUpdater.newUpdater(Submission.class, "stage");

    /** That of its {@link SessionEntry}. */
    final byte operation;
    /** The command behind room for its header; null for the other requests. */
    byte[] command;
    /** Null where the member's own session is to name the command. A request to close uses only its session. */
    CommandId id;
    final long timeoutNs;
    /** Null for an attempt at a stream's command, which answers its {@link #receiver}. */
    public final CompletableFuture<SubmitOutcome<T>> outcome;
    /** Null once the attempt is answered or cancelled. */
    private StreamAgent.Receiver<T> receiver;
    private SubmitOutcome<T> received;
    private boolean isFirstAttempt;
    /** Changes once for a request, from {@link #WAITING}. */
    private volatile int stage;
    /** The thread in {@link #await}, or null. It parks by itself, which costs less than waiting in the future. */
    private volatile Thread waiter;

    /** Whether a stream of this member has made it, whose window bounds it instead of the queue. */
    boolean bypassesQueue;
    long takenNs;
    long ticket;
    /** The member's own session when {@link #entry} was made. */
    long session;
    /** What its entry names as its origin. */
    long origin;
    /** The entry reaches from {@link #entryStart} to the end of this array. */
    byte[] entry;
    int entryStart;
    /** How much of the entry the present attempt has sent. */
    int sentBytes;
    /** Whether {@link PendingSubmissions} counts it as on its way. */
    boolean isCountedAsSent;
    /** {@link LeaderRoute#forwardedBytes} after the last of them. */
    long routeBytes;
    /** When the entry was last known to be on its way to the leader. */
    long sentNs;
    int attempts;
    /** How often the whole entry was sent, to whichever leader. */
    int copies;
    /** Where the leader's log ended when the present attempt became overdue. */
    long backlogIndex;
    /** Whether a snapshot may cover its entry, which this member then never saw. */
    boolean mayBeInSnapshot;
    /** The length of the encoded reply, set before the outcome is complete; 0 where there is none. */
    int replyBytes;
    /** Its neighbours in {@link PendingSubmissions}. */
    Submission<?> earlier;
    Submission<?> later;
    Submission<?> nextInBucket;
    /** The next older one there whose id has the same hash. */
    Submission<?> nextCopy;

    private Submission(byte operation, CommandId id, byte[] command, Duration timeout) {
        this(operation, id, command, TimeUnit.NANOSECONDS.convert(timeout), new CompletableFuture<>());
    }

    private Submission(byte operation, CommandId id, byte[] command, long timeoutNs,
                       CompletableFuture<SubmitOutcome<T>> outcome) {
        this.operation = operation;
        this.id = id;
        this.command = command;
        this.timeoutNs = timeoutNs;
        this.outcome = outcome;
    }

    public static Submission<Long> ofSession(Duration timeout) {
        return new Submission<>(SessionEntry.OPEN, null, null, timeout);
    }

    /** Returns the request to close a session, whose reply is that session's id. */
    public static Submission<Long> ofClose(long session, Duration timeout) {
        return new Submission<>(SessionEntry.CLOSE, new CommandId(session, 1), null, timeout);
    }

    public static Submission<Long> ofFeed(Duration timeout) {
        return new Submission<>(SessionEntry.FEED, null, null, timeout);
    }

    public static <R> Submission<R> of(byte[] command, Duration timeout) {
        return new Submission<>(SessionEntry.COMMAND, null, SessionEntry.withHeadroom(command), timeout);
    }

    public static <R> Submission<R> of(CommandId id, byte[] command, Duration timeout) {
        return new Submission<>(SessionEntry.COMMAND, Objects.requireNonNull(id, "id"),
            SessionEntry.withHeadroom(command), timeout);
    }

    public static <R> Submission<R> inOrder(CommandId id, byte[] command, Duration timeout) {
        return new Submission<>(SessionEntry.ORDERED, Objects.requireNonNull(id, "id"),
            SessionEntry.withHeadroom(command), timeout);
    }

    /** Returns a blank attempt for this member's streams, which {@link #carry} fills in. Loop only. */
    static <R> Submission<R> ofStream() {
        return new Submission<>(SessionEntry.ORDERED, null, null, Long.MAX_VALUE, null);
    }

    /**
     * Makes a blank attempt that of a command, until it is answered or cancelled.
     *
     * @param unnamed the command behind room for its header. Each attempt writes its own, so later ones take a copy
     */
    void carry(CommandId itsId, byte[] unnamed, boolean isFirst, StreamAgent.Receiver<T> itsReceiver) {
        id = itsId;
        command = isFirst ? unnamed : unnamed.clone();
        isFirstAttempt = isFirst;
        receiver = itsReceiver;
    }

    /**
     * Makes a stream's attempt blank again, once its entry has answered it. Returns false for other submissions, and
     * for one that still waits in the queue to be sent again.
     */
    boolean blank() {
        if (outcome != null || sentBytes < entryLength()) {
            return false;
        }
        id = null;
        command = null;
        entry = null;
        received = null;
        routeBytes = 0;
        attempts = 0;
        copies = 0;
        mayBeInSnapshot = false;
        replyBytes = 0;
        STAGE.lazySet(this, WAITING);
        return true;
    }

    @Override
    public void cancel() {
        receiver = null;
    }

    /** Whether it is answered or cancelled. */
    boolean isDone() {
        return outcome == null ? receiver == null : outcome.isDone();
    }

    /** Returns its answer, or null if it waits or was cancelled. */
    SubmitOutcome<T> result() {
        if (outcome == null) {
            return received;
        }
        return outcome.state() == Future.State.SUCCESS ? outcome.resultNow() : null;
    }

    /** The level that must be committed before it is sent. The route itself waits for that of sessions. */
    int level() {
        return switch (operation) {
            case SessionEntry.ORDERED -> Levels.ORDERED_COMMANDS;
            case SessionEntry.FEED -> Levels.FEED;
            case SessionEntry.CLOSE -> Levels.CLOSED_SESSIONS;
            default -> Levels.FIRST;
        };
    }

    /**
     * Whether it is a command that its caller has named, so that the entry of a copy may answer it. A stream cancels
     * its first attempt before it makes a copy, so the ticket is enough to find that one.
     */
    boolean isNamed() {
        return command != null && id != null && !isFirstAttempt;
    }

    boolean usesOwnSession() {
        return command != null && id == null;
    }

    /** The length of its entry, at most. */
    long bytes() {
        return command == null ? SessionEntry.COMMAND_HEADER : command.length;
    }

    int entryLength() {
        return entry.length - entryStart;
    }

    /** Returns whether it may be sent. From the first true on it cannot be rejected. */
    boolean claimForSending() {
        return !isDone() && leaveWaitingFor(SENT) == SENT;
    }

    /** Returns the stage that holds for good: this one, unless another came first. */
    private int leaveWaitingFor(int next) {
        return stage == WAITING && STAGE.compareAndSet(this, WAITING, next) ? next : stage;
    }

    boolean isSent() {
        return stage == SENT;
    }

    /** Ends the wait, unless there is an outcome already. Any thread. */
    void abandon(SubmitOutcome.Reason ifUnsent, SubmitOutcome.Cause ifSent) {
        answer(leaveWaitingFor(WITHDRAWN) == SENT
            ? new SubmitOutcome.Unknown<>(ifSent) : new SubmitOutcome.Rejected<>(ifUnsent));
    }

    @SuppressWarnings("unchecked") // the ticket ties the answer to this submission's entry
    void answer(SubmitOutcome<?> answer) {
        if (outcome != null) {
            outcome.complete((SubmitOutcome<T>) answer);
            wakeWaiter();
        } else if (receiver != null) {
            final StreamAgent.Receiver<T> waiting = receiver;
            receiver = null;
            received = (SubmitOutcome<T>) answer;
            waiting.receive(received, replyBytes);
        }
    }

    private void wakeWaiter() {
        final Thread thread = waiter;
        if (thread != null && thread != Thread.currentThread()) {
            NodeThread.unpark(thread);
        }
    }

    /** Waits for the outcome, in the caller's thread. */
    public SubmitOutcome<T> await(Alarm alarm, Supplier<SubmitOutcome.Reason> obstacle) {
        waiter = Thread.currentThread(); // before the first check: the loop either sees it, or has answered
        final long startNs = System.nanoTime();
        final Alarm.Sleeper sleeper = alarm.enter(timeoutNs);
        for (boolean isFirst = true; !outcome.isDone(); isFirst = false) {
            final long waitedNs = isFirst ? 0 : System.nanoTime() - startNs;
            if (Thread.currentThread().isInterrupted()) {
                abandon(SubmitOutcome.Reason.INTERRUPTED, SubmitOutcome.Cause.INTERRUPTED);
            } else if (waitedNs >= timeoutNs) {
                abandon(obstacle.get(), SubmitOutcome.Cause.TIMEOUT);
            } else if (Thread.currentThread() instanceof ForkJoinWorkerThread) {
                parkInPool(timeoutNs - waitedNs);
            } else {
                sleeper.park(this, timeoutNs - waitedNs);
            }
        }
        sleeper.leave();
        waiter = null;
        return outcome.join();
    }

    /** Parks so that the worker's pool can start another one meanwhile. */
    private void parkInPool(long nanos) {
        final ForkJoinPool.ManagedBlocker blocker = new ForkJoinPool.ManagedBlocker() {
            @Override
            public boolean block() {
                parkUnlessDone(nanos);
                return true;
            }

            @Override
            public boolean isReleasable() {
                return outcome.isDone();
            }
        };
        try {
            ForkJoinPool.managedBlock(blocker);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RejectedExecutionException e) { // the pool may not grow, but the command is under way
            parkUnlessDone(nanos);
        }
    }

    /** Checks the outcome first, since starting a worker may have used up the wake-up. */
    private void parkUnlessDone(long nanos) {
        if (!outcome.isDone()) {
            LockSupport.parkNanos(this, nanos);
        }
    }
}
