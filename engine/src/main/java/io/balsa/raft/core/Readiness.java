package io.balsa.raft.core;

/** Says whether a follower could lead now: its disk works, and it applies what is committed within a timeout. */
final class Readiness {
    private final RaftState state;
    private final OwnDisk ownDisk;
    private final Effects effects;
    private final long timeoutNs;
    /** The commit index at {@code sampledNs}. The next sample is taken once this index is applied. */
    private long sampledIndex;
    private long sampledNs;

    Readiness(RaftState state, OwnDisk ownDisk, Effects effects, long timeoutNs) {
        this.state = state;
        this.ownDisk = ownDisk;
        this.effects = effects;
        this.timeoutNs = timeoutNs;
    }

    /**
     * Samples the state machine's progress, and returns whether this server could lead now. Call this method in every
     * cycle while the answer may be needed.
     */
    boolean pollReady(long nowNs) {
        if (effects.hasApplied(sampledIndex)) {
            sampledIndex = state.commitIndex;
            sampledNs = nowNs;
        }
        return nowNs - sampledNs < timeoutNs && ownDisk.handicapNs(nowNs) == 0;
    }
}
