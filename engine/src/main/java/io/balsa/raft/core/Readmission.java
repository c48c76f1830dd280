package io.balsa.raft.core;

/**
 * Decides when a server that lost its log, or its vote too, is a voter again. It may have forgotten acknowledgements
 * and votes. Counted too early, it could elect a leader that lacks committed entries, or vote twice in one term. If
 * entries count before they are forced, this applies to every server that ends without a clean stop.
 *
 * <p>Until it is readmitted, it follows without counting. Its forgotten acknowledgements end at or before the leader's
 * last entry at the time the leader learns of the loss, if the leader's term is at least that of all others. The server
 * may count again once that entry is held both by the server itself and by a majority without it. Each candidate that
 * the server voted for has reached the term of that vote. So the other voters' terms bound those of its forgotten
 * votes that can still count, and it never votes in those terms again.
 */
final class Readmission implements Rows.Table {
    private final RaftState state;
    private final Electorate electorate;
    private boolean forgotVotes;
    /**
     * The {@linkplain Rows mask} of the peers, voters or not, whose terms {@code onTerm} has recorded in
     * {@code termOf}.
     */
    private long heardRows;
    private boolean pending;
    private final long[] termOf = new long[Rows.MAX];

    /**
     * @param pending     whether this server waits to become a voter
     * @param forgotVotes whether it lost its vote
     */
    Readmission(RaftState state, Rows rows, Electorate electorate, boolean pending, boolean forgotVotes) {
        this.state = state;
        this.electorate = electorate;
        this.pending = pending;
        this.forgotVotes = forgotVotes;
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        heardRows &= ~(1L << row);
        termOf[row] = 0;
    }

    /** Records the term of a member that knows this server's present incarnation. */
    void onTerm(int row, long term) {
        heardRows |= 1L << row;
        termOf[row] = Math.max(termOf[row], term);
    }

    /** Begins the wait of a server that has lost its vote. Each voter must report its term anew. */
    void beginWithoutVotes() {
        pending = true;
        forgotVotes = true;
        heardRows = 0;
    }

    /** Returns whether this server waits to become a voter again. */
    boolean isPending() {
        return pending;
    }

    /** Returns whether this server still waits to hear the term of the member in {@code row}. */
    boolean awaitsTermOf(int row) {
        return pending && forgotVotes && (unheardRows() & 1L << row) != 0;
    }

    /**
     * Returns whether this server waits and may now vote again.
     *
     * @param confirmedIndex the index up to which, by the leader's word, a majority without this server holds the log
     * @param heldIndex the index up to which this server durably holds the leader's log
     */
    boolean isDue(long confirmedIndex, long heldIndex) {
        return pending && heldIndex >= confirmedIndex
            && (!forgotVotes || (unheardRows() == 0 && state.currentTerm >= highestTerm(electorate.others())));
    }

    /**
     * Returns whether a voter whose storage id differs from the listed one may ask to replace that id. The conditions
     * are those of {@link #isDue} after a lost vote, except that {@code isPending} need not hold.
     */
    boolean isDueToReplace(long confirmedIndex, long heldIndex) {
        return heldIndex >= confirmedIndex && unheardRows() == 0
            && state.currentTerm >= highestTerm(electorate.others());
    }

    /**
     * Returns the highest term that the peers in the mask {@code rows} have reported. Readmission waits for the terms
     * of voters only: that of a removed server deposes no leader, so the group may never reach it.
     */
    private long highestTerm(long rows) {
        long highest = 0;
        for (long rest = rows; rest != 0; rest &= rest - 1) {
            highest = Math.max(highest, termOf[Long.numberOfTrailingZeros(rest)]);
        }
        return highest;
    }

    private long unheardRows() {
        return electorate.others() & ~heardRows;
    }

    /**
     * Ends the wait and makes this server a voter, in memory only. If it lost its vote, its vote in the current term
     * counts as spent.
     */
    void complete() {
        pending = false;
        vote();
    }

    /**
     * Makes this server a voter in memory only, once {@link UnsafeRecovery} has heard all others. Unlike
     * {@code complete}, it leaves {@code isPending} unchanged. A server that lost its vote enters the highest term that
     * any member has reported, if that is newer, and its vote in the resulting term counts as spent.
     *
     * @return whether this server lost its vote, so that the caller must persist term and vote
     */
    boolean voteUnsafely() {
        final long highestTerm = highestTerm(heardRows);
        if (forgotVotes && state.currentTerm < highestTerm) {
            state.enterTerm(highestTerm);
        }
        vote();
        return forgotVotes;
    }

    /** Grants the right to vote. A forgotten vote may be of the current term, so that term's vote counts as spent. */
    private void vote() {
        state.voter = true;
        if (forgotVotes && state.votedFor == RaftState.NOBODY) {
            state.voteFor(state.selfId);
        }
    }
}
