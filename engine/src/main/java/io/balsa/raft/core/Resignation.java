package io.balsa.raft.core;

/**
 * Takes a leader with a {@link Stall} out of office by a {@link HandOver}. If that fails, a leader whose disk hangs or
 * is full steps down, and any other leads on. An attempt counts, for the log and for the {@linkplain Stalls wait}, once
 * callers can notice it: when commands are refused, or the leader steps down.
 */
final class Resignation {
    private final Stalls stalls;
    private final HandOver handOver;
    private final Effects effects;
    private final Settings settings;
    /** The reason for the attempt under way. */
    private Stall reason = Stall.NONE;
    private boolean isCounted;
    private boolean hasFailed;
    /** The pause after a failed attempt leaves room for an operator's hand-over. */
    private long retryNs;

    Resignation(Stalls stalls, HandOver handOver, Effects effects, Settings settings) {
        this.stalls = stalls;
        this.handOver = handOver;
        this.effects = effects;
        this.settings = settings;
    }

    void lead(long firstIndexOfTerm) {
        stalls.lead(firstIndexOfTerm);
        reason = Stall.NONE;
    }

    /** Begins a hand-over if one is due, and returns whether this leader must step down without one. */
    boolean checkStepDown(long nowNs) {
        final Stall stall = stalls.find(nowNs);
        final boolean mustLeave = stall == Stall.FULL_DISK || stall == Stall.HUNG_DISK;
        if (!settings.handOverWhenStalled()) {
            return mustLeave;
        }
        if (!isUnderWay() && stall != Stall.NONE && (mustLeave || nowNs >= retryNs)) {
            reason = stall;
            isCounted = false;
            hasFailed = !handOver.begin(RaftState.NOBODY, nowNs);
        }
        if (mustLeave) { // every moment in office holds callers up
            handOver.forbidOvertime();
        }
        if (!isUnderWay() || !hasFailed) {
            return false;
        }
        if (mustLeave) {
            count(stall, RaftState.NOBODY, nowNs);
        }
        reason = Stall.NONE;
        retryNs = nowNs + settings.electionTimeoutNs();
        return mustLeave;
    }

    /** Notes how far the hand-over has come. Call it directly after {@link HandOver#onTime}. */
    void follow(long nowNs) {
        if (isUnderWay()) {
            hasFailed = handOver.target() == RaftState.NOBODY;
            if (handOver.isDraining()) {
                count(reason, handOver.target(), nowNs);
            }
        }
    }

    private boolean isUnderWay() {
        return reason != Stall.NONE;
    }

    private void count(Stall stall, int successor, long nowNs) {
        if (!isCounted) {
            isCounted = true;
            effects.resigns(stall, successor, stalls.beginWait(stall, nowNs));
        }
    }
}
