package io.balsa.raft.core;

/**
 * Who belongs to the group: the newest configuration of this log counts from when it is appended (thesis §4.1). Each
 * change gives rows to the servers that it names, tells {@link Electorate} who decides, and the shell of it.
 */
final class Group {
    private final RaftState state;
    private final Rows rows;
    private final Peers peers;
    private final Electorate electorate;
    private final Effects effects;
    private final Configurations configurations;
    private final VotePromise promise;
    private long leaseNs;
    private int ownPriority;
    private long preferredRows;
    /** The other servers that the newest one names. */
    private long memberRows;
    private boolean settled;
    private boolean removed;
    private boolean secondFounding;
    private boolean foundedAlone;
    private final long storeId;
    /** Whether a configuration of this log has named this directory. */
    private boolean wasNamed;
    /** Whether the storage says that its naming is committed. That ends when the id goes to another directory. */
    private boolean isNamingKept;
    /** What the newest one says of this server's id. */
    private boolean lacksSelf;
    private boolean namesAnother;

    Group(RaftState state, Rows rows, Peers peers, Electorate electorate, Configurations configurations,
          VotePromise promise, Effects effects, long storeId) {
        this.promise = promise;
        this.storeId = storeId;
        this.state = state;
        this.rows = rows;
        this.peers = peers;
        this.electorate = electorate;
        this.configurations = configurations;
        this.effects = effects;
        rows.register(row -> memberRows &= ~(1L << row));
        rows.register(row -> preferredRows &= ~(1L << row));
        count();
        promise.make(leaseNs); // the run before this one may have promised just now
    }

    /** This entry of the log says who belongs to the group from here on. */
    void append(long index, Configuration configuration) {
        configurations.append(index, configuration);
        change();
    }

    /** Entries from here on are gone; what they said about the group counts no longer. */
    void truncateFrom(long index) {
        if (configurations.newestIndex() >= index) {
            configurations.truncateFrom(index);
            wasNamed = false;
            change();
        }
    }

    /** The log begins after this entry now. */
    void compactTo(long baseIndex) {
        configurations.compactTo(baseIndex);
    }

    /** A snapshot stands for the whole log, and says this. */
    void resetTo(long index, Configuration configuration) {
        // Under any other index, another leader may have written another one.
        final boolean isThatOfTheFounders = index == 0 && configurations.newestIndex() == 0;
        wasNamed &= !isNamingOpen();
        configurations.resetTo(index, configuration);
        if (!isThatOfTheFounders) {
            change();
        }
    }

    private void change() {
        removed = secondFounding;
        count();
        promise.make(leaseNs); // the next answer may echo a round that was heard under a shorter lease
        effects.configured(configurations.newestIndex(), newest());
    }

    private void count() {
        final Configuration newest = newest();
        final long voters = rowsOf(newest.voters());
        final long outgoing = rowsOf(newest.outgoing());
        electorate.become(voters, outgoing);
        memberRows = (voters | outgoing | rowsOf(newest.next()) | rowsOf(newest.learners())) & ~Electorate.SELF;
        peers.followerRows |= memberRows;
        settled = newest.next().length == 0 && newest.outgoing().length == 0;
        wasNamed |= configurations.nameStore(state.selfId, storeId);
        lacksSelf = newestIndex() > 0 && !Configurations.names(newest, state.selfId);
        namesAnother = !newest.isStoreOf(state.selfId, storeId);
        isNamingKept &= !namesAnother;
        leaseNs = newest.leaseNs();
        ownPriority = newest.priorityOf(state.selfId);
        preferredRows = 0;
        for (final int server : newest.voters()) {
            preferredRows |= newest.priorityOf(server) > ownPriority ? rowsOf(server) : 0;
        }
    }

    private long rowsOf(int... servers) {
        long those = 0;
        for (final int server : servers) {
            those |= server == state.selfId ? Electorate.SELF : 1L << rowOf(server);
        }
        return those;
    }

    private int rowOf(int server) {
        final int row = rows.rowOf(server);
        return row >= 0 ? row : rows.give(server, this::isStranger);
    }

