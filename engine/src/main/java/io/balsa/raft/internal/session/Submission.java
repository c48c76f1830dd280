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

/**
 * Holds one submitted command, or one request about a session or the feed. Only the loop writes the mutable fields,
 * except for {@code stage} and {@code waiter}.
 *
 * <p>An <i>attempt</i> is one submission of a command of an ordered stream. The member's <i>own session</i> carries the
 * commands that come without an id. The <i>feed</i> gives consumers the committed commands.
 */
public final class Submission<T> implements StreamAgent.Attempt {
    private static final int WAITING = 0;
    private static final int SENT = 1;
    private static final int WITHDRAWN = 2;
    @SuppressWarnings("rawtypes") // a class literal has no type arguments
    private static final AtomicIntegerFieldUpdater<Submission> STAGE =
        AtomicIntegerFieldUpdater.newUpdater(Submission.class, "stage");

    /** The operation code of its {@link SessionEntry}. */
    final byte operation;
    /** The command, preceded by room for its header. It is null for the other requests. */
    byte[] command;
    /**
     * The caller's id for the command, or null if the member's own session supplies the id. A request to close uses
     * only the id's session.
     */
    CommandId id;
    final long timeoutNs;
    /** Null for an attempt at a stream's command, which answers its {@link #receiver}. */
    public final CompletableFuture<SubmitOutcome<T>> outcome;
    /** Null once the attempt is answered or cancelled. */
    private StreamAgent.Receiver<T> receiver;
    /** The outcome that was passed to {@code receiver}, or null if there is none. */
    private SubmitOutcome<T> received;
    /** True for a stream's first attempt at a sequence. */
    private boolean isFirstAttempt;
    /**
     * Changes once for a request, from {@code WAITING} to {@code SENT} or {@code WITHDRAWN}. This decides the race
     * between the loop, which sends, and a caller that gives up.
     */
    private volatile int stage;
    /** The thread in {@link #await}, or null. It parks by itself, which costs less than waiting in the future. */
    private volatile Thread waiter;

    /**
     * True if it does not count against the bounds of {@code SubmissionQueue}. That holds for a stream's attempts,
     * which the stream's window bounds, for its requests about its session, and for the request to close the member's
     * own session.
     */
    boolean bypassesQueue;
    /** The time at which the loop admitted it. */
    long takenNs;
    /** Identifies its entry among those of this run of the member. */
    long ticket;
    /** The member's own session when {@link #entry} was made. */
    long session;
    /** The origin in its entry's header: the id of this run of the member, or the own session in a short header. */
    long origin;
    /** The entry reaches from {@link #entryStart} to the end of this array. */
    byte[] entry;
    int entryStart;
    /** Counts the bytes of {@code entry} that were sent since it was last scheduled. */
    int sentBytes;
    /** True while it counts towards {@link PendingSubmissions#sent()}. */
    boolean isCountedAsSent;
    /** The value of {@link LeaderRoute#forwardedBytes} after the route last took bytes of {@code entry}. */
    long routeBytes;
    /** When the entry was last known to be on its way to the leader. */
    long sentNs;
    /**
     * Counts how often the entry was rescheduled as overdue since the route last changed, for the backoff. It is
     * unrelated to a stream's attempts.
     */
    int attempts;
    /** How often the whole entry was sent, to whichever leader. */
    int copies;
    /**
     * The leader's last index when the entry became overdue, or {@code Long.MAX_VALUE}. The entry is repeated only once
     * that index is applied.
     */
    long backlogIndex;
    /** Whether a snapshot may cover its entry, which this member then never saw. */
    boolean mayBeInSnapshot;
    /** The length of the encoded reply, set before the outcome is complete; 0 where there is none. */
    int replyBytes;
    /** Its neighbours in {@link PendingSubmissions}. */
    Submission<?> earlier;
    Submission<?> later;
    /** The next pending submission whose ticket falls into the same hash bucket. */
    Submission<?> nextInBucket;
    /** The next older pending submission whose id has the same hash. */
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

