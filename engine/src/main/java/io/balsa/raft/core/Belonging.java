package io.balsa.raft.core;

/** Tells whether this server belongs to the group or asks to join it, and records what handshakes say about that. */
public final class Belonging {
    private final RaftState state;
    private final Rows rows;
    private final Group group;
    private final VotingRights rights;
    private final Leadership leadership;
    private final Election election;

    Belonging(RaftState state, Rows rows, Group group, VotingRights rights, Leadership leadership, Election election) {
        this.state = state;
        this.rows = rows;
        this.group = group;
        this.rights = rights;
        this.leadership = leadership;
        this.election = election;
    }

    /** Returns whether this server is a newcomer that waits for a configuration to list its storage id as a voter's. */
    public boolean asksToJoin() {
        return rights.asksToJoin();
    }

    /**
     * Returns whether this server was rebuilt and could vote, except that the group lists another storage id for it.
     */
    public boolean asksToBeNamed() {
        return rights.asksToBeNamed();
    }

    /** Lets this server, which has never voted, regain a predecessor's vote. The storage has recorded that first. */
    public void onVoteLost() {
        rights.onVoteLost();
    }

    /** Returns the id of this follower's leader if it was heard within an election timeout, and otherwise -1. */
    public int leaderHeard() {
        return state.is(Role.FOLLOWER) && election.leaderIsAliveNow() ? state.leaderId : RaftState.NOBODY;
    }

    /** Returns whether {@code peer} must keep its row: it leads, is a member, or a truncation could make it one. */
    public boolean needs(int peer) {
        return group.needs(peer);
    }

    /** Returns whether this server neither leads nor has heard a leader within an election timeout. */
    public boolean lacksLeader() {
        return !election.leaderIsAliveNow();
    }

    /**
     * Stops this server from campaigning, since a member has reported a committed removal of it that this server's log
     * lacks. The notice lapses when a leader replicates to this server, or the configuration changes.
     */
    public void onRemoved() {
        group.onRemoved();
    }

    /** Records that the group was founded before, by other directories. This server takes no part from here on. */
    public void onSecondFounding() {
        group.onSecondFounding();
    }

    /** Returns whether this directory has turned out to hold a second founding of its group. */
    public boolean isSecondFounding() {
        return group.isSecondFounding();
    }

    /** Returns whether this server has proof that its directory was removed, replaced or founded a second time. */
    public boolean isOut() {
        return group.isOut();
    }

    /** Returns whether a configuration of this log has listed this server's storage id. */
    public boolean wasNamed() {
        return group.wasNamed();
    }

    /** Returns whether the entry by which this directory replaces another may still be truncated. */
    public boolean isNamingOpen() {
        return group.isNamingOpen();
    }

    /**
     * Returns whether the storage must record that this directory's {@linkplain Group naming} is committed: a crash
     * loses the commit index. It stays true after {@code onNamingKept(true)}, until another storage id is listed for
     * this server.
     */
    public boolean isNamingToBeKept() {
        return group.isNamingToBeKept();
    }

    /**
     * Records whether the storage records that this directory's naming is committed. It counts as false while the
     * newest configuration lists another storage id for this server.
     */
    public void onNamingKept(boolean isKept) {
        group.onNamingKept(isKept);
    }

    /** Records that this directory founded its group as the only member, which a compacted log does not show. */
    public void onFoundedAlone() {
        group.onFoundedAlone();
    }

    /**
     * Returns whether a configuration that is held lists another server's storage id. It is also true once the first
     * configuration was compacted away, unless {@code onFoundedAlone} was called.
     */
    public boolean mayHaveGrown() {
        return group.mayHaveGrown();
    }

    /** Returns whether the log lists another storage id for this server, and has never listed its own. */
    public boolean awaitsNaming() {
        return group.awaitsNaming();
    }

    /** Returns whether a notice of {@code onRemoved} still holds. It is always true after a second founding. */
    public boolean wasRemoved() {
        return group.wasRemoved();
    }

    /**
     * Records the storage id in the handshake of the peer {@code from}. A peer without a {@linkplain Rows row} is
     * ignored.
     *
     * @param storeId the id if the peer is a newcomer, which has promised nothing; otherwise 0
     */
    public void onNewcomer(int from, long storeId) {
        final int row = rows.rowOf(from);
        if (row >= 0) {
            leadership.onNewcomer(row, storeId);
        }
    }

    /**
     * Records that the peer in this row of {@link Rows} has another storage id than before. If that peer was removed, a
     * leader stops replicating to it.
     */
    public void onOtherDirectory(int row) {
        leadership.onOtherDirectory(row);
    }

    /**
     * Records the voters in the configuration of the member {@code from}. Call it before {@link RaftCore#onMember}. An
     * unsafe recovery uses these voters. A member without a row is ignored.
     *
     * @param voterRows the bit mask of the voters that have a row in {@link Rows}
     * @param andStrangers whether there are also voters without a row
     */
    public void onVoters(int from, long voterRows, boolean andStrangers) {
        rights.onVoters(from, voterRows, andStrangers);
    }
}
