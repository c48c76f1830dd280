package io.balsa.raft.internal.compare;

/**
 * Decides when a started member asks for a round, so that a faulty rollout shows at its first member. Only the member
 * knows that it has not been compared, so the request survives elections. A leader may be unable to grant it, and so is
 * asked only a few times.
 */
final class FirstRound {
    /** Also precedes the first request, which keeps a round out of the JVM's coldest second. */
    private static final long PAUSE_NS = 1_000_000_000;
    private static final int REQUESTS_IN_A_TERM = 3;

    private long term;
    private int requests;
    private long nextNs;

    FirstRound(long nowNs) {
        nextNs = nowNs + PAUSE_NS;
    }

    /**
     * Returns whether the member must ask now, and if so counts the request.
     *
     * @param wantsRound whether the member has caught up, has not been compared, and has no round under way
     */
    boolean claimRequest(boolean wantsRound, long currentTerm, long nowNs) {
        if (term != currentTerm) {
            term = currentTerm;
            requests = 0;
        }
        final boolean isDue = wantsRound && requests < REQUESTS_IN_A_TERM && nowNs >= nextNs;
        if (isDue || !wantsRound) {
            nextNs = nowNs + PAUSE_NS;
        }
        requests += isDue ? 1 : 0;
        return isDue;
    }
}
