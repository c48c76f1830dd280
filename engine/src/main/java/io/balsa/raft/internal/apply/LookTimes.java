package io.balsa.raft.internal.apply;

import java.util.Arrays;

/** Estimates from the latest looks how long each one delays those behind it. Belongs to the loop. */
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

    /** Forgets the looks if none has followed them for longer than they took together: that load is over. */
    void onIdle(long idleNs) {
        if (sumNs > 0 && idleNs > sumNs) {
            Arrays.fill(delaysNs, 0);
            count = 0;
            sumNs = 0;
        }
    }

    /** Returns the mean without the longest, so that one slow look gets no others refused; 0 while it is unknown. */
    long usualNs() {
        long longestNs = 0;
        for (final long delayNs : delaysNs) {
            longestNs = Math.max(longestNs, delayNs);
        }
        return count < 2 ? 0 : (sumNs - longestNs) / (count - 1);
    }
}