    /** Returns the request to open a session, whose reply is the session's id. */
    public static Submission<Long> ofSession(Duration timeout) {
        return new Submission<>(SessionEntry.OPEN, null, null, timeout);
    }

    /** Returns the request to close a session, whose reply is that session's id. */
    public static Submission<Long> ofClose(long session, Duration timeout) {
        return new Submission<>(SessionEntry.CLOSE, new CommandId(session, 1), null, timeout);
    }

    /** Returns the request to enable the feed, whose reply is the index after which the feed is known. */
    public static Submission<Long> ofFeed(Duration timeout) {
        return new Submission<>(SessionEntry.FEED, null, null, timeout);
    }

    /** Returns a submission of a copy of {@code command} in the member's own session. */
    public static <R> Submission<R> of(byte[] command, Duration timeout) {
        return new Submission<>(SessionEntry.COMMAND, null, SessionEntry.withHeadroom(command), timeout);
    }

    /** Returns a submission of a copy of {@code command} under the caller's {@code id}. */
    public static <R> Submission<R> of(CommandId id, byte[] command, Duration timeout) {
        return new Submission<>(SessionEntry.COMMAND, Objects.requireNonNull(id, "id"),
            SessionEntry.withHeadroom(command), timeout);
    }

    /** Returns a submission whose command is applied only if the preceding sequence of its session was applied. */
    public static <R> Submission<R> inOrder(CommandId id, byte[] command, Duration timeout) {
        return new Submission<>(SessionEntry.ORDERED, Objects.requireNonNull(id, "id"),
            SessionEntry.withHeadroom(command), timeout);
    }

    /**
     * Returns an empty attempt for this member's streams, which {@link #carry} fills in. Only the loop thread calls it.
     */
    static <R> Submission<R> ofStream() {
        return new Submission<>(SessionEntry.ORDERED, null, null, Long.MAX_VALUE, null);
    }

    /**
     * Loads a command into this empty attempt, which reports its outcome to {@code itsReceiver}. The array
     * {@code unnamed} holds the command after room for its header. {@code isFirst} says that this is the stream's first
     * attempt at the sequence of {@code itsId}. That attempt writes its header into {@code unnamed}, and the others
     * copy the array.
     */
    void carry(CommandId itsId, byte[] unnamed, boolean isFirst, StreamAgent.Receiver<T> itsReceiver) {
        id = itsId;
        command = isFirst ? unnamed : unnamed.clone();
        isFirstAttempt = isFirst;
        receiver = itsReceiver;
    }

