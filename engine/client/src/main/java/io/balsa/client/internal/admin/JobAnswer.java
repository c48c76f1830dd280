package io.balsa.client.internal.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.concurrent.CompletionException;

import io.balsa.client.internal.message.MessageReader;
import io.balsa.client.wire.JobAnswerDecoder;
import io.balsa.client.wire.JobAnswerEncoder;
import io.balsa.client.wire.MessageHeaderDecoder;
import io.balsa.client.wire.MessageHeaderEncoder;
import io.balsa.raft.ChangeOutcome;
import org.agrona.ExpandableArrayBuffer;

/**
 * Says how a job stands.
 *
 * @param data  the operation's reply if it is done, else one line that says why it is not
 * @param later {@link SentMembers#later} where the reply is a membership, else empty
 */
record JobAnswer(Verdict verdict, long index, byte[] data, byte[] later) {
    static final JobAnswer PENDING = because(Verdict.PENDING, "it is still under way");

    private static final Verdict[] VERDICTS = Verdict.values();

    /** The order is part of the messages. */
    enum Verdict {
        PENDING, DONE,
        /** The job has changed nothing. */
        REFUSED,
        /** The member has lost the lead or is silent, so the job may have had its effect. */
        UNDECIDED,
        /** The member cannot do it, as with a full disk. */
        FAILED
    }

    JobAnswer(Verdict verdict, long index, byte[] data) {
        this(verdict, index, data, Fields.NONE);
    }

    static JobAnswer changed(ChangeOutcome.Done done) {
        final SentMembers sent = SentMembers.of(done.members());
        return new JobAnswer(Verdict.DONE, done.index(), sent.members(), sent.later());
    }

    static JobAnswer done(long index, byte[] data) {
        return new JobAnswer(Verdict.DONE, index, data);
    }

    static JobAnswer because(Verdict verdict, String why) {
        return new JobAnswer(verdict, 0, Fields.utf8(why));
    }

    static JobAnswer failed(Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null ? failed(thrown.getCause())
            : because(Verdict.FAILED, String.valueOf(thrown.getMessage()));
    }

    /** Reads the answer of {@link #changed}. */
    ChangeOutcome.Done change() {
        return new ChangeOutcome.Done(index, new SentMembers(data, later).membership());
    }

    String why() {
        return new String(data, UTF_8);
    }

    @SuppressWarnings("EnumOrdinal") // the order is part of the messages
    byte[] encode() {
        final JobAnswerEncoder out = new JobAnswerEncoder()
            .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder())
            .index(index).verdict((short) verdict.ordinal()).putData(data, 0, data.length);
        return Fields.finish(out.buffer(), out.limit(), later);
    }

    static JobAnswer decode(byte[] bytes) {
        final MessageReader in = new MessageReader(bytes, JobAnswerDecoder.TEMPLATE_ID, JobAnswerDecoder.BLOCK_LENGTH);
        final JobAnswerDecoder fields =
            new JobAnswerDecoder().wrapAndApplyHeader(in.buffer(), 0, new MessageHeaderDecoder());
        MessageReader.require(fields.verdict() < VERDICTS.length, "verdict");
        return new JobAnswer(VERDICTS[fields.verdict()], fields.index(), in.data(), in.optionalData());
    }
}
