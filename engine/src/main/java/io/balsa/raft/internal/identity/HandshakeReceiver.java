package io.balsa.raft.internal.identity;

import java.nio.ByteOrder;
import java.util.Optional;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.peer.FieldRanges;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.status.QuorumTrouble;
import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.shared.Bounds;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.CountsWhen;
import io.balsa.raft.wire.EnvelopeDecoder;
import io.balsa.raft.wire.HelloDecoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import io.balsa.raft.wire.StandingHere;
import io.balsa.raft.wire.Wish;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the peers' handshakes: their incarnation, storage id, recovered state and request. A handshake can also show
 * that this member's own directory is {@linkplain io.balsa.raft.internal.identity out}, or an older copy.
 */
public final class HandshakeReceiver {
    private final RaftCore core;
    private final Links links;
    private final Outbox outbox;
    private final QuorumTrouble trouble;
    private final Storage storage;
    private final Credentials credentials;
    private final StorageFence fence;
    private final Optional<FoundingFence> founding;
    private final FoundingId foundingId;
    private final OtherGroups otherGroups;
    private final PeerAddresses addresses;
    private final Configurations configurations;
    private final MissingVotes missingVotes;
    private final CountsWhen countsWhen;
    private final int selfId;
    private final HelloDecoder hello = new HelloDecoder();
    private final UnsafeBuffer voters = new UnsafeBuffer(new byte[2 * Membership.MOST_MEMBERS * Short.BYTES]);

    public HandshakeReceiver(RaftCore core, Links links, Outbox outbox, QuorumTrouble trouble, Storage storage,
                             Credentials credentials, StorageFence fence, Optional<FoundingFence> founding,
                             FoundingId foundingId, OtherGroups otherGroups, PeerAddresses addresses,
                             Configurations configurations, MissingVotes missingVotes) {
        this.foundingId = foundingId;
        this.otherGroups = otherGroups;
        this.founding = founding;
        this.fence = fence;
        this.core = core;
        this.links = links;
        this.outbox = outbox;
        this.trouble = trouble;
        this.storage = storage;
        this.credentials = credentials;
        this.addresses = addresses;
        this.configurations = configurations;
        this.missingVotes = missingVotes;
        countsWhen = Outbox.countsWhen(storage.identity().durability());
        selfId = storage.identity().nodeId();
    }

    /**
     * Returns whether a handshake comes from another group of this cluster id, and is dealt with. Call it first, since
     * such a handshake must change no row, address or term. A hosted member may leave one with other founders to its
     * {@link FoundingFence}.
     */
    public boolean refusesOtherGroup(MessageHeaderDecoder header, EnvelopeDecoder envelope, DirectBuffer buffer,
                                     int offset, int length, long nowNs) {
        if (!isWellFormed(header, buffer, offset, length)
            || !foundingId.checkRefusal(links.rowOf(envelope.from()), envelope.fromBoot(), hello.founding(),
                fence.isListed(envelope.from(), hello.storeId()))) {
            return false;
        }
        if (hello.founding() == Membership.NO_FOUNDING) {
            return true; // a late one
        }
        final boolean hasOtherFounders = hasOtherFounders(offset + length) && founding.orElseThrow()
            .checkRefusal(envelope.from(), FoundingFence.claimOf(hello, offset + length), nowNs);
        final boolean isTaken = (envelope.reserved() & StorageFence.IS_TAKEN) != 0;
        hello.skipAdvertised();
        final OtherGroups.Handshake refused = new OtherGroups.Handshake(envelope.from(), hello.at(),
            envelope.fromBoot(), hello.storeId(), hello.founding(), hello.answer() == BooleanType.YES,
            !isTaken && !StorageFence.Claim.of(hello, envelope.reserved()).knowsItIsOut());
        if (hasOtherFounders) {
            return otherGroups.onOtherFounders(refused, nowNs);
        }
        // Any two groups refuse each other alike. Only one that has never had a second member gives way.
        if (isTaken && envelope.toBoot() == links.ownBoot() && core.belonging().wasNamed()
            && !core.belonging().mayHaveGrown()) {
            core.belonging().onSecondFounding();
        }
        otherGroups.onRefused(refused, nowNs);
        return true;
    }

    /** Returns whether this member is hosted, and {@code hello}, which ends at {@code end}, states other founders. */
    private boolean hasOtherFounders(int end) {
        return founding.isPresent() && founding.get().isForeign(FoundingFence.claimOf(hello, end));
    }

