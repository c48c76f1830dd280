package io.balsa.raft.core;

/**
 * Tracks who belongs to the group. The newest configuration of the log counts once it is appended (thesis §4.1). Each
 * change gives {@linkplain Rows rows} to the new servers, and is passed on to {@link Electorate} and {@link Effects}.
 *
 * <p>A data directory is <em>named</em> once a configuration lists its storage id. A naming that replaces another
 * storage id is <em>open</em> until it is known to be committed, and <em>kept</em> once the storage records that
 * commit. A <em>second founding</em> means that this directory founded a group that already existed.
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
    /** The mask of the peers that the newest configuration lists. */
    private long memberRows;
    private boolean settled;
    /** Whether a notice of {@code onRemoved} holds, or this is a second founding. */
    private boolean removed;
    private boolean secondFounding;
    private boolean foundedAlone;
    private final long storeId;
    /** Whether a configuration of this log has named this directory. */
    private boolean wasNamed;
    /**
     * Whether the storage records that this directory's naming is committed. It becomes false when the newest
     * configuration lists another storage id for this server.
     */
    private boolean isNamingKept;
    /** Whether the newest configuration is an entry that omits this server's id. */
    private boolean lacksSelf;
    /** Whether the newest configuration lists another storage id for this server. */
    private boolean namesAnother;

    /** Puts the newest configuration into force without reporting it to {@code effects}. */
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
        recompute();
        promise.make(leaseNs); // the former incarnation may have promised just now
    }

    void append(long index, Configuration configuration) {
        configurations.append(index, configuration);
        adoptNewest();
    }

    /** Rolls back the configurations from {@code index} on, whose entries were truncated. */
    void truncateFrom(long index) {
        if (configurations.newestIndex() >= index) {
            configurations.truncateFrom(index);
            wasNamed = false;
            adoptNewest();
        }
    }

    void compactTo(long baseIndex) {
        configurations.compactTo(baseIndex);
    }

    /**
     * Replaces all configurations by that of a snapshot which covers the whole log. {@code index} is that of the
     * configuration's entry.
     */
    void resetTo(long index, Configuration configuration) {
        // Only index 0 proves that two configurations are equal: leaders may write different ones at any other.
        final boolean isThatOfTheFounders = index == 0 && configurations.newestIndex() == 0;
        wasNamed &= !isNamingOpen();
        configurations.resetTo(index, configuration);
        if (!isThatOfTheFounders) {
            adoptNewest();
        }
    }

    private void adoptNewest() {
        removed = secondFounding;
        recompute();
        promise.make(leaseNs); // the next answer may echo a round that was heard under a shorter lease
        effects.configured(configurations.newestIndex(), newest());
    }

    /**
     * Derives the cached state from the newest configuration. A removed peer stays a follower until
     * {@link Reconfiguration} releases it.
     */
    private void recompute() {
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

    /**
     * Returns the mask of {@code servers}, and assigns a row to each peer that lacks one. This server's bit is
     * {@code Electorate.SELF}.
     */
    private long rowsOf(int... servers) {
        long those = 0;
        for (final int server : servers) {
            those |= server == state.selfId ? Electorate.SELF : maskOf(server);
        }
        return those;
    }

    /**
     * Returns the mask of one peer, and assigns it a row if it has none. A step of a change either adds servers or
     * removes some, so two successive configurations list at most {@link Rows#MAX} together. The rows therefore suffice
     * if this server or its leader is among those. A newcomer that replays a full group from before the time of both
     * lacks one row. It has no say in that group, and leaves the peer out.
     *
     * <p>A wiped server takes the present members for the founders, so its first entry is no such step. Those members
     * give up their rows if necessary, and get new ones when the log lists them.
     */
    private long maskOf(int server) {
        final int row = rows.rowOf(server);
        if (row >= 0) {
            return 1L << row;
        }
        final boolean hasRoom = rows.makeRoom(peer -> !needs(peer))
            || rows.makeRoom(peer -> peer != state.leaderId && !Configurations.names(newest(), peer));
        return hasRoom || needs(state.selfId) ? 1L << rows.give(server) : 0;
    }

    /**
     * Returns whether {@code server} leads, or is listed from the last committed configuration on. A truncation can
     * bring that configuration back, but no older one. A follower answers its leader even if its log does not list it.
     */
    boolean needs(int server) {
        return server == state.leaderId
            || configurations.nameFrom(configurations.committedIndex(state.commitIndex), server);
    }

    Configuration newest() {
        return configurations.newest();
    }

    long newestIndex() {
        return configurations.newestIndex();
    }

    /** Returns the length of the lease by the newest configuration; 0 if leases are off. */
    long leaseNs() {
        return leaseNs;
    }

    /** Returns whether this server's priority is above 0, whatever those of the others are. */
    boolean hasPriority() {
        return ownPriority > 0;
    }

    /** Returns the mask of the voters whose priority is higher than this server's. */
    long preferredRows() {
        return preferredRows;
    }

    /**
     * Returns whether the newest configuration, committed or not, lists neither future nor outgoing voters. So no
     * change is in its joint phase or waits for it.
     */
    boolean isSettled() {
        return settled;
    }

    boolean isCommitted() {
        return configurations.newestIndex() <= state.commitIndex;
    }

    long memberRows() {
        return memberRows;
    }

    boolean isMember(int row) {
        return (memberRows >>> row & 1) != 0;
    }

    /**
     * Returns whether the newest configuration lists this server as a voter, old or new, and no removal was reported.
     */
    boolean isVoter() {
        return !removed && electorate.namesSelf();
    }

    /**
     * Returns whether this server may campaign. A voter that the newest configuration removes may do so until that
     * entry is committed: if no other server has the entry, no other may be able to win (thesis §4.2.2). The result is
     * false while {@code wasRemoved}.
     */
    boolean mayLead() {
        return !removed
            && (electorate.namesSelf() || (!isCommitted() && decides(configurations.beforeNewest(), state.selfId)));
    }

    private static boolean decides(Configuration configuration, int server) {
        return Configurations.contains(configuration.voters(), server)
            || Configurations.contains(configuration.outgoing(), server);
    }

    /** Records a member's notice that a committed configuration, which this log lacks, has removed this server. */
    void onRemoved() {
        removed = true;
    }

    /**
     * Returns whether a notice of removal holds, or this is a second founding. Unlike {@code isOut}, it ignores the
     * log.
     */
    boolean wasRemoved() {
        return removed;
    }

    /**
     * Notes that this directory founded a group that already existed. That is final: the logs share no history. From
     * here on, this server counts as removed.
     */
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

    /**
     * Returns whether the entry that lists this directory's storage id in place of another may still be truncated. It
     * is false while {@code isNamingKept}.
     */
    boolean isNamingOpen() {
        return !isNamingKept && isNamingOpenAt(state.commitIndex);
    }

    /**
     * Returns whether the newest configuration accepts this directory, while the one known to be committed at
     * {@code commitIndex} lists another storage id for this server.
     */
    private boolean isNamingOpenAt(long commitIndex) {
        return !namesAnother
            && !configurations.at(configurations.committedIndex(commitIndex)).isStoreOf(state.selfId, storeId);
    }

    /**
     * Returns whether the storage must record that the naming is committed, since a crash loses the commit index. It is
     * true if only the commit index shows that this directory has replaced another, and stays true while
     * {@code isNamingKept}.
     */
    boolean isNamingToBeKept() {
        return isNamingKept || (isNamingOpenAt(0) && !isNamingOpenAt(state.commitIndex));
    }

    /**
     * Notes whether the storage records that this directory's naming is committed. It counts as false while
     * {@code namesAnother}.
     */
    void onNamingKept(boolean isKept) {
        isNamingKept = isKept && !namesAnother;
    }

    /** Records that this directory founded its group as the only member, which a compacted log does not show. */
    void onFoundedAlone() {
        foundedAlone = true;
    }

    /**
     * Returns whether the group may ever have had another member. That is so if a configuration that is held lists
     * another server's storage id. The result is also true once the first configuration was compacted away, unless
     * {@code foundedAlone}.
     */
    boolean mayHaveGrown() {
        return configurations.nameStoreBeside(state.selfId) || !(foundedAlone || configurations.beginWithFounders());
    }

    /** Returns whether the log lists another storage id for this server, and has never listed its own. */
    boolean awaitsNaming() {
        return namesAnother && !wasNamed;
    }

    /**
     * Returns whether this directory was removed, replaced or founded a second time, by a member's notice or by its own
     * log. The older configurations that a new directory replays while it catches up prove nothing, and the newest
     * counts only once it is committed.
     */
    boolean isOut() {
        return removed || (isCommitted()
            && (lacksSelf ? wasNamed || state.voter : namesAnother && wasNamed && state.voter));
    }

    /** Withdraws a notice of removal, since a leader replicates to this server. A second founding stays removed. */
    void onCalled() {
        removed = secondFounding;
    }

    /**
     * Returns whether votes and acknowledgements with this storage id count for this server. Any id counts if the
     * newest configuration lists none for this server.
     */
    boolean isOwnStore(long storeId) {
        return newest().isStoreOf(state.selfId, storeId);
    }

    /** Returns whether the newest configuration lists a storage id for this server. */
    boolean knowsOwnStore() {
        return newest().knowsStoreOf(state.selfId);
    }
}
