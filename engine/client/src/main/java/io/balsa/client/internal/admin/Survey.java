package io.balsa.client.internal.admin;

import io.balsa.client.internal.message.MessageReader;
import io.balsa.client.wire.LeaderSurveyDecoder;
import io.balsa.client.wire.LeaderSurveyEncoder;
import io.balsa.client.wire.MessageHeaderDecoder;
import io.balsa.client.wire.MessageHeaderEncoder;
import io.balsa.raft.ChangeFence;
import io.balsa.raft.RaftStatus;
import org.agrona.ExpandableArrayBuffer;

/** Holds what a leader knows after a majority has confirmed it. The status is no older than the fence. */
record Survey(ChangeFence fence, RaftStatus status) {
    byte[] encode() {
        final byte[] bytes = StatusMessage.encode(status);
        final LeaderSurveyEncoder out = new LeaderSurveyEncoder()
            .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder())
            .membersIndex(fence.membersIndex()).term(fence.term()).turn(fence.turn())
            .putStatus(bytes, 0, bytes.length);
        return Fields.finish(out.buffer(), out.limit());
    }

    static Survey decode(byte[] bytes) {
        final MessageReader in =
            new MessageReader(bytes, LeaderSurveyDecoder.TEMPLATE_ID, LeaderSurveyDecoder.BLOCK_LENGTH);
        final LeaderSurveyDecoder fields =
            new LeaderSurveyDecoder().wrapAndApplyHeader(in.buffer(), 0, new MessageHeaderDecoder());
        return new Survey(new ChangeFence(fields.membersIndex(), fields.term(), fields.turn()),
            StatusMessage.decode(in.data()));
    }
}