    /**
     * Handles the handshake of an unknown server. If either log holds a membership, one of the two may just be stale,
     * so the sender gets a {@linkplain io.balsa.raft.core.Rows row}, as it does if either is a newcomer. Otherwise the
     * two were started with different members. A hosted member with other founders gets a row too, so that the answer
     * can show it the conflict, unless {@link #refusesOtherGroup} has answered it.
     *
     * @return whether that server has a row now
     */
    public boolean addStranger(MessageHeaderDecoder header, EnvelopeDecoder envelope, DirectBuffer buffer, int offset,
                               int length) {
        if (!isWellFormed(header, buffer, offset, length)) {
            return false;
        }
        final boolean belongs =
            hello.wish() == Wish.TO_JOIN || hello.configurationIndex() > 0 || acceptsStrangers();
        final boolean isForeign = hasOtherFounders(offset + length);
        hello.skipAdvertised();
        return (belongs || isForeign) && addresses.addStranger(envelope.from(), hello.at());
    }

    public StorageFence fence() {
        return fence;
    }

    public FoundingId foundingId() {
        return foundingId;
    }

    /** Returns the fence between foundings, which only a hosted member has. */
    public Optional<FoundingFence> founding() {
        return founding;
    }

    /** Notes a candidate, whose address later handshakes may pass on. */
    public void onCandidate(int peer) {
        addresses.onCandidate(peer);
    }

    /** Returns whether unknown servers may be members: the log holds the membership, or this one is a newcomer. */
    public boolean acceptsStrangers() {
        return configurations.newestIndex() > 0 || core.belonging().asksToJoin();
    }

    /** Wraps {@code hello} around the frame, and returns false if a field is truncated or out of range. */
    private boolean isWellFormed(MessageHeaderDecoder header, DirectBuffer buffer, int offset, int length) {
        if (header.blockLength() < HelloDecoder.BLOCK_LENGTH
            || length < MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength()) {
            return false;
        }
        if (!FieldRanges.hold(hello.wrapAndApplyHeader(buffer, offset, header))) {
            return false;
        }
        final int end = offset + length;
        final int advertisedEnd = endOfText(buffer, hello.limit(), end);
        final int votersEnd = endOfBytes(buffer, endOfAddress(buffer, advertisedEnd, end), end);
        return votersEnd <= end && endOfAddress(buffer, votersEnd, end) <= end;
    }

    /** Returns where the text ends; beyond {@code end} if it is cut short. */
    private static int endOfText(DirectBuffer buffer, int at, int end) {
        return at + HelloDecoder.advertisedHeaderLength() > end ? end + 1
            : at + HelloDecoder.advertisedHeaderLength() + (buffer.getShort(at, ByteOrder.LITTLE_ENDIAN) & 0xFFFF);
    }

    /** Returns where the address ends; beyond {@code end} if it is cut short, or too long for a membership. */
    private static int endOfAddress(DirectBuffer buffer, int at, int end) {
        final int begin = at + HelloDecoder.atHeaderLength();
        final int textEnd = endOfText(buffer, at, end);
        return textEnd <= end && Bounds.isAddress(buffer.getStringWithoutLengthUtf8(begin, textEnd - begin))
            ? textEnd : end + 1;
    }

    /** Returns where the bytes end; beyond {@code end} if they are cut short. */
    private static int endOfBytes(DirectBuffer buffer, int at, int end) {
        final int begin = at + HelloDecoder.votersHeaderLength();
        final int length = begin > end ? -1 : buffer.getInt(at, ByteOrder.LITTLE_ENDIAN);
        return length < 0 || length > end - begin ? end + 1 : begin + length;
    }

