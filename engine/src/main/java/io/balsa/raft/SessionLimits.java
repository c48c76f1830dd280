package io.balsa.raft;

import io.balsa.raft.shared.Bounds;
import org.jspecify.annotations.NullMarked;

/**
 * Bounds the memory of sessions. With too many sessions, the least recently used one expires. With too many cached
 * replies, the session that holds the most expires; once a group has had a {@link CommandStream}, idle sessions usually
 * go before busy ones in that case too, as this package's Javadoc describes. These two limits travel in
 * the entry that opens a session: those of the last opener count on all members.
 *
 * <p>Each member bounds the bytes of replies by its own limit, from its start on. Beyond it the member drops the bytes
 * of large and old replies, and their sessions stay open. A caller that waits at the member or at its client port still
 * gets its reply; a repetition is not applied again, and ends as {@link SubmitOutcome.Cause#REPLY_GONE}. A waiting call
 * becomes a repetition if its member receives the command within a snapshot, or if its remote answer is lost. That
 * can happen when the connection fails, the client stalls, the client turns to another member as in a change of
 * leader, or replies are so much longer than expected that they exceed a message or the port's memory.
 *
 * <p>The members of a host whose {@code replyBytes} equals the default share that amount. Any other value is the
 * member's own.
 *
 * @param sessions how many stay open, 1 to 1,048,576: one for each member, and one for each client with its own
 * @param replies how many are kept in all, 1 to 16,777,216: one for each command that may still be repeated
 * @param replyBytes how many bytes of encoded replies this member keeps, on its heap, in a snapshot, and in the
 *     checkpoint mark of a state on disk. Replies of up to 16 bytes are not counted, and are always kept
 */
@NullMarked
public record SessionLimits(int sessions, int replies, long replyBytes) {
    private static final long DEFAULT_REPLY_BYTES =
        Math.clamp(Runtime.getRuntime().maxMemory() / 16, 4L << 20, 256L << 20);

    /**
     * The default limits: 16,384 sessions, 262,144 replies, and for their bytes a sixteenth of the heap, within 4 to
     * 256 MiB.
     */
    public static final SessionLimits DEFAULT = new SessionLimits(1 << 14, 1 << 18);

    /** Checks each limit against its bounds. {@code replyBytes} must be at least 0. */
    public SessionLimits {
        if (!Bounds.areSessionLimits(sessions, replies)) {
            throw new IllegalArgumentException("session limits: 1 to 1048576 sessions and 1 to 16777216 replies, not "
                + sessions + " and " + replies);
        }
        if (replyBytes < 0) {
            throw new IllegalArgumentException("session limits: replyBytes is at least 0, not " + replyBytes);
        }
    }

    /** Makes limits with the default for the bytes of replies. */
    public SessionLimits(int sessions, int replies) {
        this(sessions, replies, DEFAULT_REPLY_BYTES);
    }

    /** Returns these limits with another bound on the bytes of replies. */
    public SessionLimits withReplyBytes(long bytes) {
        return new SessionLimits(sessions, replies, bytes);
    }
}
