package io.balsa.raft;

import org.jspecify.annotations.NullMarked;

/**
 * Bounds the memory of sessions. With too many sessions the one used longest ago expires, with too many replies the one
 * that has most. Once a group has had a {@link CommandStream}, abandoned sessions give way to busy ones there as well.
 * The limits travel in the entry that opens a session: those of the last opener count on all members.
 *
 * @param sessions how many stay open, 1 to 1,048,576: one for each member, and one for each client with its own
 * @param replies  how many are kept in all, 1 to 16,777,216: one for each command that may still be repeated. They are
 *                 counted instead of their bytes, which may differ between versions of a program
 */
@NullMarked
public record SessionLimits(int sessions, int replies) {
    /** 16,384 sessions and 262,144 replies. */
    public static final SessionLimits DEFAULT = new SessionLimits(1 << 14, 1 << 18);

    public SessionLimits {
        if (!areInRange(sessions, replies)) {
            throw new IllegalArgumentException("session limits: 1 to 1048576 sessions and 1 to 16777216 replies, not "
                + sessions + " and " + replies);
        }
    }

    /** Returns whether the constructor accepts these numbers. */
    public static boolean areInRange(int sessions, int replies) {
        return sessions >= 1 && sessions <= 1 << 20 && replies >= 1 && replies <= 1 << 24;
    }
}
