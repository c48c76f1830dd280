package io.balsa.raft.internal.identity;

import java.nio.ByteOrder;
import java.util.Optional;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Storage.Identity;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.CountsWhen;
import io.balsa.raft.wire.HelloEncoder;
import io.balsa.raft.wire.StandingHere;
import io.balsa.raft.wire.Wish;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes this member's part of a handshake: what it recovered, where its log ends, and what it asks for. */
public final class Introduction implements Outbox.HandshakeWriter {
    private final RaftCore core;
    private final Configurations configurations;
    private final Credentials credentials;
    private final MemberVersions versions;
    private final StorageFence fence;
    private final Optional<FoundingFence> founding;
    private final FoundingId foundingId;
    private final PeerAddresses addresses;
    private final Reinstatement reinstatement;
    private final CountsWhen countsWhen;
    private final boolean recovers;
    private final String address;
    private final long keptTerm;
    private final long keptIndex;
    private final UnsafeBuffer voters = new UnsafeBuffer(new byte[2 * Membership.MOST_MEMBERS * Short.BYTES]);

    /**
     * Records the term and the index that the storage has recovered, so it must run before the first cycle.
     *
     * @param recovers whether this member is in an unsafe recovery
     * @param address this member's address for its peers
     */
    public Introduction(RaftCore core, Configurations configurations, Credentials credentials, MemberVersions versions,
                        StorageFence fence, Optional<FoundingFence> founding, FoundingId foundingId,
                        PeerAddresses addresses, Reinstatement reinstatement, boolean recovers, String address) {
        final Identity identity = reinstatement.identity();
        this.reinstatement = reinstatement;
        this.founding = founding;
        this.foundingId = foundingId;
        this.versions = versions;
        this.fence = fence;
        this.core = core;
        this.configurations = configurations;
        this.credentials = credentials;
        this.addresses = addresses;
        this.recovers = recovers;
        this.address = address;
        countsWhen = Outbox.countsWhen(identity.durability());
        keptTerm = switch (identity.standing()) {
            case VOTER, REBUILDING -> core.currentTerm();
            case FOLLOWER, VOTE_LOST, JOINING -> Links.NO_CLAIM;
        };
        keptIndex = identity.voter() ? core.persistedIndex() : Links.NO_CLAIM;
    }

    @Override
    public void writeTo(HelloEncoder hello, int row, String advertised) {
        final int leader = core.belonging().lacksLeader() ? addresses.contact() : core.belonging().leaderHeard();
        credentials.firstStates().writeTo(hello);
        hello.term(core.currentTerm()).keptTerm(keptTerm).keptIndex(keptIndex)
            .lastLogIndex(core.lastIndex()).lastLogTerm(core.lastTerm())
            .recovers(recovers ? BooleanType.YES : BooleanType.NO).countsWhen(countsWhen)
            .speaks((short) credentials.ownLevel()).configurationIndex(configurations.newestIndex()).wish(wish())
            .standingHere(row >= 0 && fence.isRemoved(row) ? StandingHere.REMOVED : StandingHere.UNKNOWN)
            .leaderId(Math.max(0, leader))
            .founding(foundingId.get())
            .advertised(advertised).at(address).putVoters(voters, 0, writeVoters())
            .leaderAt(leader < 0 ? "" : addresses.addressOf(leader));
        if (founding.isPresent()) {
            founding.get().appendTo(hello);
        }
        if (statesVersions()) {
            versions.own().appendTo(hello);
        }
    }

    private boolean statesVersions() {
        return credentials.ownVersions().newest() > 0;
    }

    @Override
    public long flags() {
        final Members committed = (Members) configurations.at(configurations.committedIndex(core.commitIndex()));
        return ((long) committed.level() << Credentials.LEVEL_SHIFT) | fence.flags() | reinstatement.flags()
            | (founding.isPresent() ? FoundingFence.STATES_FOUNDERS : 0)
            | (statesVersions() ? PeerVersions.STATES_VERSIONS : 0);
    }

    private Wish wish() {
        return core.belonging().asksToJoin() ? Wish.TO_JOIN
            : core.belonging().asksToBeNamed() ? Wish.TO_BE_NAMED : Wish.NOTHING;
    }

    private int writeVoters() {
        final Configuration newest = configurations.newest();
        return write(newest.outgoing(), write(newest.voters(), 0));
    }

    private int write(int[] ids, int offset) {
        int at = offset;
        for (final int id : ids) {
            voters.putShort(at, (short) id, ByteOrder.LITTLE_ENDIAN); // one that is in both sets is named twice
            at += Short.BYTES;
        }
        return at;
    }
}
