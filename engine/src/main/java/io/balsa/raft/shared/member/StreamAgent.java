package io.balsa.raft.shared.member;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.internal.session.OrderedStream;
import io.balsa.raft.internal.session.Submission;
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
 */
@NullMarked
public final class StreamAgent<R extends @Nullable Object> {
    /** The maximum number of commands that a stream has in flight. */
    public static final int WINDOW = OrderedStream.WINDOW;

    private final Route<R> route;
    private final int headerBytes;
    private final OrderedStream<R> stream;
    /** A ring buffer of the commands that have had an attempt and are not applied yet, by sequence. */
    private final @Nullable Sent[] sent;

    /**
     * Brings a stream's requests to any member. Each future must complete in the end, at once or on the owner's thread.
     * A failed future ends the stream with its message, for a refusal that no repetition can cure. The agent cancels
     * the futures whose outcomes it no longer needs.
     *
     * @param <R> the replies
     */
    public interface Route<R extends @Nullable Object> {
        /** Asks for a session, as {@link RaftNode#openSession} does. {@code NOT_UPGRADED} ends the stream. */
        CompletableFuture<SubmitOutcome<Long>> openSession();

        /** Returns {@link MemberAccess#foundingTrouble}, which explains a {@code NOT_UPGRADED}; by default empty. */
        default Optional<String> foundingTrouble() {
            return Optional.empty();
        }

        /** Sends {@code command} once, as {@link MemberAccess#submitInOrder} does, and leaves the array as it is. */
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

    /** One attempt at a command, as its route holds it. The agent forgets it when it is answered or cancelled. */
    public interface Attempt {
        /** Cancels the attempt. Only the owner's thread calls it. */
        void cancel();
    }

    /**
     * Takes the answer to an attempt.
     *
     * @param <R> the replies
     */
    public interface Receiver<R extends @Nullable Object> {
        /** Takes the outcome, and the encoded length of its reply or 0. */
        void receive(SubmitOutcome<R> outcome, int replyBytes);
    }

    /** Carries the attempts at one command over {@code route}, and takes their answers. */
    private final class Sent implements Receiver<R> {
        private final Submission<?> command;
        private final long sequence;
        /** The command's bytes, after a prefix of {@link #headerBytes} bytes for the route. */
        private final byte[] bytes;
        private boolean lacksAnswer;
        private @Nullable Attempt attempt;

        Sent(Submission<?> command, long sequence, byte[] bare) {
            this.command = command;
            this.sequence = sequence;
            if (headerBytes == 0) {
                bytes = bare;
            } else {
                bytes = new byte[headerBytes + bare.length];
                System.arraycopy(bare, 0, bytes, headerBytes, bare.length);
            }
        }

        void send(CommandId id) {
            lacksAnswer = true;
            final Attempt started = route instanceof DirectRoute<R> direct ? direct.send(id, bytes, this) : submit(id);
            attempt = lacksAnswer ? started : null; // the answer may have come at once
        }

        private Attempt submit(CommandId id) {
            final CompletableFuture<SubmitOutcome<R>> request = route.submit(id, bytes);
            stream.whenAnswered(request, outcome -> receive(outcome, route.replyBytes()));
            return () -> request.completeExceptionally(new Cancelled());
        }

        void cancel() {
            if (attempt != null) {
                attempt.cancel();
                attempt = null;
            }
            if (stream.hasEnded()) {
                sent[slotOf(sequence)] = null;
            }
        }

        @Override
        public void receive(SubmitOutcome<R> outcome, int replyBytes) {
            lacksAnswer = false;
            attempt = null;
            if (OrderedStream.provesApplied(outcome)) {
                sent[slotOf(sequence)] = null;
            }
            stream.onAnswer(command, outcome, replyBytes);
        }
    }

    /** Cancels a future without the stack trace that {@code cancel} makes for each. */
    @SuppressWarnings("serial") // never serialized
    private static final class Cancelled extends CancellationException {
        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }

    /** Lets the stream's rules use {@code route}. */
    private final class AdaptedRoute implements OrderedStream.Route {
        @Override
        public CompletableFuture<SubmitOutcome<Long>> openSession() {
            return route.openSession();
        }

        @Override
        public Optional<String> foundingTrouble() {
            return route.foundingTrouble();
        }

        @Override
        public CompletableFuture<SubmitOutcome<R>> repeat(CommandId id, byte[] command) {
            return route.submit(id, command);
        }

        @Override
        public CompletableFuture<? extends SubmitOutcome<?>> closeSession(long session) {
            return route.closeSession(session);
        }

