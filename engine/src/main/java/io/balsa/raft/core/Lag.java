package io.balsa.raft.core;

/**
 * Measures how long an index takes to reach a rising goal, with one sample at a time. The last sample stays in force
 * until the next one ends, so a slow disk also looks slow just after a force.
 */
final class Lag {
    private final long keepNs;
    private long sampledIndex;
    private boolean isSampling;
    /** The age of the sample, or the time since the last one ended. */
    private long ageNs;
    private long lastNs;

    /** Creates a measure that forgets its last sample after {@code keepNs} with nothing left to reach. */
    Lag(long keepNs) {
        this.keepNs = keepNs;
    }

    void reset() {
        isSampling = false;
        lastNs = 0;
    }

    /** Lets {@code elapsedNs} pass. A truncation of the log may lower {@code goalIndex}. */
    void advance(long index, long goalIndex, long elapsedNs) {
        ageNs += elapsedNs;
        if (isSampling && index >= Math.min(sampledIndex, goalIndex)) {
            isSampling = false;
            lastNs = ageNs;
            ageNs = 0;
        } else if (!isSampling && (ageNs >= keepNs || index > sampledIndex)) {
            lastNs = 0; // it is idle, or so quick that it has reached a new goal between two calls
        }
        if (!isSampling) {
            sampledIndex = goalIndex;
            isSampling = index < goalIndex;
            ageNs = isSampling ? 0 : ageNs;
        }
    }

    long ns() {
        return isSampling ? Math.max(lastNs, ageNs) : lastNs;
    }
}
