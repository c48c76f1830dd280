package io.balsa.raft.core;

/**
 * Restarts a group in which too many servers may have forgotten votes or acknowledged entries for {@link Readmission}
 * to find a majority. A power cut does that if entries count towards a commit before they are forced to disk. The
 * commit index is then unknown, so an operator must ask for the recovery on each such server, and accepts the loss of
 * entries that no disk kept.
 *
 * <p>Every committed entry that some disk kept survives. A recovered log is an earlier state of its server's log, so by
 * Leader Completeness (§5.4.3) the most up-to-date one holds all such entries, also those in snapshots. A server
 * therefore waits for the last entry of all others, including voters that only another member's configuration lists:
 * they may have joined later and hold the most. It then votes and campaigns only for logs that <i>cover</i> the best
 * one, that is, are at least as up-to-date. It is durably a voter once it knows a leader and its own log covers the
 * best one, since the check of §5.4.1 then has the same effect.
 */
final class UnsafeRecovery implements Rows.Table {
    private final Electorate electorate;
    private final boolean asked;
    private long votingRows;
    private long recoveringRows;
    /** The voters of the members' configurations, which may be newer than the one here. */
    private long namedRows;
    /** The members whose configurations have some voter that is not known here. */
    private long namingStrangersRows;
    private final long[] lastIndex = new long[Rows.MAX];
    private final long[] lastTerm = new long[Rows.MAX];
    private boolean open;
    private long bestIndex;
    private long bestTerm;

    /** @param asked whether an operator has asked for the recovery, and this server waits for {@link Readmission} */
    UnsafeRecovery(Rows rows, Electorate electorate, boolean asked) {
        this.electorate = electorate;
        this.asked = asked;
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        votingRows &= ~(1L << row);
        recoveringRows &= ~(1L << row);
        if ((namedRows & 1L << row) != 0) {
            // That voter is a stranger now, and may have the best log. The next reports show who still lists it.
            namingStrangersRows |= recoveringRows;
        }
        namedRows &= ~(1L << row);
        namingStrangersRows &= ~(1L << row);
        lastIndex[row] = 0;
        lastTerm[row] = 0;
    }

    /** Records a member's last entry, whether it votes, and whether it is in an unsafe recovery. */
    void onMember(int row, long itsLastIndex, long itsLastTerm, boolean itVotes, boolean itRecovers) {
        lastIndex[row] = itsLastIndex;
        lastTerm[row] = itsLastTerm;
        final long bit = 1L << row;
        votingRows = itVotes ? votingRows | bit : votingRows & ~bit;
        recoveringRows = itRecovers ? recoveringRows | bit : recoveringRows & ~bit;
    }

    /**
     * Records the voters of a member's configuration, and whether it has others that lack a {@linkplain Rows row} here.
     * The mask {@code voterRows} adds to all earlier reports, while {@code andStrangers} replaces this member's last
     * one.
     */
    void onVoters(int row, long voterRows, boolean andStrangers) {
        namedRows |= voterRows;
        namingStrangersRows = andStrangers ? namingStrangersRows | 1L << row : namingStrangersRows & ~(1L << row);
    }

    /**
     * Returns whether a requested recovery that is not under way still waits for the peer in {@code row}; see
     * {@code silentRows}.
     */
    boolean awaits(int row) {
        return asked && !open && (silentRows() & 1L << row) != 0;
    }

    /**
     * Returns the mask of the voters that have reported neither that they vote nor that they wait for this recovery.
     */
    private long silentRows() {
        return (electorate.others() | namedRows) & ~votingRows & ~recoveringRows;
    }

    /**
     * Returns whether the requested recovery may begin: all voters have reported, and those that still vote are no
     * majority. A majority would elect a leader, which readmits this server safely.
     */
    boolean isDue() {
        return asked && !open && silentRows() == 0 && namingStrangersRows == 0 && !electorate.isMajority(votingRows);
    }

    /**
     * Opens the recovery, and fixes the best log for {@code admits}: the most up-to-date of this server's and all
     * reported ones. The caller grants the right to vote.
     */
    void begin(long ownLastIndex, long ownLastTerm) {
        open = true;
        bestIndex = ownLastIndex;
        bestTerm = ownLastTerm;
        for (int row = 0; row < lastIndex.length; row++) {
            if (admits(lastIndex[row], lastTerm[row])) {
                bestIndex = lastIndex[row];
                bestTerm = lastTerm[row];
            }
        }
    }

    /**
     * Returns whether a log with the given last entry is at least as up-to-date as the best reported one. Outside a
     * recovery, every log is.
     */
    boolean admits(long itsLastIndex, long itsLastTerm) {
        return itsLastTerm > bestTerm || (itsLastTerm == bestTerm && itsLastIndex >= bestIndex);
    }

    /** Returns whether the recovery is under way: this server votes, while its disk still records a non-voter. */
    boolean isOpen() {
        return open;
    }

    /**
     * Ends the recovery, so that {@code admits} accepts every log again. The caller has checked that this server's log
     * covers the best one, and records on disk that this server is a voter.
     */
    void close() {
        open = false;
        bestIndex = 0;
        bestTerm = 0;
    }
}
