package io.balsa.raft.spi;

import java.util.Set;

/** Holds all durable state of one node, as one locked directory. */
public interface Storage extends AutoCloseable {
    /** Says which of its server's votes and acknowledged entries a directory still holds. */
    enum Standing {
        /** All of them: its server votes, and what it holds counts. */
        VOTER,
        /**
         * Unknown: the directory was formatted without a bootstrap, and a server with this id may have voted before.
         * Its server follows, neither votes nor counts, and stays so.
         */
        FOLLOWER,
        /**
         * Term and vote, but not all entries that were acknowledged: it is being rebuilt from the peers, or its server
         * ended without a clean stop under {@link Durability#MEMORY_QUORUM}. Its server neither votes nor counts until
         * it holds all that a majority without it has confirmed.
         */
        REBUILDING,
        /**
         * Nothing, and being rebuilt: as {@link #REBUILDING}, and it votes again only above the terms of all other
         * members, each of which must have answered: some vote of its own is forgotten.
         */
        VOTE_LOST,
        /**
         * None yet: the directory was formatted for a server that joins a running group. It votes once the group
         * names this directory as a voter's.
         */
        JOINING
    }

    /**
     * Identifies the owner of a directory.
     *
     * @param clusterId equal on all members, in every frame
     * @param nodeId    this member
     * @param storeId   random, drawn when the directory was formatted: a wiped directory has another one
     * @param standing  as of when the directory was opened; {@link VoteStore#promote} may have raised it since
     * @param durability when an entry is acknowledged; equal on all members
     */
    record Identity(long clusterId, int nodeId, long storeId, Standing standing, Durability durability) {
        /** Creates an identity with {@link Durability#FORCED}. */
        public Identity(long clusterId, int nodeId, long storeId, Standing standing) {
            this(clusterId, nodeId, storeId, standing, Durability.FORCED);
        }

        /**
         * As above.
         *
         * @param voter whether the whole group is being founded; else {@link Standing#FOLLOWER}
         */
        public Identity(long clusterId, int nodeId, long storeId, boolean voter) {
            this(clusterId, nodeId, storeId, voter ? Standing.VOTER : Standing.FOLLOWER);
        }

        public Identity with(Standing other) {
            return new Identity(clusterId, nodeId, storeId, other, durability);
        }

        public Identity with(Durability other) {
            return new Identity(clusterId, nodeId, storeId, standing, other);
        }

        public boolean voter() {
            return standing == Standing.VOTER;
        }
    }

    Identity identity();

    /**
     * Names this run of the process: a counter kept in the directory, raised and forced at every open (high 32 bits),
     * above a random value (low 32 bits). Of two runs of one store, the later has the greater value.
     */
    long boot();

    VoteStore votes();

    RaftLog log();

    SnapshotStore snapshots();

    /**
     * The newest {@link Membership#level} whose entries and snapshots this storage keeps. Where one member's keeps only
     * those of level 1, its group can be given no other members.
     */
    default int newestLevel() {
        return 1;
    }

    /**
     * Refuses a set of members that is not the one that the directory was made for; a directory that knows of none
     * remembers this one. The engine calls this at each start before it takes part, unless log or snapshot say who the
     * members are: one that counted majorities of another set could lead alone, and what it acknowledged would be lost.
     * A storage that does not override it leaves that to the program.
     *
     * @param ids of all members, this one among them
     * @throws RaftException when they differ, or cannot be read or kept
     */
    default void requireFounders(Set<Integer> ids) {
    }

    /** Closes the log and unlocks the directory. */
    @Override
    void close();
}
