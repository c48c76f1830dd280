package io.balsa.raft.internal.call;

/**
 * How new the state here is: everything that was committed before some time is applied. No other server's clock counts:
 * the time is that at which this node asked the leader, or began the round in which it was confirmed as the leader.
 */
public final class Freshness {
    /** Nobody has told yet. */
    public static final long UNKNOWN = Long.MIN_VALUE;

    private long nextIndex;
    private long nextNs = UNKNOWN;
    private volatile long reachedNs = UNKNOWN;

    /** Once the state has reached this index, it shows all that was committed before {@code committedNs}. */
    void learn(long index, long committedNs) {
        if (nextNs == UNKNOWN) { // else that one is reached first, and later ones must not put it off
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

    /** All that was committed before this time is applied here, or {@link #UNKNOWN}. Any thread. */
    public long reachedNs() {
        return reachedNs;
    }

    /** So old the state may be; the greatest number while that is not known. */
    long ageNs(long nowNs) {
        final long reached = reachedNs;
        return reached == UNKNOWN ? Long.MAX_VALUE : nowNs - reached;
    }
}
