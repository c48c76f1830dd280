package io.balsa.client.internal.port;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;

import io.balsa.client.internal.message.Oversized;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.message.StreamMessages;
import io.balsa.client.internal.message.StreamMessages.Reply;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.Codec;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the replies of one group for a port's clients. It logs the first reply that the codec refuses, and the first
 * that is too long for an answer. Any thread may call it.
 */
final class ReplyWriter<R extends @Nullable Object> {
    /** Applications may have configured their logging with this name. */
    private static final String LOGGER_NAME = "io.balsa.client.internal.ReplyWriter";

    static final int MAX_REPLY_BYTES = Result.MAX_BODY - StreamMessages.REPLIES_HEADER - StreamMessages.REPLY_HEADER;

    private final String group;
    private final Codec<R> codec;
    private final AtomicBoolean hasWarnedOfCodec = new AtomicBoolean();
    private final AtomicBoolean hasWarnedOfLength = new AtomicBoolean();

    ReplyWriter(String group, Codec<R> codec) {
        this.group = group;
        this.codec = codec;
    }

    /**
     * Returns {@code reply} as an answer carries it, or {@link Reply#LOST} if the codec throws or the bytes
     * exceed {@code MAX_REPLY_BYTES}. {@code onReplyBytes} gets the encoded length, or 0 if there are no bytes.
     */
    Reply write(long index, R reply, IntConsumer onReplyBytes) {
        if (reply == null) {
            onReplyBytes.accept(0);
            return new Reply(index, Reply.Kind.NULL, Reply.LOST.value());
        }
        try {
            final byte[] value = Oversized.encodeOrExceed(codec, reply);
            onReplyBytes.accept(value.length);
            if (value.length <= MAX_REPLY_BYTES) {
                // The state machine may reuse an array that is its own encoding.
                return new Reply(index, Reply.Kind.VALUE, value == reply ? value.clone() : value);
            }
            if (hasWarnedOfLength.compareAndSet(false, true)) {
                // A codec may stop beyond the limit, so the length of its bytes is a lower bound.
                warn(index, "exceeds the " + MAX_REPLY_BYTES + " bytes that a port sends",
                    "return a shorter reply, and let clients query the rest in parts");
            }
        } catch (RuntimeException unwritable) { // the command is applied all the same
            onReplyBytes.accept(0);
            if (hasWarnedOfCodec.compareAndSet(false, true)) {
                warn(index, "cannot be encoded (" + Causes.of(unwritable) + ")",
                    "correct the reply or the port's codec of replies");
            }
        }
        return Reply.LOST;
    }

    private void warn(long index, String event, String action) {
        GuardedLogger.of(LOGGER_NAME).log(System.Logger.Level.WARNING, "the reply to entry " + index
            + " of group " + group + " " + event + ": such commands are applied, and end as REPLY_GONE at remote"
            + " clients; " + action);
    }
}
