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
 * Records in the membership, as leader, what handshakes report: the storage id of a newcomer or of a rebuilt voter, and
 * the address of a member that has moved. The set of voters stays the same. In an {@linkplain PeerAddresses outdated}
 * membership it replaces every address by the one in use, which is empty for a member that was not named or heard.
 *
 * <p>It also writes the first membership entry of a new group, when {@link Upgrades} allows it.
 */
public final class Registrar {
    /** The least interval between two entries that only change addresses. */
    private static final long MOVE_INTERVAL_NS = 1_000_000_000;

    private final RaftCore core;
    private final Configurations configurations;
    private final Links links;
    private final Credentials credentials;
    private final StorageFence fence;
    private final PeerAddresses addresses;
    private final Member self;
    private final Upgrades upgrades;
    private final FirstVersion firstVersion;
    private final FoundingId foundingId;
    private final long drawnId;
    private long movedNs;
    private long polledNs;
    /** Whether the last poll postponed the recording of a storage id. */
    private boolean isNamingDelayed;

    /**
     * {@code self} is this member, with its storage id and address. {@code drawnId} becomes the id of the group's
     * founding if this member raises the group to {@link Levels#FOUNDING}, and no voter has an id.
     */
    public Registrar(RaftCore core, Configurations configurations, Links links, Credentials credentials,
                     StorageFence fence, PeerAddresses addresses, Member self, Upgrades upgrades,
                     FirstVersion firstVersion, FoundingId foundingId, long drawnId) {
        this.firstVersion = firstVersion;
        this.foundingId = foundingId;
        this.drawnId = drawnId;
        this.fence = fence;
        this.core = core;
        this.configurations = configurations;
        this.links = links;
        this.credentials = credentials;
        this.addresses = addresses;
        this.self = self;
        this.upgrades = upgrades;
    }

    /** Appends the changes, if this member leads and no other change is under way. Called at intervals. */
    public void poll(long nowNs) {
        polledNs = nowNs;
        if (core.role() == Role.LEADER && core.administration().mayChange()) {
            final Members newest = newest();
            if (newest.level() >= Levels.MEMBERS) {
                writeChanges(newest, nowNs);
            } else if (mayRise(nowNs)) {
                core.administration().change(at(upgrades.levelOfFirstMembership(newest.voters(), nowNs)), nowNs);
            }
        }
    }

    /** Appends the raise to exactly {@code level}, if this member may change the group and all members know it. */
    public void tryRaise(int level, long nowNs) {
        if (core.administration().mayChange() && upgrades.isKnownToAll(level, newest().membership(), nowNs)
            && credentials.firstStates().difference().isEmpty()) {
            core.administration().change(at(level), nowNs);
        }
    }

    /** Returns whether a group at level 1 is about to get its first membership without an operator. */
    public boolean mayRise(long nowNs) {
        final int level = upgrades.levelOfFirstMembership(newest().voters(), nowNs);
        return level > Levels.FIRST && firstVersion.choose(level).isPresent()
            && credentials.firstStates().areCompared();
    }

    private void writeChanges(Members newest, long nowNs) {
        if (credentials.hasChanged()) { // rare; the comparison below allocates
            final boolean mayMove = movedNs == 0 || nowNs - movedNs >= MOVE_INTERVAL_NS;
            isNamingDelayed = false;
            final Members next = updated(newest, mayMove);
            if (next.membership().equals(newest.membership())) {
                credentials.markRead(mayMove && !isNamingDelayed);
            } else {
                movedNs = mayMove ? nowNs : movedNs;
                core.administration().change(next, nowNs);
            }
        }
    }

    private Members newest() {
        return (Members) configurations.newest();
    }

    /**
     * Returns the present members at this {@linkplain Levels level}, with their known storage ids and addresses. The
     * version stays, unless this is the group's first membership.
     *
     * @throws IllegalArgumentException when no first version suits all founders, or their first states differ
     */
    public Members at(int level) {
        credentials.firstStates().difference().ifPresent(found -> {
            throw new IllegalArgumentException(found);
        });
        final int version = newest().level() > Levels.FIRST ? newest().version() : firstVersion.choose(level)
            .orElseThrow(() -> new IllegalArgumentException(firstVersion.describeFounders()));
        final Membership raised = newest().membership().withLevel(level).withVersion(version);
        final boolean lacksId = level >= Levels.FOUNDING && raised.founding() == Membership.NO_FOUNDING;
        return updated(new Members(lacksId ? raised.withFounding(foundingId.choose(drawnId)) : raised), true);
    }

    private Members updated(Members members, boolean withAddresses) {
        final boolean erases = withAddresses && addresses.isOutdated(members);
        return new Members(members.membership().withMembers(members.membership().members().stream()
            .map(member -> updated(member, withAddresses))
            .map(member -> erases ? member.withAddress(addresses.addressOf(member.id())) : member).toList()));
    }

    private Member updated(Member member, boolean withAddress) {
        final int row = links.rowOf(member.id());
        if (row >= 0 && fence.isAtWrongAddress(row)) {
            return member;
        }
        if (row >= 0 && fence.checkNamingDelay(row, polledNs)) {
            isNamingDelayed = true;
            return member;
        }
        final long store = row < 0 ? self.store() : links.storeId(row);
        final String address = row < 0 ? self.address() : addressOf(member, row);
        final boolean isNewStore = store != member.store() && store != Links.UNKNOWN && mayName(member, row);
        return (isNewStore ? member.withStore(store) : member)
            .withAddress(address.isEmpty() || !withAddress ? member.address() : address);
    }

    /** Returns the address in the member's last handshake, unless a membership has moved it since. */
    private String addressOf(Member member, int row) {
        final String announced = credentials.address(row);
        final boolean wasMoved =
            !member.address().isEmpty() && member.address().equals(addresses.addressOf(member.id()));
        return wasMoved ? member.address() : announced;
    }

    /**
     * Returns whether the storage id of {@code member} may be recorded. A voter that was wiped and started as if new
     * has forgotten its votes, so its new directory is listed only after a rebuild.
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
