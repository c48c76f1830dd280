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
 * Decides which directory may speak under a member's id. One that has had its time is shut out: nothing that it sends
 * reaches the core, and it is sent no entries, so its log stays as the evidence against it.
 *
 * <p>The proof is a committed configuration that gives the id to another directory, and is no older than the newest one
 * of the claimant. A node that lags has no such configuration, and so shuts nobody out.
 *
 * <p>Without proof a doubtful directory gets no verdict. It only gives way to a member that serves, and does not lead
 * this node if it may have founded another history.
 */
public final class StorageFence implements Rows.Table {
    /** In the reserved field of a greeting: the receiver's id belongs to another directory. */
    static final long IS_TAKEN = 8;
    /** In the same field: a configuration in the sender's log has named its directory. */
    private static final long WAS_NAMED = 16;
    /** In the same field: the sender's log gives its id to another directory, and has never named its own. */
    private static final long AWAITS_NAMING = 32;
    /** In the same field: the sender knows that it is out. */
    private static final long KNOWS_IT_IS_OUT = 64;
    /** In the same field: no truncation can give the sender's id back to a directory before it. */
    private static final long HAS_NO_OPEN_NAMING = 128;

    /** Election timeouts of silence after which a member no longer counts as serving. */
    private static final int SERVING_TIMEOUTS = 2;
    /** Election timeouts within which a member that has lost its leader greets it again, with room to spare. */
    private static final int RETURN_TIMEOUTS = 6;
    /** So many former directories of one id are remembered. */
    private static final int FORMER_STORE_IDS = 16;

    private final RaftCore core;
    private final Configurations configurations;
    private final Links links;
    private final Credentials credentials;
    private final Claim[] claims = new Claim[Rows.MAX];
    /** The directory that is heard as a leader, whichever configurations this log passes while it catches up. */
    private final long[] trustedStoreId = new long[Rows.MAX];
    /** Since when the directory in each row has asked this node, as leader of that term, for another one's seat. */
    private final long[] askedNs = new long[Rows.MAX];
    private final long[] askedInTerm = new long[Rows.MAX];
    /** The directories that had each row before the present one, the latest first, and whether it is among them. */
    private final long[][] formerStoreIds = new long[Rows.MAX][FORMER_STORE_IDS];
    private final boolean[] hasReturned = new boolean[Rows.MAX];
    private final long electionTimeoutNs;
    private final boolean isFounder;

    /**
     * Holds what a greeting says of the directory behind it.
     *
     * @param index    of its newest configuration
     * @param hasVoted whether it has been a voter's, by its own account
     * @param isOpen   whether the entry that names it may have been lost; older programs do not say
     * @param joins    whether it was made for a newcomer, and has never had a vote
     * @param votes    whether it votes now, so that it is not being rebuilt
     * @param founded  whether it was made to found a group, and has succeeded no other
     */
    record Claim(long store, long index, boolean hasVoted, boolean wasNamed, boolean isOpen, boolean joins,
                 boolean knowsItIsOut, boolean votes, boolean founded) {
        /** A node that recovers unsafely claims no past: the operator has told it to count whatever it has left. */
        static Claim of(HelloDecoder hello, long flags) {
            final boolean wasNamed = (flags & WAS_NAMED) != 0;
            final boolean hasVoted = hello.recovers() == BooleanType.NO && (flags & AWAITS_NAMING) == 0
                && (hello.votes() == BooleanType.YES || (wasNamed && hello.keptTerm() != Links.NO_CLAIM));
            return new Claim(hello.storeId(), hello.configurationIndex(), hasVoted, wasNamed,
                hello.configurationIndex() > 0 && (flags & HAS_NO_OPEN_NAMING) == 0,
                hello.wish() == Wish.TO_JOIN, (flags & KNOWS_IT_IS_OUT) != 0,
                hello.votes() == BooleanType.YES && hello.recovers() == BooleanType.NO,
                (flags & Credentials.IS_FOUNDER) != 0);
        }
    }

    /** Takes {@link io.balsa.raft.spi.Storage#upgradesByItself} of this node as {@code isFounder}. */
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
     * Returns what this node's greetings say of its own directory. One that the group has named in the place of another
     * is no founder's, however it was formatted: a member that lags would take it for a {@link #isRivalFounder rival}.
     */
    long flags() {
        final Belonging belonging = core.belonging();
        return (belonging.wasNamed() ? WAS_NAMED : 0) | (belonging.awaitsNaming() ? AWAITS_NAMING : 0)
            | (belonging.isOut() ? KNOWS_IT_IS_OUT : 0) | (belonging.isNamingOpen() ? 0 : HAS_NO_OPEN_NAMING)
            | (isFounder && !belonging.isNamingToBeKept() ? Credentials.IS_FOUNDER : 0);
    }

    /** Remembers the claim of the directory that has this row now; null for a program of level 1. */
    void onHello(int row, Claim claim) {
        if (claim == null || claims[row] == null || claim.store() != claims[row].store()) {
            askedInTerm[row] = 0;
            hasReturned[row] = claim != null && placeOf(row, claim.store()) >= 0;
            if (claims[row] != null) {
                rememberFormer(row, claims[row].store());
            }
        }
        claims[row] = claim;
    }

    /** Moves the directory to the front, so that two which take turns push no other one out. */
    private void rememberFormer(int row, long store) {
        final int place = placeOf(row, store);
        System.arraycopy(formerStoreIds[row], 0, formerStoreIds[row], 1, place < 0 ? FORMER_STORE_IDS - 1 : place);
        formerStoreIds[row][0] = store;
    }

