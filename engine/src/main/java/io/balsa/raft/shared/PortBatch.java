package io.balsa.raft.shared;

import java.util.List;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Carries the commands of one request from a client port to its member, with the receiver of their replies. The
 * receiver is in place before any command is queued. An action that is chained to a future could come too late, when
 * further commands have changed the reply.
 *
 * @param isOrdered true for a stream's commands, and false for those that are applied whatever their predecessors' fate
 * @param <R> the replies of the member's state machine
 */
@NullMarked
public record PortBatch<R extends @Nullable Object>(List<byte[]> commands, boolean isOrdered, Receiver<R> receiver) {
    /** Reads replies as their commands left them. */
    @FunctionalInterface
    public interface Receiver<R extends @Nullable Object> {
        /**
         * Reads the reply to the command with this sequence, which was applied at {@code index}. The loop calls it
         * before the command's future completes, and before it applies another entry. What it throws stops the member.
         */
        void onReply(long sequence, long index, R reply);

        /**
         * Learns that the command with this sequence is rejected because a linearizable read has shown the group below
         * its {@code version}. The loop calls it before the command's future completes. {@code why} is one line.
         */
        default void onEarly(long sequence, int version, String why) {
        }
    }

    /** Returns a stream's batch whose receiver does nothing. */
    public static <R extends @Nullable Object> PortBatch<R> ordered(List<byte[]> commands) {
        return new PortBatch<R>(commands, true, (sequence, index, reply) -> {});
    }
}
