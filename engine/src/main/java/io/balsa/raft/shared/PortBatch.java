package io.balsa.raft.shared;

import java.util.AbstractList;
import java.util.List;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Carries the commands of one request from a client port to its member, with the receiver of their replies. The
 * receiver is in place before any command is queued. An action that is chained to a future could come too late, when
 * further commands have changed the reply.
 *
 * <p>It is a list, so that a member's {@code submitInOrder} takes it and the API needs no further method for ports.
 *
 * @param <R> the replies of the member's state machine
 */
@NullMarked
public final class PortBatch<R extends @Nullable Object> extends AbstractList<byte[]> {
    private final List<byte[]> commands;
    private final boolean isOrdered;
    private final Receiver<R> receiver;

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

    public PortBatch(List<byte[]> commands, boolean isOrdered, Receiver<R> receiver) {
        this.commands = commands;
        this.isOrdered = isOrdered;
        this.receiver = receiver;
    }

    /** Returns {@code commands} if it is a batch, and otherwise an ordered batch whose receiver does nothing. */
    @SuppressWarnings("unchecked") // a port makes its batches for its own member
    public static <R extends @Nullable Object> PortBatch<R> of(List<byte[]> commands) {
        return commands instanceof PortBatch<?> batch ? (PortBatch<R>) batch
            : new PortBatch<R>(commands, true, (sequence, index, reply) -> {});
    }

    /** Returns true for a stream's commands, and false for those that are applied whatever their predecessors' fate. */
    public boolean isOrdered() {
        return isOrdered;
    }

    public Receiver<R> receiver() {
        return receiver;
    }

    @Override
    public byte[] get(int place) {
        return commands.get(place);
    }

    @Override
    public int size() {
        return commands.size();
    }
}
