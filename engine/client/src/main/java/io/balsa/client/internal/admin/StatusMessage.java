package io.balsa.client.internal.admin;

import static io.balsa.client.internal.admin.Fields.MAX_TEXT;
import static io.balsa.client.internal.admin.Fields.flag;
import static io.balsa.client.internal.admin.Fields.optionalText;
import static io.balsa.client.internal.admin.Fields.utf8;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.balsa.client.internal.message.MalformedException;
import io.balsa.client.internal.message.MessageReader;
import io.balsa.client.wire.MemberStatusDecoder;
import io.balsa.client.wire.MemberStatusDecoder.PeersDecoder;
import io.balsa.client.wire.MemberStatusDecoder.StagesDecoder;
import io.balsa.client.wire.MemberStatusEncoder;
import io.balsa.client.wire.MessageHeaderDecoder;
import io.balsa.client.wire.MessageHeaderEncoder;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Membership;
import org.agrona.ExpandableArrayBuffer;

/** Writes and reads a {@link RaftStatus}. */
final class StatusMessage {
    private StatusMessage() {
    }

    static byte[] encode(RaftStatus status) {
        final RaftStatus.Snapshots snapshots = status.snapshots();
        final RaftStatus.StateCheck check = status.stateCheck();
        final MemberStatusEncoder out = new MemberStatusEncoder()
            .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder())
            .nodeId(status.nodeId()).leaderId(status.leaderId()).term(status.term()).lastIndex(status.lastIndex())
            .durableIndex(status.durableIndex()).commitIndex(status.commitIndex()).appliedIndex(status.appliedIndex())
            .clusterId(status.clusterId()).elections(status.elections()).framesDropped(status.framesDropped())
            .sendsRefused(status.sendsRefused()).snapshotIndex(snapshots.index()).firstIndex(snapshots.firstIndex())
            .snapshotsTaken(snapshots.taken()).snapshotsInstalled(snapshots.installed())
            .snapshotReceived(snapshots.received()).snapshotReceiving(snapshots.receiving())
            .checkIndex(check.index()).checkHash(check.hash()).agreedIndex(check.agreedIndex())
            .agreedHash(check.agreedHash()).slowApplies(status.slowApplies().count())
            .slowestApplyMs(status.slowApplies().longestMs()).membersIndex(status.members().index())
            .voter(flag(status.voter())).removed(flag(status.removed())).snapshotWriting(flag(snapshots.writing()));
        final MemberStatusEncoder.PeersEncoder peers = out.peersCount(status.peers().size());
        for (final RaftStatus.Peer peer : status.peers()) {
            final byte[] advertised = utf8(peer.advertised());
            peers.next().nodeId(peer.nodeId()).matchIndex(peer.matchIndex()).nextIndex(peer.nextIndex())
                .streaming(flag(peer.streaming())).connected(flag(peer.connected()))
                .putAdvertised(advertised, 0, advertised.length);
        }
        final MemberStatusEncoder.StagesEncoder stages = out.stagesCount(status.stages().size());
        for (final RaftStatus.Stage stage : status.stages()) {
            final byte[] name = utf8(stage.name());
            stages.next().samples(stage.count()).p50Ns(stage.p50Ns()).p99Ns(stage.p99Ns()).maxNs(stage.maxNs())
                .putName(name, 0, name.length);
        }
        put(out::putRole, utf8(status.role().name()));
        put(out::putDurability, utf8(status.durability().name()));
        put(out::putQuorumTrouble, utf8(status.quorumTrouble().orElse("")));
        put(out::putSnapshotFailure, utf8(snapshots.failure().orElse("")));
        put(out::putMismatch, utf8(check.mismatch().orElse("")));
        put(out::putFailure, utf8(status.failure().orElse("")));
        final SentMembers members = SentMembers.of(status.members().membership());
        put(out::putMembers, members.members());
        return Fields.finish(out.buffer(), out.limit(), members.later());
    }

    /** A setter of the generated encoder. */
    private interface DataField {
        void put(byte[] bytes, int offset, int length);
    }

    private static void put(DataField field, byte[] bytes) {
        field.put(bytes, 0, bytes.length);
    }

    static RaftStatus decode(byte[] bytes) {
        final MessageReader in =
            new MessageReader(bytes, MemberStatusDecoder.TEMPLATE_ID, MemberStatusDecoder.BLOCK_LENGTH);
        final MemberStatusDecoder fields =
            new MemberStatusDecoder().wrapAndApplyHeader(in.buffer(), 0, new MessageHeaderDecoder());
        final List<RaftStatus.Peer> peers = peers(in, fields);
        final List<RaftStatus.Stage> stages = stages(in, fields);
        final Role role = constant(Role.values(), in);
        final Durability durability = constant(Durability.values(), in);
        final Optional<String> quorumTrouble = optionalText(in);
        final RaftStatus.Snapshots snapshots = new RaftStatus.Snapshots(fields.snapshotIndex(), fields.firstIndex(),
            fields.snapshotsTaken(), fields.snapshotsInstalled(), fields.snapshotWriting() != 0,
            fields.snapshotReceived(), fields.snapshotReceiving(), optionalText(in));
        final RaftStatus.StateCheck check = new RaftStatus.StateCheck(fields.checkIndex(), fields.checkHash(),
            fields.agreedIndex(), fields.agreedHash(), optionalText(in));
        return new RaftStatus(fields.nodeId(), role, fields.term(), fields.leaderId(), fields.lastIndex(),
            fields.durableIndex(), fields.commitIndex(), fields.appliedIndex(), fields.voter() != 0, fields.clusterId(),
            durability, quorumTrouble, fields.elections(), peers, fields.framesDropped(), fields.sendsRefused(),
            snapshots, check, new RaftStatus.SlowApplies(fields.slowApplies(), fields.slowestApplyMs()), stages,
            optionalText(in),
            new Membership.Entry(fields.membersIndex(), new SentMembers(in.data(), in.optionalData()).membership()),
            fields.removed() != 0);
    }

    /** The reader goes first and checks each length; the generated decoder follows it. */
    private static List<RaftStatus.Peer> peers(MessageReader in, MemberStatusDecoder fields) {
        final List<RaftStatus.Peer> peers = new ArrayList<>();
        in.group(PeersDecoder.sbeBlockLength());
        for (final PeersDecoder peer : fields.peers()) {
            in.entry();
            final String advertised = in.text(MAX_TEXT);
            peers.add(new RaftStatus.Peer(peer.nodeId(), peer.matchIndex(), peer.nextIndex(), peer.streaming() != 0,
                peer.connected() != 0, advertised));
            peer.skipAdvertised();
        }
        return List.copyOf(peers);
    }

    private static List<RaftStatus.Stage> stages(MessageReader in, MemberStatusDecoder fields) {
        final List<RaftStatus.Stage> stages = new ArrayList<>();
        in.group(StagesDecoder.sbeBlockLength());
        for (final StagesDecoder stage : fields.stages()) {
            in.entry();
            stages.add(
                new RaftStatus.Stage(in.text(MAX_TEXT), stage.samples(), stage.p50Ns(), stage.p99Ns(), stage.maxNs()));
            stage.skipName();
        }
        return List.copyOf(stages);
    }

    private static <E extends Enum<E>> E constant(E[] constants, MessageReader in) {
        final String name = in.text(MAX_TEXT);
        return Stream.of(constants).filter(constant -> constant.name().equals(name)).findFirst()
            .orElseThrow(() -> new MalformedException("role or durability"));
    }
}