    /** Returns the place of a directory among the row's former ones, or -1. */
    private int placeOf(int row, long store) {
        for (int place = 0; place < FORMER_STORE_IDS; place++) {
            if (formerStoreIds[row][place] == store) {
                return place;
            }
        }
        return -1;
    }

    /** A member with a newer configuration follows the peer in this row, so this log only lags. */
    void trustAsLeader(int row) {
        trustedStoreId[row] = links.storeId(row);
    }

    /** Returns whether a directory that has voted claims the row of the committed member, while that one serves. */
    boolean isOccupied(int row, Claim claim, long nowNs) {
        final long holder = links.storeId(row);
        final long index = configurations.committedIndex(core.commitIndex());
        return (claim.votes() || claim.hasVoted()) && claim.store() != holder && claim.index() <= index
            && isListed(links.id(row), holder) && configurations.at(index).knowsStoreOf(links.id(row))
            && configurations.at(index).isStoreOf(links.id(row), holder)
            && !links.isSilent(row, SERVING_TIMEOUTS * electionTimeoutNs, nowNs);
    }

    /**
     * Returns whether a leader must put off the naming that this peer asks for. A directory that votes already, or
     * that has had the row before, may be a former one that has taken the row, as by a late greeting. So the member
     * gets the time to take it back.
     */
    boolean awaitsHolder(int row, long nowNs) {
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

    /** Returns whether this peer's id belongs to some other directory than that of the claim. */
    boolean isTaken(int row, Claim claim) {
        return credentials.namesAnother(row, claim.store());
    }

    /** Returns whether a directory that greets from this address must leave the row to another one. */
    boolean refuses(int row, Claim claim, String address) {
        return isReplaced(row, claim) || isElsewhere(row, claim, address);
    }

    /** Returns whether the committed configuration names this directory, so that a newer one is no proof yet. */
    boolean isStillNamed(int row, Claim claim) {
        final Configuration committed = configurations.at(configurations.committedIndex(core.commitIndex()));
        return committed.knowsStoreOf(links.id(row)) && committed.isStoreOf(links.id(row), claim.store());
    }

    /** Returns whether the directory that has this row greeted before its id went to a member at another address. */
    boolean isElsewhere(int row) {
        return claims[row] != null && isElsewhere(row, claims[row], credentials.address(row));
    }

    private boolean isReplaced(int row, Claim claim) {
        return credentials.namesAnother(row, claim.store()) && hasSuccessor(row, claim);
    }

    /**
     * An index proves no descent: a directory whose naming was lost may be the successor of the one that is named. It
     * is sent the log unless its seat {@link #isOccupied}.
     */
    private boolean hasSuccessor(int row, Claim claim) {
        if (!claim.hasVoted() || (claim.isOpen() && !configurations.nameStore(links.id(row), claim.store()))) {
            return false;
        }
        final long index = configurations.committedIndex(core.commitIndex());
        return claim.index() <= index && !configurations.at(index).isStoreOf(links.id(row), claim.store());
    }

    /**
     * A member that has never voted passes to a directory with an older log only at the member's own address. The
     * operator meant that host, and two directories cannot take turns at one address. A restore leaves the seats of
     * voters unnamed, and those may have moved.
     */
    private boolean isElsewhere(int row, Claim claim, String address) {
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
     * Returns whether all but the greetings of this peer are to be dropped. Its claim may be old, so the caller greets
     * it. A peer that has not said which directory it has may have any.
     */
    public boolean fences(int row) {
        if (core.belonging().isSecondFounding()) {
            return true;
        }
        return credentials.namesAnother(row, links.storeId(row))
            && (links.storeId(row) == Links.UNKNOWN || (claims[row] != null && isReplaced(row, claims[row])));
    }

    /**
     * Returns whether this peer is not to be heard as a candidate or a leader, so the caller greets it. One that is no
     * member must show a newer configuration than the committed one, or be the directory that this one names. The
     * present leader may be handing over after its own removal.
     */
    public boolean mayNotLead(int row) {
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
     * Returns whether this peer founded a group under an id for which this log knows only other directories. A founder
     * is the first with its id, so the index of its configuration says nothing, and this log need not be committed.
     */
    public boolean isRivalFounder(int row) {
        final Claim claim = claims[row];
        return claim != null && claim.founded() && isTaken(row, claim) && claim.store() != trustedStoreId[row]
            && !configurations.nameStore(links.id(row), claim.store());
    }

    /**
     * Returns whether this peer's entries are to reach the core all the same. The only voter takes none, and learns
     * from them of a founding that is beyond its first level.
     */
    public boolean mayProveAnotherFounding(int row) {
        return core.role() == Role.LEADER && core.voterRows() == 0 && claims[row] != null && claims[row].wasNamed();
    }

    /** Returns whether a committed configuration has removed this peer, and it holds no newer one. */
    boolean isRemoved(int row) {
        final Claim claim = claims[row];
        final long index = configurations.committedIndex(core.commitIndex());
        return index > 0 && !core.belonging().isSecondFounding()
            && (claim == null ? links.storeId(row) != Links.UNKNOWN
                : index >= claim.index() && (claim.wasNamed() || !claim.joins()))
            && !((Members) configurations.at(index)).isMember(links.id(row))
            && !((Members) configurations.newest()).isMember(links.id(row));
    }

    /** Returns whether this node's configuration names that very directory, which thus shares its history. */
    boolean isListed(int peer, long store) {
        return configurations.newest().knowsStoreOf(peer) && configurations.newest().isStoreOf(peer, store);
    }
}
