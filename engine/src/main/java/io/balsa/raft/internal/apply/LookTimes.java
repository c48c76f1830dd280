package io.balsa.raft.internal.apply;

import java.util.Arrays;

/**
 * Estimates how long a {@link Look} delays the looks behind it. The estimate comes from the latest ones. It belongs to
 * the loop.
 */
final class LookTimes {
    private static final int KEPT = 16;

    private final long[] delaysNs = new long[KEPT];
    private int count;
    private int next;
    private long sumNs;

    void add(long delayNs) {
        sumNs += delayNs - delaysNs[next];
        delaysNs[next] = delayNs;
        next = (next + 1) % KEPT;
        count = Math.min(count + 1, KEPT);
    }

    /** Forgets the recorded delays if {@code idleNs} exceeds their sum, since that load is over. */
    void onIdle(long idleNs) {
        if (sumNs > 0 && idleNs > sumNs) {
            Arrays.fill(delaysNs, 0);
            count = 0;
            sumNs = 0;
        }
    }

    /**
     * Returns the mean delay without the longest, so that one slow look gets no others refused; 0 with fewer than two.
     */
    long usualNs() {
        long longestNs = 0;
        for (final long delayNs : delaysNs) {
            longestNs = Math.max(longestNs, delayNs);
        }
        return count < 2 ? 0 : (sumNs - longestNs) / (count - 1);
    }
}
