package io.balsa.client.internal.message;

/**
 * Divides a waiting query into rounds. A port holds a request for one round and then answers {@link #NOTHING}, and the
 * client asks again while its caller has time. The feed waits in the same way. These rounds are longer, so that
 * thousands of queries cost little; keep-alives tell the client meanwhile that its member is well.
 */
public final class PollRounds {
    /** Part of the messages: a request's time exceeds its caller's by this, so that the last round can be answered. */
    public static final long GRACE_NS = 2_000_000_000;
    /** Ends a round without an answer. Every answer has a body, even null. */
    public static final Result NOTHING = Result.done(0, new byte[0]);

    private static final int TIMEOUTS = 16;
    /** Stays well below the time for which a client relies on one sending. */
    private static final long MAX_NS = 10_000_000_000L;

    private PollRounds() {
    }

    /** Returns how long a port holds a request that has {@code leftNs} left. */
    public static long lengthNs(long leftNs, long electionTimeoutNs) {
        return Math.clamp(leftNs - GRACE_NS, 0, Math.min(TIMEOUTS * electionTimeoutNs, MAX_NS));
    }

    /** Returns whether a result is {@link #NOTHING}, at any index. */
    public static boolean isNothing(Result result) {
        return result.status() == Result.Status.DONE && result.body().length == 0;
    }
}
