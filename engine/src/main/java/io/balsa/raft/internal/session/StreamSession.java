package io.balsa.raft.internal.session;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;

import io.balsa.raft.CommandId;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.SubmitOutcome.Cause;
import io.balsa.raft.SubmitOutcome.Reason;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Holds the session of a stream, and releases it when the stream is idle or has ended. Only the stream's owner calls
 * it.
 *
 * <p>A stream changes its session only while every command that it has ever sent is known to be applied. Each command
 * is therefore sent in one session only, and whatever copies of it exist have no further effect.
 * {@code SESSION_EXPIRED} in answer to a command proves nothing, since an earlier copy may have been applied unseen.
 *
 * <p>So an idle stream closes its session, and opens another for the next command. Where the group cannot close
 * sessions, the stream first repeats its last applied command, which has no effect and shows whether the session lives.
 * Sequences go on in the new session.
 */
@NullMarked
final class StreamSession {
    /** The value of {@code id} while the stream has no session. */
    static final long NONE = 0;

    private static final long IDLE_NS = 1_000_000_000;
    /** A session that cannot be given back in this time is left to expire. */
    private static final long GIVE_BACK_NS = 10_000_000_000L;
    private static final long NEVER = Long.MAX_VALUE;

    private final Supplier<CompletableFuture<? extends SubmitOutcome<?>>> opener;
    private final BiFunction<CommandId, byte[], CompletableFuture<? extends SubmitOutcome<?>>> submitter;
    private final LongFunction<CompletableFuture<? extends SubmitOutcome<?>>> closer;
    private long id;
    /** Whether the session was kept over an idle time, and may have expired. */
    private boolean isDoubtful;
    /** The one request that is under way for the session itself. */
    private @Nullable CompletableFuture<? extends SubmitOutcome<?>> request;
    /** The last command that was applied in this session, under {@code lastSequence}; null if there is none. */
    private byte @Nullable [] lastApplied;
    private long lastSequence;
    /** The first unanswered sequence of the last attempt: the group keeps the replies from there on. */
    private long keptFrom;
    private boolean isClosing;
    private boolean hasEnded;
    /** When the idle session is to be closed; {@code NEVER} while the idle timer is not running. */
    private long idleDueNs = NEVER;
    /** When {@code request} is to be cancelled; {@code NEVER} unless the session is being released. */
    private long giveUpNs = NEVER;

    /**
     * Takes the calls of the stream's route that open a session, submit a command and close a session.
     *
     * @param id an open session to begin with, or {@code NONE}
     */
    StreamSession(Supplier<CompletableFuture<? extends SubmitOutcome<?>>> opener,
                  BiFunction<CommandId, byte[], CompletableFuture<? extends SubmitOutcome<?>>> submitter,
                  LongFunction<CompletableFuture<? extends SubmitOutcome<?>>> closer, long id) {
        this.opener = opener;
        this.submitter = submitter;
        this.closer = closer;
        this.id = id;
    }

    /** Returns whether commands can be sent. */
    boolean isReady() {
        return id != NONE && !isDoubtful && request == null;
    }

    /** Returns whether a request to open, confirm or release the session is under way. */
    boolean isBusy() {
        return request != null;
    }

    long idForAttempt(long firstUnanswered) {
        keptFrom = firstUnanswered;
        return id;
    }

    /**
     * Records that {@code command} and all before it are applied, and resets the idle timer. It keeps the array,
     * without a copy, to repeat the command later.
     */
    void onApplied(long sequence, byte[] command) {
        lastSequence = sequence;
        lastApplied = command;
        idleDueNs = NEVER;
    }

    /**
     * Asks for a new session, or confirms the present one by repeating {@code lastApplied} if that is set. The caller
     * passes the outcome to {@link #onPrepared}.
     */
    CompletableFuture<? extends SubmitOutcome<?>> prepare() {
        request = lastApplied == null ? opener.get() : repeat(lastApplied);
        return request;
    }

    /** The group does not apply {@code command} again, but may drop the replies of all earlier sequences. */
    private CompletableFuture<? extends SubmitOutcome<?>> repeat(byte[] command) {
        return submitter.apply(new CommandId(idForAttempt(lastSequence), lastSequence), command);
    }