    /** Handles the handshake of a known peer, and returns false if it is malformed, outdated or refused. */
    public boolean take(MessageHeaderDecoder header, EnvelopeDecoder envelope, int row, DirectBuffer buffer, int offset,
                        int length, long nowNs) {
        final PeerVersions.Claim versions =
            isWellFormed(header, buffer, offset, length) ? PeerVersions.claimOf(hello, offset + length) : null;
        if (versions == null) {
            answerAnyIncarnation(row, nowNs);
            return false;
        }
        final FoundingFence.Claim founders = founding.isEmpty() ? null : FoundingFence.claimOf(hello, offset + length);
        if (founding.isPresent() && founding.get().checkRefusal(envelope.from(), founders, nowNs)) {
            answerAnyIncarnation(row, nowNs);
            return false;
        }
        stopIfCopy(envelope);
        final boolean isNewBoot = envelope.fromBoot() != links.boot(row);
        if (hello.countsWhen() != countsWhen) {
            trouble.onOtherDurability(row, hello.lastLogIndex() == 0, core.lastIndex() == 0);
            return false;
        }
        final StorageFence.Claim claim = StorageFence.Claim.of(hello, envelope.reserved());
        if (fences(envelope, row, claim, nowNs)) {
            return false;
        }
        if (hello.storeId() != links.storeId(row)) {
            core.belonging().onOtherDirectory(row);
        }
        if (!links.onHello(row, envelope.fromBoot(), envelope.toBoot(), hello.storeId(), hello.keptTerm(),
            hello.keptIndex(), hello.advertised())) {
            if (!links.isFormerRun(row, envelope.fromBoot(), hello.storeId())) {
                addresses.onHello(envelope.from(), hello.at()); // or the answer would go to where it was before
            }
            answerAnyIncarnation(row, nowNs);
            return false;
        }
        foundingId.onHello(row, isNewBoot, hello.founding());
        credentials.onVersions(row, versions);
        credentials.firstStates().onHello(row, hello, versions.range().oldest());
        fence.onHello(row, claim);
        if (founding.isPresent()) {
            founding.get().onHello(row, founders);
        }
        final boolean isAnswer = hello.answer() == BooleanType.YES;
        if (links.isOlderCopy(row)) {
            core.onLoss(envelope.from(), hello.keptIndex(), nowNs);
            outbox.hello(row, true);
        } else {
            links.recordPromise(row, hello.term(), 0);
            onMember(envelope, row, isNewBoot, nowNs);
            if (!isAnswer) {
                outbox.hello(row, !core.founderWait().awaits(row)); // a founding need not wait for the next repeat
            }
        }
        return true;
    }

    /** Returns whether the sender is fenced, and tells it so unless that would disturb the group. */
    private boolean fences(EnvelopeDecoder envelope, int row, StorageFence.Claim claim, long nowNs) {
        final int limit = hello.limit();
        hello.skipAdvertised();
        final String address = hello.at();
        hello.limit(limit);
        if (!fence.refuses(row, claim, address)) {
            return fence.isOccupied(row, claim, nowNs);
        }
        final boolean isRefusal = hello.answer() == BooleanType.YES && hello.standingHere() == StandingHere.REMOVED;
        if (!claim.knowsItIsOut() && !isRefusal && !fence.isStillNamed(row, claim)) {
            final int leader = core.belonging().leaderHeard();
            if (leader >= 0 && leader != envelope.from() && !address.equals(addresses.addressOf(envelope.from()))) {
                addresses.redirect(envelope.from(), address, nowNs); // safe: followers exchange no messages
            }
            outbox.refusal(row, envelope.fromBoot(), claim.store(),
                fence.isTaken(row, claim) ? StorageFence.IS_TAKEN : 0);
        }
        return true;
    }

    /**
     * Handles a peer's notice that this directory is out. The notice counts from a listed directory. From an unlisted
     * one it counts only if this member's log has never listed another directory. So a second founding cannot stop a
     * member of the first. A member that hears a leader ignores it, and learns from the log.
     */
    private void onRemovalNotice(EnvelopeDecoder envelope) {
        if (envelope.toBoot() != links.ownBoot() || hello.configurationIndex() < configurations.newestIndex()
            || !(core.isVoter() || core.belonging().wasNamed()) || core.belonging().leaderHeard() >= 0) {
            return;
        }
        if (fence.isListed(envelope.from(), hello.storeId())) {
            core.belonging().onRemoved();
        } else if (!core.belonging().mayHaveGrown()) {
            onEarlierFounding(envelope.from(), (envelope.reserved() & StorageFence.IS_TAKEN) != 0);
        }
    }

    /**
     * Handles the removal notice of an unlisted peer. A founder that has missed all membership entries of its own group
     * gets the same notice after its removal, and may be added again. So unless its id belongs to another directory,
     * only a leader concludes that there are two foundings.
     */
    private void onEarlierFounding(int witness, boolean isTaken) {
        if (isTaken && core.lastIndex() == 0) {
            NodeThread.awaitForce(() -> storage.votes().demote(links.ownBoot() >>> 32));
            throw new RaftException("this empty directory was to found a group, but node " + witness
                + " knows that group with another directory for node " + selfId + ". This node stops. If it was meant"
                + " for another group, correct the address of node " + witness + " and use a new directory, or it takes"
                + " the place of that member. Otherwise start it again: it is then rebuilt, if a majority still votes");
        }
        if (isTaken || core.role() == Role.LEADER) {
            core.belonging().onSecondFounding();
        } else {
            core.belonging().onRemoved();
        }
    }

    /**
     * Answers a handshake from or to a former incarnation. The answer names no incarnation: if both sides named a wrong
     * one, each would refuse the other's handshakes for ever.
     */
    private void answerAnyIncarnation(int row, long nowNs) {
        if (links.claimHandshake(row, nowNs)) {
            outbox.helloToAnyRun(row);
        }
    }

