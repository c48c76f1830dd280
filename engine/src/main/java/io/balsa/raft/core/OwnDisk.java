package io.balsa.raft.core;

/**
 * Decides when this server's disk makes it unfit to lead. A leader commits through its followers while its own disk is
 * slow (thesis §10.2.1). It should leave if its disk stays stuck, since the group then tolerates one failure fewer,
 * or is full while others have room, since it then accepts no commands.
 */
final class OwnDisk {
    private final LogTerms log;
    private final Peers peers;
    private final Electorate electorate;
    private final long stallNs;
    private final long electionTimeoutNs;
    private boolean full;
    private long fullSinceNs;
    private long leadsSinceNs;
    /** The log's persisted index at {@code movedNs}. */
    private long persistedIndex;
    /** The start of the stall timer: when {@code poll} last found progress, or nothing left to persist. */
    private long movedNs;
    /** Whether unforced entries have used up the log's memory, as {@code fallBehind} was last told. */
    private boolean isBehind;

    OwnDisk(LogTerms log, Peers peers, Electorate electorate, long stallNs, long electionTimeoutNs, long nowNs) {
        this.log = log;
        this.peers = peers;
        this.electorate = electorate;
        this.stallNs = stallNs;
        this.electionTimeoutNs = electionTimeoutNs;
        movedNs = nowNs;
    }

    void fill(boolean isFull, long nowNs) {
        if (isFull && !full) {
            fullSinceNs = nowNs;
        }
        full = isFull;
    }

    /**
     * Records whether unforced entries have used up the log's memory. While they have, the disk counts as making no
     * progress, even if the persisted index rises. This applies if entries count before they are forced.
     */
    void fallBehind(boolean isBehind) {
        this.isBehind = isBehind;
    }

    /** Records when this server became leader. The followers get an election timeout to report on their disks. */
    void lead(long nowNs) {
        leadsSinceNs = nowNs;
    }

    /** Takes a pause of the whole process, in which no force could end, out of the stall timer. */
    void onPause(long pauseNs, long nowNs) {
        movedNs = Math.min(movedNs + pauseNs, nowNs);
    }

    /** Restarts the stall timer of a disk that is behind but has ended a force. {@link SlowDisk} judges that one. */
    void onForced(long nowNs) {
        movedNs = isBehind ? nowNs : movedNs;
    }

    boolean isFull() {
        return full;
    }

    /** Restarts the stall timer if the disk keeps up. Call it in every cycle. */
    void poll(long nowNs) {
        if (!isBehind && (log.persistedIndex() != persistedIndex || log.persistedIndex() == log.lastIndex())) {
            persistedIndex = log.persistedIndex();
            movedNs = nowNs;
        }
    }

    boolean isFullOrStuck(long nowNs) {
        return full || isStuck(nowNs);
    }

    /**
     * Returns whether this leader should leave, because its disk is stuck or full and those of a majority are not.
     * If all disks hang, as with shared storage, leaders would only step down in turn.
     */
    boolean asksForAnotherLeader(long nowNs) {
        return nowNs - leadsSinceNs >= electionTimeoutNs
            && ((isStuck(nowNs) && aMajorityAdvances(nowNs)) || (isKnownToBeFull(nowNs) && aMajorityHasRoom()));
    }

    private boolean isStuck(long nowNs) {
        return nowNs - movedNs >= stallNs;
    }

    /** Returns whether the disk has been full for an election timeout, in which the followers can report on theirs. */
    private boolean isKnownToBeFull(long nowNs) {
        return full && nowNs - fullSinceNs >= electionTimeoutNs;
    }

    private boolean aMajorityAdvances(long nowNs) {
        long advancing = 0;
        for (int row = 0; row < peers.count(); row++) {
            advancing |= peers.counts[row] && advances(row, nowNs) ? 1L << row : 0;
        }
        return electorate.isMajority(advancing);
    }

    /**
     * Returns whether the follower in {@code row} stores the whole log, or has advanced within half of {@code stallNs}.
     * The whole span would be too long: if all disks stall at once, the last acknowledgements arrive after the stall
     * began.
     */
    private boolean advances(int row, long nowNs) {
        return peers.matchIndex[row] == log.lastIndex() || nowNs - peers.advancedNs[row] < stallNs / 2;
    }

    boolean aMajorityHasRoom() {
        long withRoom = 0;
        for (int row = 0; row < peers.count(); row++) {
            withRoom |= peers.counts[row] && !peers.full[row] ? 1L << row : 0;
        }
        return electorate.isMajority(withRoom);
    }
}
