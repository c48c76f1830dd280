package io.balsa.client.internal.admin;

import io.balsa.client.internal.message.MessageReader;
import io.balsa.client.wire.JobRequestDecoder;
import io.balsa.client.wire.JobRequestEncoder;
import io.balsa.client.wire.MessageHeaderDecoder;
import io.balsa.client.wire.MessageHeaderEncoder;
import io.balsa.raft.shared.call.ChangeFence;
import org.agrona.ExpandableArrayBuffer;

/**
 * Begins a job at a member, or asks how it has ended. Components that the operation lacks are 0 or empty.
 *
 * @param number the next leader, or the place in a backup
 * @param change an encoded {@link WantedChange}
 */
record JobRequest(long job, ChangeFence fence, long number, byte[] change) {
    /** Returns a request of an operation that needs no leader. */
    static JobRequest of(long job, long number) {
        return new JobRequest(job, new ChangeFence(0, 0, 0), number, Fields.NONE);
    }

    byte[] encode() {
        final JobRequestEncoder out = new JobRequestEncoder()
            .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder())
            .job(job).membersIndex(fence.membersIndex()).term(fence.term()).turn(fence.turn()).number(number)
            .putChange(change, 0, change.length);
        return Fields.finish(out.buffer(), out.limit());
    }

    static JobRequest decode(byte[] bytes) {
        final MessageReader in =
            new MessageReader(bytes, JobRequestDecoder.TEMPLATE_ID, JobRequestDecoder.BLOCK_LENGTH);
        final JobRequestDecoder fields =
            new JobRequestDecoder().wrapAndApplyHeader(in.buffer(), 0, new MessageHeaderDecoder());
        return new JobRequest(fields.job(), new ChangeFence(fields.membersIndex(), fields.term(), fields.turn()),
            fields.number(), in.data());
    }
}
