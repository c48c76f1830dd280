package io.balsa.raft.internal.identity;

import io.balsa.raft.core.Belonging;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.HelloDecoder;
import io.balsa.raft.wire.Wish;

/**
 * Fences storage that was removed or replaced. No message of a fenced directory reaches the core. It is sent no
 * entries, so its log still proves at every start that it is {@linkplain io.balsa.raft.internal.identity out}.
 *
 * <p>The proof is a committed membership that lists another storage id for the member, and is at least as new as the
 * sender's own. A member that lags lacks such a membership, and so fences no peer.
 *
 * <p>Without proof, a directory with an unexpected storage id is ignored only while the listed one is active. It is
 * also refused as leader if it may belong to another founding.
 */
public final class StorageFence implements Rows.Table {
    /** Handshake flag: the membership lists another storage id for the receiver. */
    static final long IS_TAKEN = 8;
    /** Handshake flag: a membership in the sender's log has listed its storage id. */
    private static final long WAS_NAMED = 16;
    /** Handshake flag: the sender's log lists another storage id for it, and has never listed its own. */
    private static final long AWAITS_NAMING = 32;
    /** Handshake flag: the sender knows that its directory was removed, replaced or founded a second time. */
    private static final long KNOWS_IT_IS_OUT = 64;
    /**
     * Handshake flag: the sender replaces no other directory, or the entry that lists its storage id in place of the
     * other's can no longer be truncated.
     */
    private static final long HAS_NO_OPEN_NAMING = 128;

    /** Election timeouts of silence after which a member counts as inactive. */
    private static final int INACTIVE_TIMEOUTS = 2;
    /** Election timeouts within which a member that has lost its leader surely sends it a handshake. */
    private static final int RETURN_TIMEOUTS = 6;
    /** How many former storage ids are remembered for each member. */
    private static final int FORMER_STORE_IDS = 16;

    private final RaftCore core;
    private final Configurations configurations;
    private final Links links;
    private final Credentials credentials;
    private final Claim[] claims = new Claim[Rows.MAX];
    /**
     * For each {@linkplain Rows row}, the storage id that stays accepted as leader, even while this log catches up
     * through older memberships that list another.
     */
    private final long[] trustedStoreId = new long[Rows.MAX];
    /** Since when, and in which term, each peer has asked this leader to list its storage id in place of another. */
    private final long[] askedNs = new long[Rows.MAX];
    private final long[] askedInTerm = new long[Rows.MAX];
    /** The former storage ids of each row, the latest first, and whether the present one is among them. */
    private final long[][] formerStoreIds = new long[Rows.MAX][FORMER_STORE_IDS];
    private final boolean[] hasReturned = new boolean[Rows.MAX];
    private final long electionTimeoutNs;
    private final boolean isFounder;

    /**
     * Holds what a handshake says of the sender's directory.
     *
     * @param index the index of its newest membership
     * @param hasVoted whether it claims to have been a voter
     * @param isNamingOpen whether the entry that lists its storage id may have been truncated
     * @param joins whether it was made for a newcomer, and has never had a vote
     * @param votes whether it votes now, so that it is not being rebuilt
     * @param founded whether it was made to found a group, and has replaced no other directory
     * @param recovers whether it takes part in an unsafe recovery
     * @param onlyFollows as {@link Reinstatement#ONLY_FOLLOWS}
     * @param rebuilds as {@link Reinstatement#REBUILDS}
     */
    record Claim(long store, long index, boolean hasVoted, boolean wasNamed, boolean isNamingOpen, boolean joins,
                 boolean knowsItIsOut, boolean votes, boolean founded, boolean recovers, boolean onlyFollows,
                 boolean rebuilds) {
        /** Reads a handshake. In an unsafe recovery the sender counts as never having voted, as the operator asked. */
        static Claim of(HelloDecoder hello, long flags) {
            final boolean wasNamed = (flags & WAS_NAMED) != 0;
            final boolean hasVoted = hello.recovers() == BooleanType.NO && (flags & AWAITS_NAMING) == 0
                && (hello.votes() == BooleanType.YES || (wasNamed && hello.keptTerm() != Links.NO_CLAIM));
            return new Claim(hello.storeId(), hello.configurationIndex(), hasVoted, wasNamed,
                hello.configurationIndex() > 0 && (flags & HAS_NO_OPEN_NAMING) == 0,
                hello.wish() == Wish.TO_JOIN, (flags & KNOWS_IT_IS_OUT) != 0,
                hello.votes() == BooleanType.YES && hello.recovers() == BooleanType.NO,
                (flags & Credentials.IS_FOUNDER) != 0, hello.recovers() == BooleanType.YES,
                (flags & Reinstatement.ONLY_FOLLOWS) != 0, (flags & Reinstatement.REBUILDS) != 0);
        }
    }

