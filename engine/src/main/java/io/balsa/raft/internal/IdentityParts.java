package io.balsa.raft.internal;

import java.util.Optional;
import java.util.function.IntSupplier;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.identity.FirstVersion;
import io.balsa.raft.internal.identity.FoundingFence;
import io.balsa.raft.internal.identity.FoundingId;
import io.balsa.raft.internal.identity.FoundingNote;
import io.balsa.raft.internal.identity.HandshakeReceiver;
import io.balsa.raft.internal.identity.HandshakeTimers;
import io.balsa.raft.internal.identity.Introduction;
import io.balsa.raft.internal.identity.MemberVersions;
import io.balsa.raft.internal.identity.MissingFounders;
import io.balsa.raft.internal.identity.MissingVotes;
import io.balsa.raft.internal.identity.OtherGroups;
import io.balsa.raft.internal.identity.Registrar;
import io.balsa.raft.internal.identity.Reinstatement;
import io.balsa.raft.internal.identity.StorageFence;
import io.balsa.raft.internal.identity.Upgrades;
import io.balsa.raft.shared.Foundings;
import io.balsa.raft.shared.SharedTransport;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Transport;

/** Builds the parts that send and read handshakes, and record their content in the membership. */
final class IdentityParts {
    final Upgrades upgrades;
    final MemberVersions versions;
    final FirstVersion firstVersion;
    final Registrar registrar;
    final HandshakeReceiver receiver;
    final HandshakeTimers timers;
    final Reinstatement reinstatement;
    final MissingVotes missingVotes;
    final FoundingNote note;
    final FoundingId foundingId;
    final OtherGroups otherGroups;
    final MissingFounders missingFounders;

    IdentityParts(RaftConfig config, Storage storage, Transport transport, Startup startup, RaftCore core,
                  PeerParts peers, IntSupplier storedVersion, long nowNs) {
        final Storage.Identity identity = storage.identity();
        final Configurations configurations = startup.configurations;
        final long electionTimeoutNs = config.electionTimeout().toNanos();
        final boolean isFounder = storage.upgradesByItself();
        final String address = transport.addressOf(config.nodeId());
        upgrades = new Upgrades(config, core, storage.log(), peers.links, peers.credentials, peers.trouble, isFounder);
        versions = new MemberVersions(config, core, configurations, peers.links, peers.credentials, startup.history,
            storedVersion);
        firstVersion = new FirstVersion(config, core, configurations, storage.log(), versions, upgrades.riseNs());
        final StorageFence fence =
            new StorageFence(core, configurations, peers.links, peers.credentials, electionTimeoutNs, isFounder);
        note = startup.note;
        foundingId = new FoundingId(core, configurations, peers.links, note);
        // The storage id is random. The incarnation and the time tell copies of one directory apart.
        final long chance = StateHash.of(StateHash.of(identity.storeId(), storage.boot()), nowNs);
        registrar = new Registrar(core, configurations, peers.links, peers.credentials, fence, peers.addresses,
            new Membership.Member(config.nodeId(), false, false, false, identity.storeId(), address, 0), upgrades,
            firstVersion, foundingId, Foundings.idOf(identity.clusterId(), chance));
        final boolean isHosted = transport instanceof SharedTransport;
        final Optional<FoundingFence> founding = !isHosted ? Optional.empty()
            : Optional.of(new FoundingFence(storage, config.members(), configurations, peers.links, peers.trouble));
        if (isFounder && identity.voter()) {
            core.founderWait().begin();
        }
        missingFounders = new MissingFounders(core, configurations, peers.links, peers.credentials, fence,
            peers.trouble, isHosted, isFounder && identity.voter() && config.noOpPerTerm(), electionTimeoutNs);
        reinstatement = startup.reinstatement;
        otherGroups = new OtherGroups(config, foundingId, configurations, peers.links, peers.credentials, peers.outbox,
            peers.trouble, transport);
        missingVotes = new MissingVotes(core, configurations, peers.links, fence, reinstatement, startup.recovers(),
            electionTimeoutNs);
        receiver = new HandshakeReceiver(core, peers.links, peers.outbox, peers.trouble, storage, peers.credentials,
            fence, founding, foundingId, otherGroups, peers.addresses, configurations, missingVotes);
        peers.outbox.introduceItself(new Introduction(core, configurations, peers.credentials, versions, fence,
            founding, foundingId, peers.addresses, reinstatement, startup.recovers(), address), core::persistedIndex);
        timers = new HandshakeTimers(core, configurations, peers.links, peers.outbox, peers.trouble, peers.addresses,
            peers.replay, transport, electionTimeoutNs);
    }
}
