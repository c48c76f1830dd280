package io.balsa.raft.core;

/**
 * Says whether a follower could lead now: its disk works, and it applies what is committed within a timeout. A server
 * that could not lets the others campaign first.
 */
final class Readiness {
    /** Election timeouts that others are given to campaign before a server that is not ready. */
    private static final int HANDICAP = 4;

    private final RaftState state;
    private final Electorate electorate;
    private final OwnDisk ownDisk;
    private final Effects effects;
    private final long timeoutNs;
    /** The commit index at {@code sampledNs}. The next sample is taken once this index is applied. */
    private long sampledIndex;
    private long sampledNs;

    Readiness(RaftState state, Electorate electorate, OwnDisk ownDisk, Effects effects, long timeoutNs) {
        this.state = state;
        this.electorate = electorate;
        this.ownDisk = ownDisk;
        this.effects = effects;
        this.timeoutNs = timeoutNs;
    }

    /** Samples the state machine's progress. Call it in every cycle. */
    void poll(long nowNs) {
        if (effects.hasApplied(sampledIndex)) {
            sampledIndex = state.commitIndex;
            sampledNs = nowNs;
        }
    }

    boolean isReady(long nowNs) {
        return !ownDisk.isFullOrStuck(nowNs) && (nowNs - sampledNs < timeoutNs || effects.hasApplied(sampledIndex));
    }

    /**
     * Returns the extra delay before this server campaigns, which is 0 if it is ready or the only voter. It still
     * campaigns in the end, since it may have the only log that can win, and all others may be unready too.
     */
    long handicapNs(long nowNs) {
        return electorate.others() != 0 && !isReady(nowNs) ? HANDICAP * timeoutNs : 0;
    }
}
