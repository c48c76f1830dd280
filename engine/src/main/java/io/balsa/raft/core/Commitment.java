package io.balsa.raft.core;

/**
 * Advances the commit index. A leader commits an entry once a majority stores it durably <em>and</em> it is of the
 * current term (§5.3, §5.4.2, Figure 8). A follower commits an entry once it learns that the leader has, and knows that
 * its log matches the leader's up to there.
 */
final class Commitment {
    private final RaftState state;
    private final LogTerms log;
    private final Peers peers;
    private final Effects effects;
    private final Electorate electorate;

    Commitment(RaftState state, LogTerms log, Peers peers, Electorate electorate, Effects effects) {
        this.state = state;
        this.log = log;
        this.peers = peers;
        this.electorate = electorate;
        this.effects = effects;
    }

    /**
     * Commits up to the highest index that a majority stores, if that entry is of the current term. The leader's disk
     * counts like any other (thesis §10.2.1), so a leader may commit entries that it has not yet forced.
     */
    void advanceAsLeader() {
        final long agreed = electorate.reached(peers.matchIndex, peers.counts, log.persistedIndex());
        // An older term's entry on a majority may still be overwritten (Figure 8): only our own commits by counting.
        if (agreed > state.commitIndex && log.termAt(agreed) == state.currentTerm) {
            commit(agreed);
        }
    }

    /**
     * Raises the commit index to the lesser of {@code leaderCommit} and {@code verifiedIndex} (Figure 2, AppendEntries
     * RPC, receiver step 5). Entries after {@code verifiedIndex} may differ from the leader's.
     */
    void advanceAsFollower(long leaderCommit, long verifiedIndex) {
        final long index = Math.min(leaderCommit, verifiedIndex);
        if (index > state.commitIndex) {
            commit(index);
        }
    }

    /**
     * Commits up to the last entry of an installed snapshot (Figure 13, receiver step 8). That entry must lie above the
     * commit index.
     */
    void advanceToSnapshot(long lastIncludedIndex) {
        commit(lastIncludedIndex);
    }

    /** Commits up to {@code index}, which must be above the commit index. */
    private void commit(long index) {
        state.commitTo(index);
        effects.commitTo(index);
    }
}
