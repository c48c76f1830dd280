package io.balsa.raft.core;

/** Says whether this server belongs to the group, or wants to; and learns from greetings what its peers say of that. */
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

    /** Whether this server is a newcomer that waits to be named as a member. */
    public boolean asksToJoin() {
        return rights.asksToJoin();
    }

    /** Whether it was rebuilt in another directory than the group knows, and lacks nothing else to be a voter again. */
    public boolean asksToBeNamed() {
        return rights.asksToBeNamed();
    }

    /** The leader that this server follows and has heard of late; -1 if there is none. */
    public int leaderHeard() {
        return state.is(Role.FOLLOWER) && election.leaderIsAliveNow() ? state.leaderId : RaftState.NOBODY;
    }

    /** Whether this server neither leads nor has heard of a leader of late. */
    public boolean lacksLeader() {
        return !election.leaderIsAliveNow();
    }

    /** A member says that a committed configuration which this server lacks has removed it: it disturbs nobody more. */
    public void onRemoved() {
        group.onRemoved();
    }

    /** Learns that the group was founded before, by other directories. This server takes no part from here on. */
    public void onSecondFounding() {
        group.onSecondFounding();
    }

    /** Whether this directory has turned out to hold a second founding of its group. */
    public boolean isSecondFounding() {
        return group.isSecondFounding();
    }

    /** Whether this server has proof that its directory was removed, replaced or founded a second time. */
    public boolean isOut() {
        return group.isOut();
    }

    /** Whether a configuration of this log has named this directory. */
    public boolean wasNamed() {
        return group.wasNamed();
    }

    /** Whether the entry that puts this directory in the place of another one may still be truncated. */
    public boolean isNamingOpen() {
        return group.isNamingOpen();
    }

    /** Whether the storage must say that this entry is committed, since a crash takes the commit index. */
    public boolean isNamingToBeKept() {
        return group.isNamingToBeKept();
    }

    /** Learns whether the storage says so. */
    public void onNamingKept(boolean isKept) {
        group.onNamingKept(isKept);
    }

    /** Learns that this directory founded its group as the only member, which a compacted log does not show. */
    public void onFoundedAlone() {
        group.onFoundedAlone();
    }

    /** Whether a directory of another server has belonged to this founding, or a compaction may hide that. */
    public boolean mayHaveGrown() {
        return group.mayHaveGrown();
    }

    /** Whether the log gives this server's id to another directory, and has never named this one. */
    public boolean awaitsNaming() {
        return group.awaitsNaming();
    }

    /** Whether a member has said so since a leader called this server. */
    public boolean wasRemoved() {
        return group.wasRemoved();
    }

    /**
     * A peer says which directory it has.
     *
     * @param storeId 0 unless it is a newcomer's, which has promised nothing
     */
    public void onNewcomer(int from, long storeId) {
        final int row = rows.rowOf(from);
        if (row >= 0) {
            leadership.onNewcomer(row, storeId);
        }
    }

    /** The peer in this row of {@link Rows} greets from another directory than before. */
    public void onOtherDirectory(int row) {
        leadership.onOtherDirectory(row);
    }

    /**
     * A member's configuration has these for voters; to be told before {@link RaftCore#onMember}.
     *
     * @param voterRows    those that have rows here
     * @param andStrangers whether there are others
     */
    public void onVoters(int from, long voterRows, boolean andStrangers) {
        rights.onVoters(from, voterRows, andStrangers);
    }
}
