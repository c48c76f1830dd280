package io.balsa.raft;

import java.util.ArrayList;
import java.util.List;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.wire.Wish;

/**
 * Writes into the configuration, as leader, what members say of themselves and it does not say yet: which directory is
 * a newcomer's, or that of a voter that was rebuilt, and where a member that has moved is. None of this changes who
 * decides.
 *
 * <p>The first configuration is its work as well. It takes the group to the newest level, from which older programs are
 * kept out, so somebody must ask for it, unless the whole group is new.
 */
final class Registrar {
    /** Addresses are written down no more often than this. */
    private static final long MOVES_NS = 1_000_000_000;

    private final RaftCore core;
    private final RaftLog log;
    private final Configurations configurations;
    private final Links links;
    private final Credentials credentials;
    private final Whereabouts whereabouts;
    private final Member self;
    private final int ownLevel;
    private final boolean raisesNewGroups;
    private final long patienceNs;
    private long movedNs;

    /**
     * @param self            this node as it is to be named: its directory and where its peers find it
     * @param ownLevel        the newest one that this node knows
     * @param raisesNewGroups whether a group that is new goes to the newest level by itself
     * @param patienceNs      a member that was silent for so long may have been replaced by an older program
     */
    Registrar(RaftCore core, RaftLog log, Configurations configurations, Links links, Credentials credentials,
              Whereabouts whereabouts, Member self, int ownLevel, boolean raisesNewGroups, long patienceNs) {
        this.core = core;
        this.log = log;
        this.configurations = configurations;
        this.links = links;
        this.credentials = credentials;
        this.whereabouts = whereabouts;
        this.self = self;
        this.ownLevel = ownLevel;
        this.raisesNewGroups = raisesNewGroups;
        this.patienceNs = patienceNs;
    }

    /** Called at intervals; writes what is new, if this node leads and no change is under way. */
    void look(long nowNs) {
        if (core.role() == Role.LEADER && core.administration().mayChange()) {
            final Members newest = newest();
            if (newest.level() > 1) {
                writeNews(newest, nowNs);
            } else if (raisesByItself() && allKnowTheNewestLevel(newest, nowNs)) {
                core.administration().change(upgraded(), nowNs);
            }
        }
    }

    /** Whether this leader takes its group from level 1 to the newest as soon as all members have answered. */
    boolean raisesByItself() {
        return raisesNewGroups && isNewGroup();
    }

    private void writeNews(Members newest, long nowNs) {
        if (credentials.haveNews()) { // nearly never, and looking at them makes garbage
            final boolean mayMove = movedNs == 0 || nowNs - movedNs >= MOVES_NS;
            final Members known = known(newest, mayMove);
            if (known.membership().equals(newest.membership())) {
                credentials.areRead(mayMove);
            } else {
                movedNs = mayMove ? nowNs : movedNs;
                core.administration().change(known, nowNs);
            }
        }
    }

    private boolean allKnowTheNewestLevel(Members newest, long nowNs) {
        for (final int server : newest.voters()) {
            if (!knowsTheNewestLevel(server, nowNs)) {
                return false;
            }
        }
        return true;
    }

    private boolean knowsTheNewestLevel(int server, long nowNs) {
        final int row = links.rowOf(server);
        return row < 0 ? ownLevel >= Membership.NEWEST_LEVEL : credentials.speaks(row) >= Membership.NEWEST_LEVEL
            && links.isKnown(row) && !links.isSilent(row, patienceNs, nowNs);
    }

    private Members newest() {
        return (Members) configurations.newest();
    }

    /**
     * Whether the log begins with this very leader's first entry, or holds nothing but the first entries of leaders:
     * then no older program has anything to go back to.
     */
    private boolean isNewGroup() {
        return log.firstIndex() == 1 && (core.termAt(1) == core.currentTerm() || eachTermHasOneEntry());
    }

    private boolean eachTermHasOneEntry() {
        for (long index = core.lastIndex(); index > 1; index--) {
            if (core.termAt(index) == core.termAt(index - 1)) {
                return false;
            }
        }
        return true;
    }

    /**
     * The members that cannot be taken to the newest level now.
     *
     * @return for each who it is and why, as a part of a sentence; empty where nothing is in the way
     */
    List<String> whatHoldsLevelBack(long nowNs) {
        final List<String> reasons = new ArrayList<>();
        for (final Member member : newest().membership().members()) {
            if (!knowsTheNewestLevel(member.id(), nowNs)) {
                final int row = links.rowOf(member.id());
                final boolean answers = row < 0 || links.isKnown(row) && !links.isSilent(row, patienceNs, nowNs);
                reasons.add("node " + member.id() + (answers ? " knows level "
                    + (row < 0 ? ownLevel : credentials.speaks(row)) + " only" : " does not answer"));
            }
        }
        return reasons;
    }

    /** The present members at the newest level, with all that is known of them. */
    Members upgraded() {
        return known(new Members(newest().membership().withLevel(Membership.NEWEST_LEVEL)), true);
    }

    private Members known(Members members, boolean withAddresses) {
        return new Members(new Membership(members.level(), members.membership().members().stream()
            .map(member -> known(member, withAddresses)).toList()));
    }

    private Member known(Member member, boolean withAddress) {
        final int row = links.rowOf(member.id());
        final long store = row < 0 ? self.store() : links.storeId(row);
        final String address = row < 0 ? self.address() : addressOf(member, row);
        final boolean isNewStore = store != member.store() && store != Links.UNKNOWN && mayName(member, row);
        return (isNewStore ? member.withStore(store) : member)
            .withAddress(address.isEmpty() || !withAddress ? member.address() : address);
    }

    /** What its last greeting said, unless a configuration has moved the member since. */
    private String addressOf(Member member, int row) {
        final String greeted = credentials.address(row);
        final boolean wasMoved =
            !member.address().isEmpty() && member.address().equals(whereabouts.addressOf(member.id()));
        return wasMoved ? member.address() : greeted;
    }

    /**
     * Whether the directory of this member may be written down. A voter that was wiped, and started as if it were new,
     * has forgotten votes: its new directory is none that may be named, unless it was rebuilt by the rules.
     */
    private boolean mayName(Member member, int row) {
        if (row < 0) {
            return member.store() == Membership.ANY_STORE || core.belonging().asksToBeNamed();
        }
        final Wish wish = credentials.wish(row);
        final boolean isVoter = member.votes() || member.voted();
        return switch (wish) {
            case TO_BE_NAMED -> true;
            case TO_JOIN -> !isVoter;
            default -> member.store() == Membership.ANY_STORE;
        };
    }
}
