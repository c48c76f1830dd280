package io.balsa.client.internal.port;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;

import io.balsa.raft.CommandId;

/**
 * Tells a port how many commands of a session it takes, so that the replies that the client lacks stay within a bound.
 * It allows twice what a {@link io.balsa.raft.shared.member.StreamAgent} sends. Any thread.
 */
final class ReplySizes {
    private static final int MAX_BYTES = 8 << 20;
    private static final int BEFORE_A_REPLY = 8;
    /** The latest reply counts for one part in so many of the expected length. */
    private static final int REPLIES_WEIGHED = 8;
    private static final int MAX_SESSIONS = 1 << 15;

    private final Map<Long, Expected> sessions = new ConcurrentHashMap<>();

    /** Takes the lengths of one session's replies. An update that is lost in a race only delays the estimate. */
    static final class Expected implements IntConsumer {
        private static final int UNKNOWN = -1;

        private volatile int bytes = UNKNOWN;

        @Override
        public void accept(int length) {
            final int before = bytes;
            final int after = before == UNKNOWN ? length : before + (length - before) / REPLIES_WEIGHED;
            if (after != before) {
                bytes = after;
            }
        }

        /** Returns how many commands may be taken from this one on; at least one of the first unanswered. */
        long allowedFrom(CommandId first) {
            final int expected = bytes;
            final long most = expected == UNKNOWN ? BEFORE_A_REPLY : Math.max(1, MAX_BYTES / (expected + 1L));
            return most - (first.sequence() - first.firstUnanswered());
        }
    }

    Expected of(long session) {
        if (sessions.size() > MAX_SESSIONS) { // most have ended unseen; the others begin with a short batch again
            sessions.clear();
        }
        return sessions.computeIfAbsent(session, unknown -> new Expected());
    }

    void forget(long session) {
        sessions.remove(session);
    }
}
