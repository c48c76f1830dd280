package io.balsa.client.internal.port;

import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.IntConsumer;

import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.message.StreamMessages.Reply;
import io.balsa.raft.shared.PortBatch;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the replies of one batch on the member's loop, each before the next command can change it. A <i>place</i>
 * counts the commands of the batch from 0. Any thread may read a place once that command's future is complete.
 *
 * <p>The loop may be far ahead of the reader, so the encoding ends once the replies exceed one answer.
 */
final class EncodedReplies<R extends @Nullable Object> implements PortBatch.Receiver<R> {
    private final ReplyWriter<R> writer;
    private final long firstSequence;
    private final IntConsumer onReplyBytes;
    private final @Nullable Reply[] replies;
    private int bytes;
    private volatile @Nullable Throwable failure;
    private volatile Optional<EarlyCommand> early = Optional.empty();

    EncodedReplies(ReplyWriter<R> writer, long firstSequence, int commands, IntConsumer onReplyBytes) {
        this.writer = writer;
        this.firstSequence = firstSequence;
        this.onReplyBytes = onReplyBytes;
        replies = new Reply[commands];
    }

    @Override
    public void onReply(long sequence, long index, R reply) {
        // The first reply of a repeated batch may come last, and the stream needs it to move on.
        if (failure != null || (bytes > Result.MAX_BODY && sequence != firstSequence)) {
            return;
        }
        try {
            final Reply encoded = writer.write(index, reply, onReplyBytes);
            replies[(int) (sequence - firstSequence)] = encoded;
            bytes += encoded.value().length;
        } catch (Throwable e) { // the port's codec may fail a request, but must leave the member running
            failure = e;
        }
    }

    @Override
    public void onEarly(long sequence, int version, String why) {
        if (sequence == firstSequence) { // the client repeats a later one at the head of a batch
            early = Optional.of(new EarlyCommand(version, why));
        }
    }

    /** Returns the batch's first command if it was rejected for its version. */
    Optional<EarlyCommand> early() {
        return early;
    }

    /**
     * Removes and returns the reply of an applied command. Returns null if it found no room.
     *
     * @throws CompletionException with the error that has ended the encoding
     */
    @Nullable
    Reply take(int place) {
        final Reply reply = replies[place];
        if (reply == null && failure != null) {
            throw new CompletionException(failure);
        }
        replies[place] = null; // a cancelled submission keeps this object beyond the answer
        return reply;
    }
}
