package io.balsa.raft.internal.identity;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.wire.Wish;

/**
 * Writes into the configuration, as leader, what members say of themselves and it does not say yet: which directory is
 * a newcomer's, or that of a voter that was rebuilt, and where a member that has moved is. None of this changes who
 * decides.
 *
 * <p>It also writes the first configuration of a new group, when {@link Upgrades} allows it.
 */
public final class Registrar {
    /** Addresses are written down no more often than this. */
    private static final long MOVES_NS = 1_000_000_000;

    private final RaftCore core;
    private final Configurations configurations;
    private final Links links;
    private final Credentials credentials;
    private final StorageFence fence;
    private final PeerAddresses addresses;
    private final Member self;
    private final Upgrades upgrades;
    private final long founding;
    private long movedNs;
    private long polledNs;
    /** Whether the last look left a naming for later. */
    private boolean isPutOff;

    /**
     * Takes as {@code self} this node as it is to be named: its directory, and where its peers find it. The group gets
     * {@code founding} as its id if this node raises it to {@link Levels#FOUNDING}.
     */
    public Registrar(RaftCore core, Configurations configurations, Links links, Credentials credentials,
                     StorageFence fence, PeerAddresses addresses, Member self, Upgrades upgrades, long founding) {
        this.founding = founding;
        this.fence = fence;
        this.core = core;
        this.configurations = configurations;
        this.links = links;
        this.credentials = credentials;
        this.addresses = addresses;
        this.self = self;
        this.upgrades = upgrades;
    }

    /** Called at intervals; writes what is new, if this node leads and no change is under way. */
    public void poll(long nowNs) {
        polledNs = nowNs;
        if (core.role() == Role.LEADER && core.administration().mayChange()) {
            final Members newest = newest();
            if (newest.level() >= Levels.MEMBERS) {
                writeChanges(newest, nowNs);
            } else {
                final int level = upgrades.levelOfNewGroup(newest.voters(), nowNs);
                if (level > newest.level()) {
                    core.administration().change(at(level), nowNs);
                }
            }
        }
    }

    private void writeChanges(Members newest, long nowNs) {
        if (credentials.hasChanged()) { // nearly never, and looking at them makes garbage
            final boolean mayMove = movedNs == 0 || nowNs - movedNs >= MOVES_NS;
            isPutOff = false;
            final Members known = known(newest, mayMove);
            if (known.membership().equals(newest.membership())) {
                credentials.markRead(mayMove && !isPutOff);
            } else {
                movedNs = mayMove ? nowNs : movedNs;
                core.administration().change(known, nowNs);
            }
        }
    }

    private Members newest() {
        return (Members) configurations.newest();
    }

    /** Returns the present members at this level, with all that is known of them. */
    public Members at(int level) {
        final Membership raised = newest().membership().withLevel(level);
        final boolean lacksId = level >= Levels.FOUNDING && raised.founding() == Membership.NO_FOUNDING;
        return known(new Members(lacksId ? raised.withFounding(founding) : raised), true);
    }

    private Members known(Members members, boolean withAddresses) {
        return new Members(members.membership().withMembers(members.membership().members().stream()
            .map(member -> known(member, withAddresses)).toList()));
    }

    private Member known(Member member, boolean withAddress) {
        final int row = links.rowOf(member.id());
        if (row >= 0 && fence.isElsewhere(row)) {
            return member;
        }
        if (row >= 0 && fence.awaitsHolder(row, polledNs)) {
            isPutOff = true;
            return member;
        }
        final long store = row < 0 ? self.store() : links.storeId(row);
        final String address = row < 0 ? self.address() : addressOf(member, row);
        final boolean isNewStore = store != member.store() && store != Links.UNKNOWN && mayName(member, row);
        return (isNewStore ? member.withStore(store) : member)
            .withAddress(address.isEmpty() || !withAddress ? member.address() : address);
    }

    /** What its last greeting said, unless a configuration has moved the member since. */
    private String addressOf(Member member, int row) {
        final String announced = credentials.address(row);
        final boolean wasMoved =
            !member.address().isEmpty() && member.address().equals(addresses.addressOf(member.id()));
        return wasMoved ? member.address() : announced;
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