    /** {@code isFounder} is this member's {@link io.balsa.raft.spi.Storage#upgradesByItself}. */
    public StorageFence(RaftCore core, Configurations configurations, Links links, Credentials credentials,
                        long electionTimeoutNs, boolean isFounder) {
        this.electionTimeoutNs = electionTimeoutNs;
        this.isFounder = isFounder;
        this.core = core;
        this.configurations = configurations;
        this.links = links;
        this.credentials = credentials;
        links.rows().register(this);
    }

    @Override
    public void clear(int row) {
        claims[row] = null;
        trustedStoreId[row] = Links.UNKNOWN;
        askedNs[row] = 0;
        askedInTerm[row] = 0;
        formerStoreIds[row] = new long[FORMER_STORE_IDS]; // all Links.UNKNOWN
        hasReturned[row] = false;
    }

    /**
     * Returns the handshake flags that describe this member's directory. One that replaced another never claims to be a
     * founder, however it was formatted: a member that lags would take it for a {@link #isRivalFounder rival}.
     */
    long flags() {
        final Belonging belonging = core.belonging();
        return (belonging.wasNamed() ? WAS_NAMED : 0) | (belonging.awaitsNaming() ? AWAITS_NAMING : 0)
            | (belonging.isOut() ? KNOWS_IT_IS_OUT : 0) | (belonging.isNamingOpen() ? 0 : HAS_NO_OPEN_NAMING)
            | (isFounder && !belonging.isNamingToBeKept() ? Credentials.IS_FOUNDER : 0);
    }

    /** Remembers the claim of the directory that has this row now. */
    void onHello(int row, Claim claim) {
        if (claims[row] == null || claim.store() != claims[row].store()) {
            askedInTerm[row] = 0;
            hasReturned[row] = indexOfFormer(row, claim.store()) >= 0;
            if (claims[row] != null) {
                rememberFormer(row, claims[row].store());
            }
        }
        claims[row] = claim;
    }

    /** Returns this peer's last accepted claim; null before its handshake. */
    Claim claimOf(int row) {
        return claims[row];
    }

    /** Moves the storage id to the front, so that two alternating ids cannot evict the others. */
    private void rememberFormer(int row, long store) {
        final int index = indexOfFormer(row, store);
        System.arraycopy(formerStoreIds[row], 0, formerStoreIds[row], 1, index < 0 ? FORMER_STORE_IDS - 1 : index);
        formerStoreIds[row][0] = store;
    }

    private int indexOfFormer(int row, long store) {
        for (int index = 0; index < FORMER_STORE_IDS; index++) {
            if (formerStoreIds[row][index] == store) {
                return index;
            }
        }
        return -1;
    }

    /** Accepts this peer as leader: a member with a newer membership follows it, so this log merely lags. */
    void trustAsLeader(int row) {
        trustedStoreId[row] = links.storeId(row);
    }

    /** Returns whether a directory that has voted claims the id of a committed member that is still active. */
    boolean isOccupied(int row, Claim claim, long nowNs) {
        final long holder = links.storeId(row);
        final long index = configurations.committedIndex(core.commitIndex());
        return (claim.votes() || claim.hasVoted()) && claim.store() != holder && claim.index() <= index
            && isListed(links.id(row), holder) && configurations.at(index).knowsStoreOf(links.id(row))
            && configurations.at(index).isStoreOf(links.id(row), holder)
            && !links.isSilent(row, INACTIVE_TIMEOUTS * electionTimeoutNs, nowNs);
    }

    /**
     * Returns whether a leader must wait before it lists this peer's storage id in place of another. A directory that
     * votes already, or was seen here before, may be a replaced one whose handshake came late. The delay lets the
     * listed directory send a handshake too.
     */
    boolean checkNamingDelay(int row, long nowNs) {
        final Claim claim = claims[row];
        if (claim == null || !credentials.namesAnother(row, claim.store())) {
            return false;
        }
        final boolean votesAlready = claim.votes() && credentials.wish(row) == Wish.TO_BE_NAMED;
        if (!votesAlready && !hasReturned[row]) {
            return false;
        }
        if (askedInTerm[row] != core.currentTerm()) {
            askedInTerm[row] = core.currentTerm();
            askedNs[row] = nowNs;
        }
        return nowNs - askedNs[row] < RETURN_TIMEOUTS * electionTimeoutNs;
    }

    /** Returns whether the newest membership lists another storage id for this peer than the claimed one. */
    boolean isTaken(int row, Claim claim) {
        return credentials.namesAnother(row, claim.store());
    }

    /**
     * Returns whether to refuse a handshake from this address, because the member's id belongs to another directory.
     */
    boolean refuses(int row, Claim claim, String address) {
        return isReplaced(row, claim) || isAtWrongAddress(row, claim, address);
    }

