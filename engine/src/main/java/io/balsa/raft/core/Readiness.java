package io.balsa.raft.core;

/**
 * Says whether a follower could lead now: its disk works, and it applies what is committed within a timeout. A server
 * that could not lets the others campaign first.
 */
final class Readiness {
    /** Election timeouts that others are given to campaign before a server whose state machine lags. */
    private static final int MACHINE_HANDICAP = 3;
    /**
     * The same for a full or stuck disk. It is longer by the spread of the election timers, since a leader with such a
     * disk would step down again.
     */
    private static final int DISK_HANDICAP = MACHINE_HANDICAP + 1;

    private final RaftState state;
    private final Election election;
    private final OwnDisk ownDisk;
    private final Effects effects;
    private final long timeoutNs;
    /** The commit index at {@code sampledNs}. The next sample is taken once this index is applied. */
    private long sampledIndex;
    private long sampledNs;

    Readiness(RaftState state, Election election, OwnDisk ownDisk, Effects effects, long timeoutNs) {
        this.state = state;
        this.election = election;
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
     * Returns the extra delay before this server campaigns. It is 0 if this server is ready, or if waiting for the
     * others is pointless. The delay is finite, since all may be unready.
     */
    long handicapNs(long nowNs) {
        if (isReady(nowNs) || election.hasNoRival()) {
            return 0;
        }
        return (ownDisk.isFullOrStuck(nowNs) ? DISK_HANDICAP : MACHINE_HANDICAP) * timeoutNs;
    }
}
