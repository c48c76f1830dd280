package io.balsa.raft;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Says what became of a command that was proposed at the leader. There is no plain failure. Unless the command is
 * {@link Committed}, either it was not and never will be applied ({@link Rejected}), or this node cannot tell
 * ({@link Indeterminate}) and only a later read, or a retry under the same session and sequence number, finds out.
 *
 * @param <R> the state machine's result
 */
@NullMarked
public sealed interface Outcome<R extends @Nullable Object> {
    /** The command is durable on a majority and applied here; {@code reply} is what the state machine returned. */
    record Committed<R extends @Nullable Object>(long index, R reply) implements Outcome<R> {
    }

    /** The command is not in the log, and never will be. */
    record Rejected<R extends @Nullable Object>(Reason reason, int leaderHint) implements Outcome<R> {
        /** The value of {@code leaderHint} when the member knows no leader. */
        public static final int NO_LEADER = -1;
    }

    /** The command may have been committed, or may yet be. */
    record Indeterminate<R extends @Nullable Object>(Cause cause) implements Outcome<R> {
    }

    /** Says why a command or a read was refused. */
    enum Reason {
        /** This node is not the leader; the hint is the last known leader. */
        NOT_LEADER,
        /** Too much is under way; try again a little later. */
        OVERLOADED,
        /** The command is longer than {@link RaftConfig#maxCommandBytes()}. */
        TOO_LARGE,
        /** The leader's disk is full. */
        DISK_FULL,
        /** The node is closed or has stopped. If it stopped by itself, {@link RaftStatus#failure()} says why. */
        STOPPED
    }

    /** Says why an outcome is unknown. */
    enum Cause {
        /** The caller's time ran out first, or the entry is {@linkplain RaftConfig#passedOver() passed over}. */
        TIMEOUT,
        /** The node lost leadership while the entry was under way. */
        LEADERSHIP_LOST,
        /** The node stopped while the entry was under way. */
        STOPPED,
        /** The calling thread was interrupted while it waited. */
        INTERRUPTED
    }
}
