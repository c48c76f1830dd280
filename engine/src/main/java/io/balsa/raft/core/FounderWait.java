package io.balsa.raft.core;

/**
 * Keeps a founder with an empty log out of elections until every other founder has shown that the group is new. A
 * founder that has lost its directory looks like a new one, so a majority of those would elect a leader without the
 * group's entries. Any founder that has kept its log prevents that, whether it is up or down.
 *
 * <p>Each peer's last handshake counts. A founder without a vote counts like any other. The rule only withholds votes
 * and campaigns, so Raft's safety does not rest on it.
 */
public final class FounderWait implements Rows.Table {
    private final LogTerms log;
    private final Electorate electorate;
    private final Election election;
    private final long spreadNs;
    private boolean isFounder;
    /** The {@linkplain Rows masks} of the peers whose log holds nothing that counts, only entries, or a membership. */
    private long emptyRows;
    private long entriesRows;
    private long membershipRows;

    FounderWait(LogTerms log, Rows rows, Electorate electorate, Election election, Settings settings) {
        this.log = log;
        this.electorate = electorate;
        this.election = election;
        spreadNs = settings.heartbeatNs();
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        emptyRows &= ~(1L << row);
        entriesRows &= ~(1L << row);
        membershipRows &= ~(1L << row);
    }

    /** Turns the rule on, for a voter whose directory was made to found the group. Call it before the first cycle. */
    public void begin() {
        isFounder = true;
    }

    /**
     * Records the handshake of the peer in {@code row}. If that ends the wait, an overdue campaign follows within a
     * heartbeat interval. The delay is random, since all founders hear the last one at about the same time.
     *
     * @param hasMembership whether the peer holds a membership, or knows that one was committed
     * @param votesWithEntries whether it votes and has entries. A group that stays at level 1 has no other sign of its
     *     data. A peer without a vote cannot win, so waiting for its entries would never end
     * @param isCurrent whether the handshake names this incarnation; any other may be older than the peer's entries
     */
    public void onHandshake(int row, boolean hasMembership, boolean votesWithEntries, boolean isCurrent, long nowNs) {
        final boolean held = holds();
        final boolean isKnownEmpty = isCurrent || (emptyRows >>> row & 1) != 0;
        clear(row);
        if (hasMembership) {
            membershipRows |= 1L << row;
        } else if (votesWithEntries) {
            entriesRows |= 1L << row;
        } else if (isKnownEmpty) {
            emptyRows |= 1L << row;
        }
        if (held && !holds()) {
            election.spreadIfDue(spreadNs, nowNs);
        }
    }

    /** Returns whether this server must not campaign. */
    boolean holds() {
        return applies() && (electorate.others() & ~emptyRows) != 0;
    }

    /**
     * Returns whether this server may vote for {@code candidate}, whose log ends at {@code lastLogIndex}. A candidate
     * without a membership may have heard the founders long ago, or run a version that waits for none.
     */
    boolean admits(int candidate, long lastLogIndex) {
        return !holds() || (membershipRows & election.bitOf(candidate)) != 0
            || (lastLogIndex > 0 && (electorate.others() & ~emptyRows & ~entriesRows) == 0);
    }

    /** Returns whether this server waits for the first current handshake of the peer in {@code row}. */
    public boolean awaits(int row) {
        return applies() && ((electorate.others() & ~emptyRows & ~entriesRows & ~membershipRows) >>> row & 1) != 0;
    }

    /** Returns whether this server waits because the peer in {@code row} holds a log of the group. */
    public boolean yieldsTo(int row) {
        return applies() && ((electorate.others() & (entriesRows | membershipRows)) >>> row & 1) != 0;
    }

    private boolean applies() {
        return isFounder && log.lastIndex() == 0;
    }
}
