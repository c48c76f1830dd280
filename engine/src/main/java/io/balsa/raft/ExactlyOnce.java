package io.balsa.raft;

import io.balsa.raft.internal.session.SessionEntry;
import io.balsa.raft.internal.session.SessionMachine;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import org.jspecify.annotations.NullMarked;

/**
 * Adds client sessions to a state machine (thesis §6.3), so that {@link RaftNode#submit} works at every member.
 *
 * <pre>{@code member.start(ExactlyOnce.of(stateMachine, Codec.LONG))}</pre>
 *
 * <p>The sessions belong to the replicated state, its snapshots and its digest. Until the first session is opened,
 * snapshots and digests are those of the wrapped state machine. So a running group adopts sessions by a rolling
 * restart, and submissions wait until that is complete. {@link RaftNode#propose} works as before and bypasses the
 * sessions.
 */
@NullMarked
public final class ExactlyOnce {
    /** The bytes by which a submitted command must be shorter than {@link RaftConfig#maxCommandBytes()}. */
    public static final int HEADER_BYTES = SessionEntry.COMMAND_HEADER;

    private ExactlyOnce() {
    }

    /** Wraps {@code machine} in a state machine with sessions, under {@link SessionLimits#DEFAULT}. */
    public static <R> StateMachine<R> of(StateMachine<R> machine, Codec<R> replies) {
        return of(machine, replies, SessionLimits.DEFAULT);
    }

    /**
     * Wraps {@code machine} in a state machine with sessions. Start the node with the result itself, since a further
     * wrapper would hide the sessions from the node.
     *
     * @param machine may be {@link Timed}
     * @param replies stores replies for repeated commands; it is never given null
     * @throws IllegalArgumentException when {@code machine} is itself a result of this method
     */
    public static <R> StateMachine<R> of(StateMachine<R> machine, Codec<R> replies, SessionLimits limits) {
        if (machine instanceof SessionMachine) {
            throw new IllegalArgumentException("machine: it has sessions already; call ExactlyOnce.of once");
        }
        return machine instanceof Timed ? new SessionMachine.WithTime<>(machine, replies, limits)
            : new SessionMachine<>(machine, replies, limits);
    }
}
