package io.balsa.aeron.internal.peer;

import java.util.concurrent.TimeUnit;

/** Decides when a port that should answer and does not is worth a log line: after some seconds, once an outage. */
public final class SilentPort {
    /** Longer than a living peer takes to drop a broken connection and to accept it anew. */
    public static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(6);
    /** Signs of life come several times a second, and some are lost. */
    private static final long SIGN_LASTS_NS = TimeUnit.SECONDS.toNanos(1);

    private boolean isSuspect;
    private long sinceNs;
    private long expectedNs;
    private boolean hasWarned;

    /**
     * Returns whether to log the silence now; called a few times a second.
     *
     * @param isExpected whether there is a reason to expect an answer
     */
    boolean shouldWarn(boolean isAnswered, boolean isExpected, long nowNs) {
        hasWarned &= !isAnswered;
        isSuspect &= !isAnswered && nowNs - expectedNs <= SIGN_LASTS_NS;
        if (isAnswered || !isExpected || hasWarned) {
            return false;
        }
        expectedNs = nowNs;
        if (!isSuspect) {
            isSuspect = true;
            sinceNs = nowNs;
        }
        hasWarned = nowNs - sinceNs >= TIMEOUT_NS;
        return hasWarned;
    }
}