        @Override
        public void send(Submission<?> command, byte[] bytes, long session, long sequence, long firstUnanswered) {
            Sent known = sent[slotOf(sequence)];
            if (known == null) {
                known = new Sent(command, sequence, bytes);
                sent[slotOf(sequence)] = known;
            }
            known.send(new CommandId(session, sequence, firstUnanswered));
        }

        @Override
        public void cancel(Submission<?> command, long sequence) {
            final Sent known = sent[slotOf(sequence)];
            if (known != null) {
                known.cancel();
            }
        }
    }

    /**
     * Makes the agent of a new stream. It uses the route from the first command on.
     *
     * @param window          the most commands under way, 1 to {@link #WINDOW}
     * @param maxCommandBytes longer commands are rejected
     */
    public StreamAgent(Route<R> route, int window, int maxCommandBytes) {
        this(route, window, maxCommandBytes, OrderedStream.NO_SESSION);
    }

    /** Makes the agent of a stream that begins with this session, which is open and has had no command. */
    @SuppressWarnings("unchecked") // the array stays within this class
    public StreamAgent(Route<R> route, int window, int maxCommandBytes, long session) {
        this.route = Objects.requireNonNull(route, "route");
        headerBytes = route instanceof DirectRoute<R> direct ? direct.headerBytes() : 0;
        stream = new OrderedStream<>(new AdaptedRoute(), window, maxCommandBytes, session);
        sent = (Sent[]) new StreamAgent<?>.Sent[BitUtil.findNextPositivePowerOfTwo(window)];
    }

    private int slotOf(long sequence) {
        return (int) sequence & (sent.length - 1);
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
        return stream.forCallers(encoder, wake, futures, mayWait);
    }

    /**
     * Takes a copy of a command, or rejects it at once, as when the window is full. Any thread.
     *
     * @return completes on the owner's thread, as {@link CommandStream#submitAsync} describes
     */
    public CompletableFuture<SubmitOutcome<R>> submit(byte[] command, Duration timeout) {
        return stream.submit(command, timeout);
    }

    /** Rejects new commands. The stream ends once each earlier one has an outcome. Any thread. */
    public void close() {
        stream.close();
    }

    /**
     * Closes the stream as {@code close()} does, and records {@code reason} as its failure. If the stream is closed
     * already, the call does nothing. Only the owner's thread calls it.
     */
    public void close(String reason) {
        stream.close(reason);
    }

    /**
     * Closes the stream as {@link #close(String)} does, with {@code reason} as its {@link CommandStream#failureCause}.
     */
    public void close(RaftException reason) {
        stream.close(reason);
    }

    /** Returns whether the stream has ended, so that all its commands have outcomes. Any thread. */
    public boolean hasEnded() {
        return stream.hasEnded();
    }

    /**
     * Returns whether the stream has ended and has released its session, or has tried that for ten seconds. An owner
     * that drops it earlier may leave the session to expire. Only the owner's thread calls it.
     */
    public boolean hasLeft() {
        return stream.hasLeft();
    }

    /** Returns why the stream has failed, or empty; see {@link CommandStream#failure}. Any thread may call it. */
    public Optional<String> failure() {
        return stream.failure();
    }

    /**
     * Numbers new commands, sends what is due, and answers the callers whose time is over. It also opens and releases
     * the session, and ends a closed stream once no caller waits.
     *
     * @param nowNs the time of one monotonic clock, never negative
     * @return how much was done; 0 means idle
     */
    public int doWork(long nowNs) {
        return stream.doWork(nowNs);
    }

    /** Returns when {@link #doWork} is due without a new command or answer, or {@link Long#MAX_VALUE}. */
    public long dueNs() {
        return stream.dueNs();
    }

    /**
     * Ends the stream at once: its unanswered commands are {@code Unknown}, or rejected if {@code doWork} has not
     * numbered them yet. Only the owner's thread calls it, and a second call has no effect.
     */
    public void stop(String reason) {
        stream.stop(reason);
    }

    /** Ends the stream as {@link #stop(String)} does, with {@code reason} as its {@link CommandStream#failureCause}. */
    public void stop(RaftException reason) {
        stream.stop(reason);
    }

    /**
     * Ends the stream at its first unanswered command, whose version the group lacks. That command is rejected as
     * {@code NOT_UPGRADED}, and the later ones as {@code STOPPED}. The route must know that no copy of it can ever be
     * applied. Only the owner's thread calls it.
     */
    public void rejectAsEarly(RaftException reason) {
        stream.rejectAsEarly(reason);
    }

    /**
     * Cancels the attempts from {@code sequence} on, so that {@code doWork} sends those commands again without a new
     * backoff. A route calls it when a member has answered the commands before {@code sequence}, and has taken no more
     * for now. Only the owner's thread calls it.
     */
    public void repeatFrom(long sequence) {
        stream.repeatFrom(sequence);
    }
}
