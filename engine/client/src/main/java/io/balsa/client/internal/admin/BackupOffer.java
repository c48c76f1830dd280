package io.balsa.client.internal.admin;

import java.io.InputStream;

import io.balsa.client.internal.message.MessageReader;
import io.balsa.client.wire.BackupOfferDecoder;
import io.balsa.client.wire.BackupOfferEncoder;
import io.balsa.client.wire.MessageHeaderDecoder;
import io.balsa.client.wire.MessageHeaderEncoder;
import io.balsa.raft.OpenSnapshot;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import org.agrona.ExpandableArrayBuffer;

/**
 * Announces a snapshot that a member holds open for a client. It has the true level, unlike {@link SentMembers}: the
 * client writes that level into the file, where a lower one would let an older version restore what it cannot read.
 */
record BackupOffer(long clusterId, Snapshot snapshot, Membership.Entry members) {
    static BackupOffer of(OpenSnapshot open) {
        return new BackupOffer(open.clusterId(), open.snapshot(), open.members());
    }

    OpenSnapshot with(InputStream state) {
        return new OpenSnapshot(clusterId, snapshot, members, state);
    }

    byte[] encode() {
        final byte[] bytes = members.membership().encode();
        final BackupOfferEncoder out = new BackupOfferEncoder()
            .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder())
            .clusterId(clusterId).index(snapshot.index()).term(snapshot.term()).stateHash(snapshot.stateHash())
            .contentHash(snapshot.contentHash()).fileBytes(snapshot.length()).membersIndex(members.index())
            .putMembers(bytes, 0, bytes.length);
        return Fields.finish(out.buffer(), out.limit());
    }

    static BackupOffer decode(byte[] bytes) {
        final MessageReader in =
            new MessageReader(bytes, BackupOfferDecoder.TEMPLATE_ID, BackupOfferDecoder.BLOCK_LENGTH);
        final BackupOfferDecoder fields =
            new BackupOfferDecoder().wrapAndApplyHeader(in.buffer(), 0, new MessageHeaderDecoder());
        return new BackupOffer(fields.clusterId(),
            new Snapshot(fields.index(), fields.term(), fields.stateHash(), fields.contentHash(), fields.fileBytes()),
            new Membership.Entry(fields.membersIndex(), Fields.members(in.data())));
    }
}
