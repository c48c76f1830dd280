package io.balsa.raft.internal.call;

/**
 * Tracks how stale this member's state may be, as a time before which all commits are applied here. Only the local
 * clock counts: the time is that at which this node asked the leader, or began the round (see {@code Rounds}) that
 * confirmed it as the leader.
 */
public final class Freshness {
    /** Stands for a time that is not known yet. */
    public static final long UNKNOWN = Long.MIN_VALUE;

    private long nextIndex;
    private long nextNs = UNKNOWN;
    private volatile long reachedNs = UNKNOWN;

    /**
     * Records that the state at {@code index} includes all that was committed before {@code committedNs}. Does nothing
     * while an earlier such index waits to be applied.
     */
    void learn(long index, long committedNs) {
        if (nextNs == UNKNOWN) { // if later indexes replaced nextIndex, a lagging member might never reach it
            nextNs = committedNs;
            nextIndex = index;
        }
    }

    void applied(long index) {
        if (nextNs != UNKNOWN && nextIndex <= index) {
            reachedNs = nextNs;
            nextNs = UNKNOWN;
        }
    }

    /** Returns the time before which all commits are applied here, or {@link #UNKNOWN}. Any thread may call it. */
    public long reachedNs() {
        return reachedNs;
    }

    /** Returns an upper bound on the state's age, or {@code Long.MAX_VALUE} if it is unknown. */
    long ageNs(long nowNs) {
        final long reached = reachedNs;
        return reached == UNKNOWN ? Long.MAX_VALUE : nowNs - reached;
    }
}
