package io.balsa.client.internal.message;

/**
 * Estimates the length of the answer to a batch of commands from the latest answers. The estimate rises at once and
 * falls gradually, since one that is too low can cost replies. For one thread at a time.
 */
public final class ReplyEstimate {
    /** A stream ends a batch whose answer is expected to be longer. It is also the estimate before the first reply. */
    public static final int BATCH_ANSWER_BYTES = 1 << 20;

    /** The expected length of one reply with its header, or 0 before the first. */
    private long replyBytes;

    /** Updates the estimate from the encoded {@link StreamMessages.Replies} of one answer. */
    public void learnFrom(byte[] replies) {
        final int count = StreamMessages.countReplies(replies);
        if (count > 0) {
            replyBytes = Math.max(replies.length / count, replyBytes - replyBytes / 4);
        }
    }

    /** Returns the expected length of the answer to this number of commands, which is one message at most. */
    public long answerBytes(int commands) {
        return replyBytes == 0 ? BATCH_ANSWER_BYTES : Math.min(Result.MAX_BODY, commands * replyBytes);
    }
}