    /**
     * Resets a stream's answered attempt for reuse, and returns true. Returns false, and changes nothing, for other
     * submissions and for an attempt that is still queued to be sent again. It does not check that the attempt is
     * answered; the caller must.
     */
    boolean tryReset() {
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

    /**
     * Drops the receiver of a stream's attempt, which is then done; an entry that was sent may still be applied. Has no
     * effect on a submission with a future.
     */
    @Override
    public void cancel() {
        receiver = null;
    }

    /** Returns whether this submission is answered or cancelled. */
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

    /**
     * Returns the feature level that must be committed before this submission is sent. For a plain command or a request
     * to open a session that is {@code Levels.FIRST}, since the route itself waits for the level of sessions.
     */
    int level() {
        return switch (operation) {
            case SessionEntry.ORDERED -> Levels.ORDERED_COMMANDS;
            case SessionEntry.FEED -> Levels.FEED;
            case SessionEntry.CLOSE -> Levels.CLOSED_SESSIONS;
            default -> Levels.FIRST;
        };
    }

    /**
     * Returns whether this command has its caller's {@code CommandId}, so that a duplicate's entry may answer it.
     * Returns false for a stream's first attempt: the stream cancels it before making a duplicate, so the ticket is
     * enough to find it.
     */
    boolean isNamed() {
        return command != null && id != null && !isFirstAttempt;
    }

    /** Returns whether this is a command without a caller's id, which the member's own session therefore carries. */
    boolean usesOwnSession() {
        return command != null && id == null;
    }

    /** Returns an upper bound on the length of the entry. */
    long bytes() {
        return command == null ? SessionEntry.COMMAND_HEADER : command.length;
    }

    int entryLength() {
        return entry.length - entryStart;
    }

    /**
     * Moves {@code stage} to {@code SENT} and returns true, unless the submission is done or withdrawn. After that,
     * {@link #abandon} reports an unknown outcome instead of a rejection. A repeated claim succeeds too, until the
     * submission is done.
     */
    boolean claimForSending() {
        return !isDone() && leaveWaitingFor(SENT) == SENT;
    }

    /** Sets {@code stage} to {@code next} atomically if it is still {@code WAITING}. Returns the resulting stage. */
    private int leaveWaitingFor(int next) {
        return stage == WAITING && STAGE.compareAndSet(this, WAITING, next) ? next : stage;
    }

    /** Returns whether {@link #claimForSending} has succeeded, so that the command may take effect. */
    boolean isSent() {
        return stage == SENT;
    }

    /**
     * Returns whether {@link #abandon} came before any claim for sending. The submission may not be done yet, since
     * the thread that withdraws it completes it in a second step.
     */
    boolean isWithdrawn() {
        return stage == WITHDRAWN;
    }

    /**
     * Completes the submission as rejected with {@code ifUnsent}, or as unknown with {@code ifSent} if it was claimed
     * for sending. An earlier outcome stays. Any thread may call it, but only the loop for a stream's attempt.
     */
    void abandon(SubmitOutcome.Reason ifUnsent, SubmitOutcome.Cause ifSent) {
        answer(leaveWaitingFor(WITHDRAWN) == SENT
            ? new SubmitOutcome.Unknown<>(ifSent) : new SubmitOutcome.Rejected<>(ifUnsent));
    }

    /**
     * Completes the future or calls the receiver, unless the submission is done already. It also wakes the thread in
     * {@code await}.
     */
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

    /** Unparks {@code waiter}, unless it is null or the calling thread. A node's thread may defer the wake-up. */
    private void wakeWaiter() {
        final Thread thread = waiter;
        if (thread != null && thread != Thread.currentThread()) {
            NodeThread.unpark(thread);
        }
    }

    /**
     * Blocks until there is an outcome, and returns it. A timeout or an interrupt abandons the submission, and the
     * interrupt flag stays set. If it times out unsent, {@code rejectionReason} supplies the reason. The timeout counts
     * from this call. Only one thread may wait, and only for a submission with a future.
     */
    public SubmitOutcome<T> await(Alarm alarm, Supplier<SubmitOutcome.Reason> rejectionReason) {
        waiter = Thread.currentThread(); // before the first check: the loop either sees it, or has answered
        final long startNs = System.nanoTime();
        final Alarm.Sleeper sleeper = alarm.enter(timeoutNs);
        for (boolean isFirst = true; !outcome.isDone(); isFirst = false) {
            final long waitedNs = isFirst ? 0 : System.nanoTime() - startNs;
            if (Thread.currentThread().isInterrupted()) {
                abandon(SubmitOutcome.Reason.INTERRUPTED, SubmitOutcome.Cause.INTERRUPTED);
            } else if (waitedNs >= timeoutNs) {
                abandon(rejectionReason.get(), SubmitOutcome.Cause.TIMEOUT);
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

    /** Parks a fork-join worker for up to {@code nanos}, and lets its pool start another worker meanwhile. */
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

    /** Parks for up to {@code nanos} unless the outcome is there: starting a worker may have used up the wake-up. */
    private void parkUnlessDone(long nanos) {
        if (!outcome.isDone()) {
            LockSupport.parkNanos(this, nanos);
        }
    }
}
