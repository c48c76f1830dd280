package io.balsa.client.internal.admin;

import java.util.Optional;

import io.balsa.client.internal.message.MessageReader;
import io.balsa.client.wire.LeaderSurveyDecoder;
import io.balsa.client.wire.LeaderSurveyEncoder;
import io.balsa.client.wire.MessageHeaderDecoder;
import io.balsa.client.wire.MessageHeaderEncoder;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.shared.call.ChangeFence;
import org.agrona.ExpandableArrayBuffer;

/**
 * Holds what a leader knows after a majority has confirmed it. The status is no older than the fence.
 *
 * @param versions follows the last field of the schema; every leader sends it
 */
record Survey(ChangeFence fence, RaftStatus status, Optional<RaftMetrics.Versions> versions) {
    byte[] encode() {
        final byte[] bytes = StatusMessage.encode(status);
        final LeaderSurveyEncoder out = new LeaderSurveyEncoder()
            .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder())
            .membersIndex(fence.membersIndex()).term(fence.term()).turn(fence.turn())
            .putStatus(bytes, 0, bytes.length);
        return Fields.finish(out.buffer(), out.limit(), versions.map(VersionsField::encode).orElse(Fields.NONE));
    }

    static Survey decode(byte[] bytes) {
        final MessageReader in =
            new MessageReader(bytes, LeaderSurveyDecoder.TEMPLATE_ID, LeaderSurveyDecoder.BLOCK_LENGTH);
        final LeaderSurveyDecoder fields =
            new LeaderSurveyDecoder().wrapAndApplyHeader(in.buffer(), 0, new MessageHeaderDecoder());
        return new Survey(new ChangeFence(fields.membersIndex(), fields.term(), fields.turn()),
            StatusMessage.decode(in.data()),
            Optional.of(in.optionalData()).filter(field -> field.length > 0).map(VersionsField::decode));
    }
}
