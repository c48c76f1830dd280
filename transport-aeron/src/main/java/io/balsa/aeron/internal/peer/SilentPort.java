package io.balsa.aeron.internal.peer;

import java.util.concurrent.TimeUnit;

/** Decides when to warn of a port that should answer and does not: after {@link #TIMEOUT_NS}, once per outage. */
public final class SilentPort {
    /** The silence after which a warning is due. A live peer drops and renews a broken connection in less time. */
    public static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(6);
    /**
     * How long a reason to expect an answer stays valid. Signs of life come several times a second, and some are lost.
     */
    private static final long SIGN_LASTS_NS = TimeUnit.SECONDS.toNanos(1);

    /** Whether an answer has been expected and missing since {@code sinceNs}. */
    private boolean isSuspect;
    private long sinceNs;
    /** When an answer was last expected and missing. */
    private long expectedNs;
    private boolean hasWarned;

    /**
     * Records the port's state, and returns whether the caller should warn now, which is true at most once per outage.
     * It must be called a few times a second.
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