    /**
     * Returns whether the committed membership lists the claimed storage id. A newer membership that replaces it may
     * then still be truncated.
     */
    boolean isStillNamed(int row, Claim claim) {
        final Configuration committed = configurations.at(configurations.committedIndex(core.commitIndex()));
        return committed.knowsStoreOf(links.id(row)) && committed.isStoreOf(links.id(row), claim.store());
    }

    /** Returns whether the membership has given this peer's id to another address since its last handshake. */
    boolean isAtWrongAddress(int row) {
        return claims[row] != null && isAtWrongAddress(row, claims[row], credentials.address(row));
    }

    private boolean isReplaced(int row, Claim claim) {
        return credentials.namesAnother(row, claim.store()) && hasSuccessor(row, claim);
    }

    /**
     * Returns whether a committed membership has replaced the claimed directory. Indexes alone cannot tell: a directory
     * whose own membership entry was truncated may be the successor of the listed one. Such a directory is sent the
     * log, unless {@link #isOccupied}.
     */
    private boolean hasSuccessor(int row, Claim claim) {
        if (!claim.hasVoted() || (claim.isNamingOpen() && !configurations.nameStore(links.id(row), claim.store()))) {
            return false;
        }
        final long index = configurations.committedIndex(core.commitIndex());
        return claim.index() <= index && !configurations.at(index).isStoreOf(links.id(row), claim.store());
    }

    /**
     * Returns whether the claim comes from the wrong address. If a member has never voted, a directory with an older
     * log may take over its id only from the listed address: the operator chose that host, and one address serves one
     * directory. Voters without a listed storage id are exempt: a restore lists none, and they may have moved.
     */
    private boolean isAtWrongAddress(int row, Claim claim, String address) {
        final long index = configurations.committedIndex(core.commitIndex());
        final Member member = ((Members) configurations.newest()).membership().find(links.id(row)).orElse(null);
        if (member == null || member.store() == claim.store() || member.address().isEmpty() || address.isEmpty()
            || member.address().equals(address) || claim.index() > index) {
            return false;
        }
        return isTaken(row, claim) ? claim.joins() && claim.wasNamed()
            : !member.votes() && !member.voted() && (claim.hasVoted() || claim.wasNamed());
    }

    /**
     * Returns whether to drop all messages of this peer except handshakes. Its claim may be old, so the caller sends it
     * a handshake. An unknown storage id counts as a wrong one.
     */
    public boolean fences(int row) {
        if (core.belonging().isSecondFounding()) {
            return true;
        }
        return credentials.namesAnother(row, links.storeId(row))
            && (links.storeId(row) == Links.UNKNOWN || (claims[row] != null && isReplaced(row, claims[row])));
    }

    /**
     * Returns whether to ignore this peer as candidate or leader; the caller then sends it a handshake. A peer outside
     * the newest membership must be listed in the committed one, or show a newer one. The present leader is exempt,
     * since it may be handing over after its own removal.
     */
    public boolean checkLeaderBan(int row) {
        if (isRivalFounder(row)) {
            return true;
        }
        trustedStoreId[row] = links.storeId(row);
        final int peer = links.id(row);
        if (peer == core.leaderId() || configurations.newestIndex() == 0
            || ((Members) configurations.newest()).isMember(peer)) {
            return false;
        }
        return links.storeId(row) == Links.UNKNOWN || isRemoved(row)
            || (claims[row] != null && hasSuccessor(row, claims[row]));
    }

    /**
     * Returns whether this peer is a founder for whose id this log lists only other storage ids. A founder is the first
     * directory with its id, so even an uncommitted entry here proves another founding.
     */
    public boolean isRivalFounder(int row) {
        final Claim claim = claims[row];
        return claim != null && claim.founded() && isTaken(row, claim) && claim.store() != trustedStoreId[row]
            && !configurations.nameStore(links.id(row), claim.store());
    }

    /**
     * Returns whether the core gets this peer's entries despite {@link #checkLeaderBan}. A sole voter appends none of
     * them, but they prove to it that another founding exists and has left level 1.
     */
    public boolean mayProveAnotherFounding(int row) {
        return core.role() == Role.LEADER && core.voterRows() == 0 && claims[row] != null && claims[row].wasNamed();
    }

    /** Returns whether a committed membership has removed this peer, and it holds no newer one. */
    boolean isRemoved(int row) {
        final Claim claim = claims[row];
        final long index = configurations.committedIndex(core.commitIndex());
        return index > 0 && !core.belonging().isSecondFounding()
            && (claim == null ? links.storeId(row) != Links.UNKNOWN
                : index >= claim.index() && (claim.wasNamed() || !claim.joins()))
            && !((Members) configurations.at(index)).isMember(links.id(row))
            && !((Members) configurations.newest()).isMember(links.id(row));
    }

    /** Returns whether the newest membership lists this storage id for the peer, which proves a common history. */
    boolean isListed(int peer, long store) {
        return configurations.newest().knowsStoreOf(peer) && configurations.newest().isStoreOf(peer, store);
    }
}
