package io.balsa.raft;

import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

import io.balsa.raft.SubmitOutcome.Cause;
import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.spi.Causes;
import io.balsa.raft.spi.RaftException;
import org.agrona.BitUtil;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the rules of one {@link CommandStream} without a thread or a clock of its own. It opens a session, numbers the
 * commands, and sends each over a {@link Route} until it is known to be applied. Programs use the stream; this class is
 * for code that brings commands to a member over its own transport.
 *
 * <p>Its owner calls {@link #doWork} from one thread at a time: after each new command or answer, and at
 * {@link #dueNs}. After a failed attempt the agent pauses and sends the first unanswered command alone. Each answer
 * then lets one more be under way. A stream that is idle or has ended releases its session.
 *
 * @param <R> the replies
 * @hidden
 */
@NullMarked
public final class StreamAgent<R extends @Nullable Object> {
    /** The maximum number of commands that a stream has in flight. */
    public static final int WINDOW = 1024;

    private static final long MIN_PAUSE_NS = 1_000_000;
    private static final long MAX_PAUSE_NS = 64 * MIN_PAUSE_NS;
    private static final long NEVER = Long.MAX_VALUE;

    private final Route<R> route;
    private final int headerBytes;
    private final int maxCommandBytes;
    /** The flow control: it bounds how many commands are accepted, and how many of them are in flight. */
    private final StreamWindow limits;
    private final StreamSession session;
    /** The accepted commands that have no sequence yet. Any thread adds to it. */
    private final Queue<Command> arrivals = new ConcurrentLinkedQueue<>();
    /**
     * A ring buffer of the commands with sequences from {@link #firstUnanswered} up to, but excluding,
     * {@code nextSequence}.
     */
    private final @Nullable Command[] numbered;
    /** Whether new commands are rejected. Earlier ones are still sent until {@code ended} is set. */
    private volatile boolean closed;
    private volatile boolean ended;
    private volatile Optional<RaftException> failure = Optional.empty();

    /** The lowest sequence that is not known to be applied, even if its caller has timed out. */
    private long firstUnanswered = 1;
    /** The next sequence to send. A retry moves it back. */
    private long firstUnsent = 1;
    private long nextSequence = 1;
    /** The time that the latest {@code doWork} was given. */
    private long cycleNs;
    /** The length of the latest backoff; 0 after a success. */
    private long pauseNs;
    /** The time at which the backoff ends and sending may resume. */
    private long resumeNs;
    /** A lower bound on the deadlines of all waiting callers. */
    private long timeoutDueNs = NEVER;

    /**
     * Brings a stream's requests to any member. Each future must complete in the end, at once or on the owner's thread.
     * A failed future ends the stream with its message, for a refusal that no repetition can cure. The agent cancels
     * the futures whose outcomes it no longer needs.
     *
     * @param <R> the replies
     * @hidden
     */
    public interface Route<R extends @Nullable Object> {
        /** Asks for a session, as {@link RaftNode#openSession} does. {@code NOT_UPGRADED} ends the stream. */
        CompletableFuture<SubmitOutcome<Long>> openSession();

        /** Returns {@link RaftNode#foundingTrouble}, which explains a {@code NOT_UPGRADED}. The default is empty. */
        default Optional<String> foundingTrouble() {
            return Optional.empty();
        }

        /** Sends {@code command} once, as {@link RaftNode#submitInOrder} does. The route must not change the array. */
        CompletableFuture<SubmitOutcome<R>> submit(CommandId id, byte[] command);

        /**
         * Closes a session, as {@link RaftNode#closeSession} does. {@code NOT_UPGRADED}, the default, says that the
         * session stays open. No outcome of this request ends the stream.
         */
        default CompletableFuture<? extends SubmitOutcome<?>> closeSession(long session) {
            return CompletableFuture.completedFuture(new SubmitOutcome.Rejected<>(Reason.NOT_UPGRADED));
        }

        /**
         * Returns the encoded length of the reply with which a future of {@code submit} has just completed. With the
         * default, 0, large replies leave the window as it is.
         */
        default int replyBytes() {
            return 0;
        }
    }

    /**
     * Carries a stream's commands without a future for each attempt. The agent calls {@link #submit} only to repeat an
     * applied command for the sake of its session.
     *
     * @param <R> the replies
     * @hidden
     */
    public interface DirectRoute<R extends @Nullable Object> extends Route<R> {
        /** Returns how many bytes the agent leaves free before each command, so that the route needs no copy. */
        default int headerBytes() {
            return 0;
        }

        /**
         * Sends a command once. Unless the attempt is cancelled, the receiver gets one answer, at once or on the
         * owner's thread.
         *
         * @param bytes the command after a prefix of {@link #headerBytes} bytes, which the route may write. All
         *     attempts at a command get the same array
         */
        Attempt send(CommandId id, byte[] bytes, Receiver<R> receiver);
    }

    /**
     * One attempt at a command, as its route holds it. The agent forgets it when it is answered or cancelled.
     *
     * @hidden
     */
    public interface Attempt {
        /** Cancels the attempt. Only the owner's thread calls it. */
        void cancel();
    }

    /**
     * Takes the answer to an attempt.
     *
     * @param <R> the replies
     * @hidden
     */
    public interface Receiver<R extends @Nullable Object> {
        /** Takes the outcome, and the encoded length of its reply or 0. */
        void receive(SubmitOutcome<R> outcome, int replyBytes);
    }

    /** Tracks one command. It takes the route's answer, and is the task that completes the caller's future. */
    private final class Command implements Receiver<R>, Runnable {
        /** The command's bytes, after a prefix of {@link #headerBytes} bytes for the route. */
        final byte[] bytes;
        /** How much of the window the command occupies; a long one takes several places. */
        final int places;
        final long timeoutNs;
        /** What remains of the caller's {@code timeoutNs} after its wait for places in the window. */
        final long leftNs;
        final CompletableFuture<SubmitOutcome<R>> future = new CompletableFuture<>();
        /** The executor that completes {@code future}, or null to complete it on the thread that has the outcome. */
        final @Nullable Executor futures;
        /** The time of the cycle in which the command got its sequence. */
        long takenNs;
        /** Whether the latest attempt is unanswered. It tells {@code send} whether the answer came at once. */
        boolean lacksAnswer;
        boolean isApplied;
        /** The attempt in flight, or null. */
        private @Nullable Attempt attempt;
        /** The caller's outcome, which may still be on its way to the future. */
        private @Nullable SubmitOutcome<R> told;

        Command(byte[] bytes, int places, long timeoutNs, long leftNs, @Nullable Executor futures) {
            this.bytes = bytes;
            this.places = places;
            this.timeoutNs = timeoutNs;
            this.leftNs = leftNs;
            this.futures = futures;
        }

        /** Returns {@code takenNs + leftNs}, or {@code NEVER} if that overflows. */
        long deadlineNs() {
            return takenNs + Math.min(leftNs, NEVER - takenNs);
        }

        /**
         * Returns whether the caller still awaits an outcome. Cancelling {@code future} ends the wait only if
         * {@code futures} is null. So a closed {@code CommandStream} still sends a command whose future was cancelled.
         */
        boolean isWaitedFor() {
            return told == null && (futures != null || !future.isDone());
        }

        /** Passes the answer to {@code onAnswer}, unless the stream has ended. Whatever that throws ends the stream. */
        @Override
        public void receive(SubmitOutcome<R> outcome, int replyBytes) {
            if (ended) {
                return;
            }
            try {
                onAnswer(this, outcome, replyBytes);
            } catch (RuntimeException | Error e) { // the route also serves other callers
                stopForLostAnswer(e);
            }
        }

        /**
         * Gives the caller its outcome through {@code futures}, or on this thread if that is null or refuses the task.
         * Returns false, and does nothing, unless {@code isWaitedFor}.
         */
        boolean tell(SubmitOutcome<R> outcome) {
            if (!isWaitedFor()) {
                return false;
            }
            told = outcome;
            if (futures == null) {
                run();
            } else {
                try {
                    futures.execute(this);
                } catch (RejectedExecutionException | OutOfMemoryError noThread) {
                    run();
                }
            }
            return true;
        }

        /** Completes {@code future} with the outcome that {@code tell} has stored in {@code told}. */
        @Override
        public void run() {
            future.complete(Objects.requireNonNull(told));
        }
    }

    /**
     * Makes the agent of a new stream. It uses the route from the first command on.
     *
     * @param window          the most commands under way, 1 to {@link #WINDOW}
     * @param maxCommandBytes longer commands are rejected
     */
    public StreamAgent(Route<R> route, int window, int maxCommandBytes) {
        this(route, window, maxCommandBytes, StreamSession.NONE);
    }

    /** Makes the agent of a stream that begins with this session, which is open and has had no command. */
    @SuppressWarnings("unchecked") // the array stays within this class
    public StreamAgent(Route<R> route, int window, int maxCommandBytes, long session) {
        if (window < 1 || window > WINDOW) {
            throw new IllegalArgumentException("window: 1 to " + WINDOW + " commands, not " + window);
        }
        this.route = Objects.requireNonNull(route, "route");
        headerBytes = route instanceof DirectRoute<R> direct ? direct.headerBytes() : 0;
        this.maxCommandBytes = maxCommandBytes;
        limits = new StreamWindow(window);
        this.session = new StreamSession(route::openSession,
            (id, bytes) -> route.submit(id, Arrays.copyOfRange(bytes, headerBytes, bytes.length)),
            route::closeSession, session);
        numbered = (Command[]) new StreamAgent<?>.Command[BitUtil.findNextPositivePowerOfTwo(window)];
    }

    /**
     * Returns a {@code CommandStream} that encodes commands and submits them to this agent. While the window is full, a
     * caller blocks for up to its timeout if {@code mayWait} is true, and is otherwise rejected as {@code OVERLOADED}.
     *
     * @param wake    makes the owner call {@link #doWork} soon
     * @param futures completes the callers' futures
     * @param mayWait whether the calling thread may wait for the owner
     */
    public <C> CommandStream<C, R> forCallers(Function<? super C, byte[]> encoder, Runnable wake, Executor futures,
                                              BooleanSupplier mayWait) {
        return new CommandStream<>() {
            @Override
            public CompletableFuture<SubmitOutcome<R>> submitAsync(C command, Duration timeout) {
                final byte[] bytes = encoder.apply(Objects.requireNonNull(command, "command"));
                final boolean waitsForRoom = mayWait.getAsBoolean();
                final CompletableFuture<SubmitOutcome<R>> outcome = submit(bytes, timeout, waitsForRoom, futures);
                if (!waitsForRoom || !outcome.isDone()) { // under overload most callers wait in vain, and bring no work
                    wake.run();
                }
                return outcome;
            }

            @Override
            public Optional<String> failure() {
                return StreamAgent.this.failure();
            }

            @Override
            public Optional<RaftException> failureCause() {
                return failure;
            }

            @Override
            public void close() {
                closed = true;
                wake.run();
            }
        };
    }

    /**
     * Takes a copy of a command, or rejects it at once, as when the window is full. Any thread.
     *
     * @return completes on the owner's thread, as {@link CommandStream#submitAsync} describes
     */
    public CompletableFuture<SubmitOutcome<R>> submit(byte[] command, Duration timeout) {
        return submit(command, timeout, false, null);
    }

    /**
     * Queues a copy of {@code bytes} in {@code arrivals}, or rejects the command. With {@code waitsForRoom}, a full
     * window blocks the caller for up to {@code timeout}. If {@code futures} is null, the thread that has the outcome
     * completes the future.
     */
    private CompletableFuture<SubmitOutcome<R>> submit(byte[] bytes, Duration timeout, boolean waitsForRoom,
                                                       @Nullable Executor futures) {
        final long timeoutNs = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        long leftNs = timeoutNs;
        if (bytes.length > maxCommandBytes || closed) {
            return rejected(closed ? Reason.STOPPED : Reason.TOO_LARGE);
        }
        final byte[] copy = new byte[headerBytes + bytes.length];
        System.arraycopy(bytes, 0, copy, headerBytes, bytes.length);
        final int needed = limits.placesFor(bytes.length);
        if (!limits.take(needed, waitsForRoom && limits.holdsToRoom(timeoutNs))) {
            if (!waitsForRoom) {
                return rejected(Reason.OVERLOADED);
            }
            final long startNs = System.nanoTime();
            try {
                if (!limits.await(needed, leftNs)) {
                    return rejected(Reason.OVERLOADED);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return rejected(Reason.INTERRUPTED);
            }
            leftNs = Math.max(0, leftNs - (System.nanoTime() - startNs));
        }
        final Command command = new Command(copy, needed, timeoutNs, leftNs, futures);
        arrivals.add(command);
        if (ended) { // read after the add: either the end sees this command, or this thread sees the end
            rejectArrivals();
            final SubmitOutcome<R> told = command.told;
            if (told != null) { // the caller sees a rejection at once
                command.future.complete(told);
            }
        }
        return command.future;
    }

    /** Returns a future that is already completed with a rejection for {@code reason}. */
    private CompletableFuture<SubmitOutcome<R>> rejected(Reason reason) {
        return CompletableFuture.completedFuture(new SubmitOutcome.Rejected<>(reason));
    }

    /** Rejects new commands. The stream ends once each earlier one has an outcome. Any thread. */
    public void close() {
        closed = true;
    }

    /**
     * Closes the stream as {@code close()} does, and records {@code reason} as its failure. If the stream is closed
     * already, the call does nothing. Only the owner's thread calls it.
     */
    public void close(String reason) {
        if (!closed) {
            close(new RaftException(reason));
        }
    }

    /**
     * Closes the stream as {@link #close(String)} does, with {@code reason} as its {@link CommandStream#failureCause}.
     */
    public void close(RaftException reason) {
        if (!closed) {
            failure = Optional.of(reason);
            closed = true;
        }
    }

    /** Returns whether the stream has ended, so that all its commands have outcomes. Any thread. */
    public boolean hasEnded() {
        return ended;
    }

    /**
     * Returns whether the stream has ended and has released its session, or has tried that for ten seconds. An owner
     * that drops it earlier may leave the session to expire. Only the owner's thread calls it.
     */
    public boolean hasLeft() {
        return ended && !session.isBusy();
    }

    /** Returns why the stream has failed, or empty; see {@link CommandStream#failure}. Any thread may call it. */
    public Optional<String> failure() {
        return failure.map(RaftException::getMessage);
    }

    /**
     * Numbers new commands, sends what is due, and answers the callers whose time is over. It also opens and releases
     * the session, and ends a closed stream once no caller waits.
     *
     * @param nowNs the time of one monotonic clock, never negative
     * @return how much was done; 0 means idle
     */
    public int doWork(long nowNs) {
        cycleNs = nowNs;
        int work = session.doWork(nowNs, firstUnanswered == nextSequence); // before a command that follows an idle time
        if (ended) {
            return work;
        }
        final boolean wasClosed = closed; // read first, so that all commands from before the close are taken
        work += numberArrivals() + limits.adjust(nowNs);
        if (nowNs >= resumeNs && firstUnsent < nextSequence) {
            work += session.isReady() ? send() : prepareSession();
        }
        if (nowNs >= timeoutDueNs) {
            work += answerOverdue();
        }
        if (wasClosed && !ended && !hasWaitingCaller()) {
            end(failure, new SubmitOutcome.Unknown<>(Cause.STOPPED));
            work++;
        }
        return work;
    }

    /** Returns when {@link #doWork} is due without a new command or answer, or {@link Long#MAX_VALUE}. */
    public long dueNs() {
        if (ended || firstUnanswered == nextSequence) {
            return session.dueNs();
        }
        final long dueNs = session.isBusy() ? Math.min(session.dueNs(), timeoutDueNs) : timeoutDueNs;
        return resumeNs > cycleNs ? Math.min(resumeNs, dueNs) : dueNs;
    }

    /**
     * Ends the stream at once: its unanswered commands are {@code Unknown}, or rejected if {@code doWork} has not
     * numbered them yet. Only the owner's thread calls it, and a second call has no effect.
     */
    public void stop(String reason) {
        stop(new RaftException(reason));
    }

    /** Ends the stream as {@link #stop(String)} does, with {@code reason} as its {@link CommandStream#failureCause}. */
    public void stop(RaftException reason) {
        end(Optional.of(reason), new SubmitOutcome.Unknown<>(Cause.STOPPED));
    }

    /**
     * Cancels the attempts from {@code sequence} on, so that {@code doWork} sends those commands again without a new
     * backoff. A route calls it when a member has answered the commands before {@code sequence}, and has taken no more
     * for now. Only the owner's thread calls it.
     */
    public void repeatFrom(long sequence) {
        final long first = Math.max(sequence, firstUnanswered);
        cancelAttempts(first);
        firstUnsent = Math.min(firstUnsent, first);
    }

    /**
     * Moves {@code arrivals} into the ring buffer under the next sequences, and returns how many it moved. Their
     * deadlines count from {@code cycleNs}, and may lower {@code timeoutDueNs}.
     */
    private int numberArrivals() {
        int taken = 0;
        for (Command command = arrivals.poll(); command != null; command = arrivals.poll()) {
            command.takenNs = cycleNs;
            timeoutDueNs = Math.min(timeoutDueNs, command.deadlineNs());
            numbered[slotOf(nextSequence++)] = command;
            taken++;
        }
        return taken;
    }

    /** Returns the index in the ring buffer {@code numbered} at which {@code sequence} belongs. */
    private int slotOf(long sequence) {
        return (int) sequence & (numbered.length - 1);
    }

    /** Returns the command with this sequence, which must be in {@code numbered}. */
    private Command at(long sequence) {
        return Objects.requireNonNull(numbered[slotOf(sequence)]);
    }

    /**
     * Asks to open or confirm the session and returns 1, or returns 0 while an earlier request about the session is
     * unanswered. To confirm that the session is still open, the stream repeats its last applied command. The answer
     * {@code NOT_UPGRADED} ends the stream; other unsuccessful outcomes lead to a pause and a retry.
     */
    private int prepareSession() {
        if (session.isBusy()) {
            return 0;
        }
        limits.onNewSession();
        whenAnswered(session.prepare(), outcome -> {
            if (session.onPrepared(outcome)) {
                pauseNs = 0;
            } else if (outcome instanceof SubmitOutcome.Rejected<?> no && no.reason() == Reason.NOT_UPGRADED) {
                fail(route.foundingTrouble().orElse("a stream needs a group of level 5: run this version on all"
                    + " members, then ask for Change.upgrade() or `member upgrade`"),
                    new SubmitOutcome.Rejected<>(Reason.NOT_UPGRADED));
            } else {
                backOff();
            }
        });
        return 1;
    }

    /**
     * Sends the unapplied commands from {@code firstUnsent} on, as far as {@code limits} and the backoff allow. Returns
     * how many it sent.
     */
    private int send() {
        int sent = 0;
        while (!ended && cycleNs >= resumeNs
            && firstUnsent < Math.min(nextSequence, firstUnanswered + limits.maxSent())) {
            final long sequence = firstUnsent++;
            final Command command = at(sequence);
            if (!command.isApplied) {
                command.lacksAnswer = true;
                final Attempt attempt = startAttempt(session.name(sequence, firstUnanswered), command);
                command.attempt = command.lacksAnswer ? attempt : null; // the answer may have come at once
                sent++;
            }
        }
        return sent;
    }

    /**
     * Sends {@code command} once, and returns the handle that cancels it. The answer may be handled before this
     * returns.
     */
    private Attempt startAttempt(CommandId id, Command command) {
        if (route instanceof DirectRoute<R> direct) {
            return direct.send(id, command.bytes, command);
        }
        final CompletableFuture<SubmitOutcome<R>> request = route.submit(id, command.bytes);
        whenAnswered(request, outcome -> onAnswer(command, outcome, route.replyBytes()));
        return () -> request.completeExceptionally(new Cancelled());
    }

    /** Cancels a future without the stack trace that {@code cancel} makes for each. */
    @SuppressWarnings("serial") // never serialized
    private static final class Cancelled extends CancellationException {
        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }

    /**
     * Passes the result of {@code request} to {@code action}, unless the request was cancelled or the stream has ended.
     * A failure of either ends the stream.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the action handles both kinds of result
    private <T> void whenAnswered(CompletableFuture<T> request, Consumer<T> action) {
        request.handle((answer, thrown) -> {
            if (ended || request.isCancelled()) {
                return false;
            }
            if (thrown == null) {
                try {
                    action.accept(answer);
                } catch (RuntimeException | Error e) { // the future would swallow it, and the stream stand still
                    stopForLostAnswer(e);
                }
            } else {
                final Throwable refusal = thrown instanceof CompletionException ? thrown.getCause() : thrown;
                if (refusal == null || refusal.getMessage() == null) {
                    stop(Causes.of(thrown));
                } else {
                    stop(refusal instanceof RaftException own ? own : new RaftException(refusal.getMessage(), refusal));
                }
            }
            return true;
        });
    }

    /** Ends the stream because the handling of an answer threw {@code e}. */
    private void stopForLostAnswer(Throwable e) {
        stop("the stream could not take an answer (" + e + "): read the state and open another stream");
    }

    /**
     * Handles the outcome of one attempt. {@code Applied} and {@code REPLY_GONE} count as applied,
     * {@code SESSION_EXPIRED} and {@code TOO_LARGE} end the stream, and all others lead to {@code goBack}.
     */
    private void onAnswer(Command command, SubmitOutcome<R> outcome, int replyBytes) {
        command.lacksAnswer = false;
        command.attempt = null;
        if (outcome instanceof SubmitOutcome.Applied || isUnknown(outcome, Cause.REPLY_GONE)) {
            onApplied(command, outcome, replyBytes);
        } else if (isUnknown(outcome, Cause.SESSION_EXPIRED)) {
            // Another session would not know which of the unanswered commands were applied.
            session.forget();
            fail("the stream's session has expired: read the state and open another stream, and raise the"
                + " SessionLimits if this happens often", outcome);
        } else if (outcome instanceof SubmitOutcome.Rejected<R> no && no.reason() == Reason.TOO_LARGE) {
            final int length = command.bytes.length - headerBytes;
            stop("a member refused a command of " + length + " bytes, which ends the stream: read the"
                + " state and open another stream, with shorter commands or a larger maxCommandBytes");
        } else {
            goBack(); // also after a rejection, since an earlier copy may be under way
        }
    }

    private static boolean isUnknown(SubmitOutcome<?> outcome, Cause cause) {
        return outcome instanceof SubmitOutcome.Unknown<?> unknown && unknown.cause() == cause;
    }

    /**
     * Marks {@code command} as applied and gives its caller {@code outcome}, even if earlier commands are unanswered.
     * It also resets {@code pauseNs}, reports the reply to {@code limits}, and advances {@code firstUnanswered} past
     * the applied commands, which it reports to {@code session} and whose places it frees.
     */
    private void onApplied(Command command, SubmitOutcome<R> outcome, int replyBytes) {
        command.isApplied = true;
        pauseNs = 0;
        limits.onReply(replyBytes, !(outcome instanceof SubmitOutcome.Applied));
        while (firstUnanswered < nextSequence && at(firstUnanswered).isApplied) {
            final Command first = at(firstUnanswered);
            session.onApplied(firstUnanswered, first.bytes);
            numbered[slotOf(firstUnanswered++)] = null;
            limits.onAnswered(first.places, first.takenNs, first.timeoutNs);
        }
        firstUnsent = Math.max(firstUnsent, firstUnanswered);
        command.tell(outcome);
    }

    /**
     * Cancels all attempts in flight, and retries from {@code firstUnanswered} after a backoff, at first with one
     * command in flight. The later commands must be sent again because the group skips every command that follows a
     * missing one.
     */
    private void goBack() {
        repeatFrom(firstUnanswered);
        limits.onFailure();
        backOff();
    }

    /** Cancels the attempts in flight from sequence {@code first} on, and leaves {@code firstUnsent} unchanged. */
    private void cancelAttempts(long first) {
        for (long sequence = first; sequence < firstUnsent; sequence++) {
            final Command command = at(sequence);
            if (command.attempt != null) {
                command.attempt.cancel();
                command.attempt = null;
            }
        }
    }

    /** Doubles the backoff, within its bounds, and delays sending until {@code resumeNs}. It does not block. */
    private void backOff() {
        pauseNs = Math.clamp(2 * pauseNs, MIN_PAUSE_NS, MAX_PAUSE_NS);
        resumeNs = cycleNs + pauseNs;
    }

    /**
     * Gives {@code Unknown(TIMEOUT)} to the callers whose deadline has passed. Their commands are still sent, since the
     * later ones depend on them. Recomputes {@code timeoutDueNs}, and returns how many callers it answered.
     */
    private int answerOverdue() {
        int answered = 0;
        timeoutDueNs = NEVER;
        for (long sequence = firstUnanswered; sequence < nextSequence && !ended; sequence++) {
            final Command command = at(sequence);
            if (command.deadlineNs() > cycleNs) {
                timeoutDueNs = Math.min(timeoutDueNs, command.deadlineNs());
            } else if (command.tell(new SubmitOutcome.Unknown<>(Cause.TIMEOUT))) {
                answered++;
            }
        }
        return answered;
    }

    /** Returns whether a caller still awaits the outcome of a command in {@code numbered}. */
    private boolean hasWaitingCaller() {
        for (long sequence = firstUnanswered; sequence < nextSequence; sequence++) {
            if (at(sequence).isWaitedFor()) {
                return true;
            }
        }
        return false;
    }

    /** Ends the stream as {@code end} does, with a failure whose message is {@code reason}. */
    private void fail(String reason, SubmitOutcome<R> unanswered) {
        end(Optional.of(new RaftException(reason)), unanswered);
    }

    /**
     * Ends the stream, once, with {@code reason} as its failure. It cancels all attempts and begins to release the
     * session. Waiting callers get {@code unanswered} if their command has a sequence, and otherwise a rejection.
     */
    private void end(Optional<RaftException> reason, SubmitOutcome<R> unanswered) {
        if (ended) {
            return;
        }
        failure = reason;
        closed = true;
        ended = true;
        cancelAttempts(firstUnanswered);
        session.end(cycleNs);
        limits.releaseFreed();
        while (firstUnanswered < nextSequence) {
            final Command command = at(firstUnanswered);
            numbered[slotOf(firstUnanswered++)] = null;
            limits.release(command.places);
            command.tell(unanswered);
        }
        rejectArrivals();
    }

    /** Rejects the commands in {@code arrivals} as {@code STOPPED}, and frees their places. Any thread. */
    private void rejectArrivals() {
        for (Command command = arrivals.poll(); command != null; command = arrivals.poll()) {
            limits.release(command.places);
            command.tell(new SubmitOutcome.Rejected<>(Reason.STOPPED));
        }
    }
}