    private boolean isStranger(int server) {
        return !configurations.name(server);
    }

    Configuration newest() {
        return configurations.newest();
    }

    long newestIndex() {
        return configurations.newestIndex();
    }

    /** The length of the lease by the newest configuration; 0 without one. */
    long leaseNs() {
        return leaseNs;
    }

    boolean hasPriority() {
        return ownPriority > 0;
    }

    /** The voters of a higher priority than this server's. */
    long preferredRows() {
        return preferredRows;
    }

    /** Whether the newest configuration calls for no other one. */
    boolean isSettled() {
        return settled;
    }

    /** Whether the newest configuration can go no more. */
    boolean isCommitted() {
        return configurations.newestIndex() <= state.commitIndex;
    }

    /** The other servers that the newest configuration names, whatever they do. */
    long memberRows() {
        return memberRows;
    }

    /** Whether the newest configuration names this one. */
    boolean isMember(int row) {
        return (memberRows >>> row & 1) != 0;
    }

    /** Whether this server is one of those that decide. */
    boolean isVoter() {
        return !removed && electorate.namesSelf();
    }

    /**
     * Whether this server may campaign. One that its newest configuration removes may be needed until that is
     * committed: it may be the only one left that has the entry, and then no other can win (thesis §4.2.2).
     */
    boolean mayLead() {
        return !removed
            && (electorate.namesSelf() || (!isCommitted() && decides(configurations.beforeNewest(), state.selfId)));
    }

    private static boolean decides(Configuration configuration, int server) {
        return Configurations.contains(configuration.voters(), server)
            || Configurations.contains(configuration.outgoing(), server);
    }

    /** A member says that a configuration which is committed, and has not come here, has removed this server. */
    void onRemoved() {
        removed = true;
    }

    boolean wasRemoved() {
        return removed;
    }

    /** The group was there before this directory founded it. Nothing takes that back: the logs share no history. */
    void onSecondFounding() {
        secondFounding = true;
        removed = true;
    }

    boolean isSecondFounding() {
        return secondFounding;
    }

    boolean wasNamed() {
        return wasNamed;
    }

    /** Whether the entry that puts this directory in the place of another one may still be truncated. */
    boolean isNamingOpen() {
        return !isNamingKept && isNamingOpenAt(state.commitIndex);
    }

    private boolean isNamingOpenAt(long commitIndex) {
        return !namesAnother
            && !configurations.at(configurations.committedIndex(commitIndex)).isStoreOf(state.selfId, storeId);
    }

    /** Whether the storage must say that this entry is committed, since a crash takes the commit index. */
    boolean isNamingToBeKept() {
        return isNamingKept || (isNamingOpenAt(0) && !isNamingOpenAt(state.commitIndex));
    }

    void onNamingKept(boolean isKept) {
        isNamingKept = isKept && !namesAnother;
    }

    void onFoundedAlone() {
        foundedAlone = true;
    }

    /** Whether a directory of another server has belonged to this founding, or a compaction may hide that. */
    boolean mayHaveGrown() {
        return configurations.nameStoreBeside(state.selfId) || !(foundedAlone || configurations.beginWithFounders());
    }

    /** Whether the log gives this server's id to another directory, and has never named this one. */
    boolean awaitsNaming() {
        return namesAnother && !wasNamed;
    }

    /**
     * Whether this directory is out, by a member's word or by its own log. A new directory passes configurations from
     * before its time while it catches up; they prove nothing.
     */
    boolean isOut() {
        return removed || (isCommitted()
            && (lacksSelf ? wasNamed || state.voter : namesAnother && wasNamed && state.voter));
    }

    /** A leader calls this server: it is sent whatever it lacks. */
    void onCalled() {
        removed = secondFounding;
    }

    /** Whether what is promised from this directory counts for this server. */
    boolean isOwnStore(long storeId) {
        return newest().isStoreOf(state.selfId, storeId);
    }

    /** Whether the newest configuration says which directory this server's is. */
    boolean knowsOwnStore() {
        return newest().knowsStoreOf(state.selfId);
    }
}