    /**
     * Handles the outcome of {@link #prepare}, and returns false if the request must be retried after a pause. True
     * does not imply {@link #isReady}: a confirmation may drop the session, and the next {@code prepare} then opens a
     * new one.
     */
    boolean onPrepared(SubmitOutcome<?> outcome) {
        request = null;
        if (id == NONE) {
            if (outcome instanceof SubmitOutcome.Applied<?> opened) {
                id = (Long) Objects.requireNonNull(opened.reply());
            }
            return id != NONE;
        }
        if (outcome instanceof SubmitOutcome.Applied || outcome.equals(new SubmitOutcome.Unknown<>(Cause.REPLY_GONE))) {
            isDoubtful = false;
        } else if (outcome.equals(new SubmitOutcome.Unknown<>(Cause.SESSION_EXPIRED))
            || outcome.equals(new SubmitOutcome.Rejected<>(Reason.TOO_LARGE))) {
            forget();
        }
        return !isDoubtful;
    }

    /** Drops a session that the group has lost, or is about to lose. */
    void forget() {
        id = NONE;
        isDoubtful = false;
        lastApplied = null;
    }

    /**
     * Closes an idle session or cancels an overdue request, and returns the work count.
     *
     * @param isAnswered whether all commands that the stream has numbered are applied
     */
    int doWork(long nowNs, boolean isAnswered) {
        if (request != null && nowNs >= giveUpNs) {
            request.cancel(false);
            return 1;
        }
        if (!isAnswered || hasEnded || !isReady()) {
            idleDueNs = NEVER;
        } else if (idleDueNs == NEVER) {
            idleDueNs = nowNs + IDLE_NS;
        } else if (nowNs >= idleDueNs) {
            idleDueNs = NEVER;
            giveUpNs = nowNs + GIVE_BACK_NS;
            close();
            return 1;
        }
        return 0;
    }

    /** Returns when {@link #doWork} is next due, to close the idle session or to cancel a request; or {@code NEVER}. */
    long dueNs() {
        return request == null ? idleDueNs : giveUpNs;
    }

    /**
     * Begins to release the session permanently, even one that is still being opened. It does not block:
     * {@link #isBusy} stays true until the release is answered, or {@code doWork} gives up after {@code GIVE_BACK_NS}.
     */
    void end(long nowNs) {
        hasEnded = true;
        idleDueNs = NEVER;
        giveUpNs = nowNs + GIVE_BACK_NS;
        if (request == null) {
            close();
        } else if (!isClosing) {
            onOutcome(request, outcome -> {
                if (id == NONE && outcome instanceof SubmitOutcome.Applied<?> opened
                    && opened.reply() instanceof Long late) {
                    id = late;
                }
                close();
            });
        }
    }

    /**
     * Where the group cannot close sessions, a running stream keeps its session if it has a command to confirm it with.
     * An ended stream repeats that command instead, if that lets the group drop earlier replies.
     */
    private void close() {
        if (id == NONE) {
            return;
        }
        isClosing = true;
        onOutcome(closer.apply(id), outcome -> {
            isClosing = false;
            final byte[] last = lastApplied;
            final boolean isKept = last != null && outcome.equals(new SubmitOutcome.Rejected<>(Reason.NOT_UPGRADED));
            if (!hasEnded) {
                giveUpNs = NEVER;
            } else if (last != null && isKept && keptFrom < lastSequence) { // the group drops the replies before it
                onOutcome(repeat(last), released -> {});
            }
            if (isKept && !hasEnded) {
                isDoubtful = true;
            } else {
                forget();
            }
        });
    }

    /** Makes {@code next} the pending request. A failed or cancelled one counts as unknown. */
    @SuppressWarnings("FutureReturnValueIgnored") // the action takes both kinds of result
    private void onOutcome(CompletableFuture<? extends SubmitOutcome<?>> next, Consumer<SubmitOutcome<?>> action) {
        request = next;
        next.whenComplete((outcome, thrown) -> {
            request = null;
            action.accept(thrown == null ? outcome : new SubmitOutcome.Unknown<>(Cause.STOPPED));
        });
    }
}
