package io.balsa.raft.internal.compare;

/**
 * Spaces a group's rounds by the size of its state. Followers keep the size and the time of the last round too, so a
 * new leader goes on with the same pause. The size counts rather than the time of a walk, which is ten times longer in
 * a cold JVM.
 */
final class RoundPace {
    /** A walk takes about a thousandth of this for each value. */
    private static final long NS_FOR_A_VALUE = 100_000;
    private static final long MIN_PAUSE_NS = 5_000_000_000L;
    private static final long MAX_PAUSE_NS = 86_400_000_000_000L;
    /** The pause before a round that a started member has asked for. */
    private static final long SHORT_PAUSE_NS = 1_000_000_000;

    private long values;
    private long lastRoundNs;

    RoundPace(long nowNs) {
        lastRoundNs = nowNs;
    }

    /** Returns the pause that a round over this many values earns. */
    static long costNs(long values) {
        return Math.min(values, MAX_PAUSE_NS / NS_FOR_A_VALUE) * NS_FOR_A_VALUE;
    }

    long values() {
        return values;
    }

    /** Takes the size of the state, unless it is 0, which stands for an unknown one. */
    void onSize(long stateValues) {
        values = stateValues > 0 ? stateValues : values;
    }

    void onRound(long nowNs) {
        lastRoundNs = nowNs;
    }

    long pauseNs() {
        return Math.max(MIN_PAUSE_NS, costNs(values));
    }

    boolean allowsRound(boolean isAskedFor, long nowNs) {
        return nowNs - lastRoundNs >= (isAskedFor ? SHORT_PAUSE_NS : pauseNs());
    }
}
