package io.balsa.raft;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

import io.balsa.raft.wire.ChangeAnswerDecoder;
import io.balsa.raft.wire.ChangeAnswerEncoder;
import io.balsa.raft.wire.ChangeKind;
import io.balsa.raft.wire.ChangeRequestDecoder;
import io.balsa.raft.wire.ChangeRequestEncoder;
import io.balsa.raft.wire.ChangeVerdict;
import io.balsa.raft.wire.ForwardRefusalDecoder;
import io.balsa.raft.wire.ForwardRefusalEncoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes the messages that commit fcb8a450 has beyond {@link LevelTwoMessages}. {@code .ci/formats} compiles this class
 * against that commit as well, so it uses what both have.
 */
final class LevelFiveMessages {
    private static final List<ChangeKind> KINDS =
        List.of(ChangeKind.ADD, ChangeKind.ADD_LEARNER, ChangeKind.REPLACE, ChangeKind.REMOVE, ChangeKind.MOVE,
            ChangeKind.CANCEL, ChangeKind.UPGRADE, ChangeKind.LEASE, ChangeKind.PRIORITIES);
    private static final byte[] PART = {0x11, 0x22, 0x33};

    private LevelFiveMessages() {
    }

    /** Returns name, bytes and fields of each message, in a line each. */
    static List<String> written() {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[1024]);
        final MessageHeaderEncoder header = new MessageHeaderEncoder();
        final List<String> lines = new ArrayList<>();

        final ForwardRefusalEncoder refusal = new ForwardRefusalEncoder().wrapAndApplyHeader(frame, 0, header);
        SentMessages.address(refusal.envelope());
        lines.add(line("forward-refusal", frame, refusal.origin(101).ticket(102).limit()));

        for (final ChangeKind kind : KINDS) {
            final ChangeRequestEncoder request = new ChangeRequestEncoder().wrapAndApplyHeader(frame, 0, header);
            SentMessages.address(request.envelope());
            request.term(201).ticket(202).firstOpen(203).turn(204).kind(kind).member(205).leaving(206)
                .address("a.example:9000");
            lines.add(line("change-request", frame, request.limit()));
        }
        for (final ChangeVerdict verdict : List.of(ChangeVerdict.ASK_AGAIN, ChangeVerdict.DONE,
            ChangeVerdict.REFUSED)) {
            final ChangeAnswerEncoder answer = new ChangeAnswerEncoder().wrapAndApplyHeader(frame, 0, header);
            SentMessages.address(answer.envelope());
            answer.term(301).ticket(302).number(303).verdict(verdict).wholeLength(304).partOffset(305)
                .putPart(PART, 0, PART.length);
            lines.add(line("change-answer", frame, answer.limit()));
        }
        return lines;
    }

    private static String line(String name, UnsafeBuffer frame, int length) {
        return name + " " + HexFormat.of().formatHex(frame.byteArray(), 0, length) + " " + read(frame);
    }

    /** Returns all fields of a message of any level by their names. */
    static String read(DirectBuffer message) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        final Object fields = switch (header.templateId()) {
            case ForwardRefusalDecoder.TEMPLATE_ID ->
                new ForwardRefusalDecoder().wrapAndApplyHeader(message, 0, header);
            case ChangeRequestDecoder.TEMPLATE_ID -> new ChangeRequestDecoder().wrapAndApplyHeader(message, 0, header);
            case ChangeAnswerDecoder.TEMPLATE_ID -> new ChangeAnswerDecoder().wrapAndApplyHeader(message, 0, header);
            default -> LevelTwoMessages.read(message);
        };
        return fields.toString();
    }
}