    private void onMember(EnvelopeDecoder envelope, int row, boolean isNewBoot, long nowNs) {
        final String address = hello.at();
        final int votersLength = hello.getVoters(voters, 0, voters.capacity());
        credentials.onFlags(row, envelope.reserved());
        credentials.onHello(row, hello.speaks(), hello.recovers() == BooleanType.YES, hello.wish(), address);
        core.belonging().onNewcomer(envelope.from(), credentials.wish(row) == Wish.TO_JOIN ? links.storeId(row) : 0);
        addresses.onHello(envelope.from(), address);
        otherGroups.onAccepted(envelope.from(), address);
        final String leaderAt = hello.leaderAt();
        locateLeader(hello.leaderId(), leaderAt);
        final int leaderRow = links.rowOf(hello.leaderId());
        if (leaderRow >= 0 && !leaderAt.isEmpty() && leaderAt.equals(credentials.address(leaderRow))
            && hello.configurationIndex() > configurations.newestIndex()
            && fence.isListed(envelope.from(), hello.storeId())) {
            fence.trustAsLeader(leaderRow);
        }
        if (hello.standingHere() == StandingHere.REMOVED) {
            onRemovalNotice(envelope);
        }
        final boolean votes = hello.votes() == BooleanType.YES;
        final boolean recovers = hello.recovers() == BooleanType.YES;
        trouble.onMember(row);
        core.founderWait().onHandshake(row, hello.configurationIndex() > 0 || hello.founding() != 0,
            votes && hello.lastLogIndex() > 0, envelope.toBoot() == links.ownBoot(), nowNs);
        missingVotes.onHello(row, new MissingVotes.Report(votes, recovers, hello.lastLogTerm(), hello.lastLogIndex()));
        if (isNewBoot && recovers) { // it may regain its vote before a leader here has learned of its loss
            core.onLoss(envelope.from(), hello.lastLogIndex(), nowNs);
        }
        if (recovers) {
            reportVoters(envelope.from(), votersLength);
        }
        if (envelope.toBoot() == links.ownBoot()) { // a former incarnation may have voted since
            links.heard(row, nowNs);
            core.onTermOf(envelope.from(), hello.term());
            core.onMember(envelope.from(), hello.lastLogIndex(), hello.lastLogTerm(), votes, recovers);
            outbox.setVoting(core.isVoter());
        }
    }

    /**
     * Learns the leader's address from a peer. A rebuilt member or a newcomer may know only followers, and a member and
     * a leader that have both moved cannot find each other.
     */
    private void locateLeader(int leader, String address) {
        final boolean maybeMember =
            links.rowOf(leader) >= 0 || acceptsStrangers() || hello.configurationIndex() > 0;
        if (!address.isEmpty() && core.belonging().lacksLeader() && maybeMember) {
            addresses.onLeader(leader, address);
        }
    }

    private void reportVoters(int from, int length) {
        long known = 0;
        boolean strangers = false;
        for (int at = 0; at < length; at += Short.BYTES) {
            final int voter = voters.getShort(at, ByteOrder.LITTLE_ENDIAN) & 0xFFFF;
            final int itsRow = links.rowOf(voter);
            known |= itsRow < 0 ? 0 : 1L << itsRow;
            strangers |= itsRow < 0 && voter != selfId;
        }
        core.belonging().onVoters(from, known, strangers);
    }

    /**
     * Stops this member if its directory is an older copy: the peer knows a later incarnation with this storage id, or
     * remembers promises that the directory has lost. An original stops here too, once the peer has met a copy that was
     * started later: the peer cannot tell that copy from a member that has moved.
     */
    private void stopIfCopy(EnvelopeDecoder envelope) {
        final boolean knowsLaterBoot = hello.knownBoot() != Links.UNKNOWN
            && Links.isNoLaterRun(links.ownBoot(), hello.knownBoot());
        final boolean kept = hello.olderCopy() == BooleanType.NO || envelope.toBoot() != links.ownBoot();
        if (hello.knownStore() == storage.identity().storeId() && (knowsLaterBoot || !kept)) {
            NodeThread.awaitForce(() -> storage.votes().demote(hello.knownBoot() >>> 32));
            throw new RaftException("node " + envelope.from() + " knows a later state of this directory than it is in: "
                + "it is an older copy, or there are two, as when a staging group runs on copies of this group's "
                + "directories. This node stops and gives up its votes. First stop all nodes on such copies, and the "
                + "learners that they reached (docs/recovery.md, \"If copies were started\"). Then start this node "
                + "again: its peers rebuild it, if a majority still votes");
        }
    }
}
