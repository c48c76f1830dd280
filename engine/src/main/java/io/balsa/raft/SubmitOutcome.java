package io.balsa.raft;

import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Says what became of a command that was given to {@link RaftNode#submit(byte[], java.time.Duration) submit} or to a
 * {@link CommandStream}. One call applies it once at most, and so do all calls with one {@link CommandId}. Repeating a
 * command without an id after {@link Unknown} may apply it twice.
 *
 * @param <R> the state machine's result
 */
@NullMarked
public sealed interface SubmitOutcome<R extends @Nullable Object> {
    /**
     * Returns the reply.
     *
     * @throws NoReplyException when the outcome is {@link Rejected} or {@link Unknown}
     */
    default R orElseThrow() {
        return switch (this) {
            case Applied<R> applied -> applied.reply();
            case Rejected<R> rejected -> throw new NoReplyException(this,
                "this call had no effect, though an earlier attempt may have: " + rejected.reason().text);
            case Unknown<R> unknown ->
                throw new NoReplyException(this, "the command may have been applied: " + unknown.cause().text);
        };
    }

    /** Carries an outcome that has no reply. */
    final class NoReplyException extends RaftException {
        private final transient SubmitOutcome<?> outcome;

        private NoReplyException(SubmitOutcome<?> outcome, String message) {
            super(message);
            this.outcome = outcome;
        }

        /** Returns the {@link Rejected} or the {@link Unknown}. */
        public SubmitOutcome<?> outcome() {
            return outcome;
        }
    }

    /**
     * The command was applied at {@code index}, and this member's state shows it. At a member, {@code reply} is the
     * very object that the state machine returned, or a decoded copy for a repetition. Callers must leave it unchanged.
     */
    record Applied<R extends @Nullable Object>(long index, R reply) implements SubmitOutcome<R> {
    }

    /** This call has no effect. An earlier call with the same {@link CommandId} may have had one. */
    record Rejected<R extends @Nullable Object>(Reason reason) implements SubmitOutcome<R> {
    }

    /**
     * The command may have been applied, or may yet be: also after a read that misses it, and after later commands.
     * Those of the same {@link CommandStream} cannot overtake it, nor can one whose {@link CommandId#firstUnanswered}
     * is higher in the same session.
     */
    record Unknown<R extends @Nullable Object>(Cause cause) implements SubmitOutcome<R> {
    }

    /** Says why a command was rejected without being sent. */
    enum Reason {
        /**
         * The time ran out before a leader took the command, this member was removed, or the states differ. A very
         * short timeout can end so even while the group has a leader.
         */
        NO_LEADER("this member reached no leader in time, still catches up, or was removed, or a new group lacks a"
            + " founder, or the members' states differ; its status() says which"),
        /**
         * The group lacks the command's {@linkplain io.balsa.raft.spi.Versioned#versionOf version}. Or the time ran out
         * while the group waited for a founding member or an upgrade, or a member ran without {@link ExactlyOnce}.
         */
        NOT_UPGRADED("if the command needs a later version than the group has, run the new release on all members,"
            + " then call raiseVersion or run `balsa group version N`. Otherwise a new group waits for all its"
            + " founders: start those that status().quorumTrouble() names, or found another group on those that are"
            + " up. If all have started, a member lacks ExactlyOnce or the group's level is too low: see"
            + " Troubleshooting in docs/embedding.md"),
        /**
         * Too many commands or bytes are under way at this member, or the wait for them would be too long. It is also
         * the reason if this member leads and has no memory for the command.
         */
        OVERLOADED("too much is under way; try again later"),
        /** The command is longer than {@link RaftConfig#maxCommandBytes()} less {@link ExactlyOnce#HEADER_BYTES}. */
        TOO_LARGE("it is longer than maxCommandBytes allows"),
        /** The time ran out while this member led with a full disk. */
        DISK_FULL("the leader's disk is full; free some space"),
        /** The node is stopping, is closed or has stopped; or the {@link CommandStream} is closed or has ended. */
        STOPPED("the node or the stream has stopped; if a stream has failed, its failure() says why"),
        /** The calling thread was interrupted. */
        INTERRUPTED("the caller was interrupted");

        private final String text;

        Reason(String text) {
            this.text = text;
        }
    }

    /**
     * Says why an outcome is unknown. After {@link #TIMEOUT}, {@link #STOPPED} or {@link #INTERRUPTED}, a retry with
     * the same {@link CommandId} reveals the outcome.
     */
    enum Cause {
        /** The caller's time ran out, or the leader had no memory for the command, which ends the call early. */
        TIMEOUT("the time ran out"),
        /** The node or the {@link CommandStream} stopped while the command was under way. */
        STOPPED("the node or the stream has stopped; if a stream has failed, its failure() says why"),
        /** The calling thread was interrupted. */
        INTERRUPTED("the caller was interrupted"),
        /** The group has no such session. An earlier attempt may have been applied; no later one will be. */
        SESSION_EXPIRED("its session has expired or was closed; read the state, and open another session"),
        /**
         * The reply is unavailable: the session has moved past this sequence, the member has dropped the reply to keep
         * within {@link SessionLimits#replyBytes}, or the codec failed to write or read it. A command that is
         * {@linkplain RaftConfig#passedOver() passed over} also ends with this cause, and so does one whose
         * {@link CommandId} was used for other bytes.
         *
         * <p>The metric {@code raft_replies_dropped_total} counts the dropped replies. A member logs each entry that it
         * passes over. It also logs the first reply that it cannot encode, the first that it cannot decode, and the
         * first that is too long for a client port. It warns of a reused id once in ten seconds.
         */
        REPLY_GONE("its reply is discarded or unreadable here, or its id was used for other bytes; read the state");

        private final String text;

        Cause(String text) {
            this.text = text;
        }
    }
}
