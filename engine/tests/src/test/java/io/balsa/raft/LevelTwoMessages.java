package io.balsa.raft;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.ClockDecoder;
import io.balsa.raft.wire.ClockEncoder;
import io.balsa.raft.wire.ForwardDecoder;
import io.balsa.raft.wire.ForwardEncoder;
import io.balsa.raft.wire.HelloEncoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import io.balsa.raft.wire.ReadAnswerDecoder;
import io.balsa.raft.wire.ReadAnswerEncoder;
import io.balsa.raft.wire.ReadQuestionDecoder;
import io.balsa.raft.wire.ReadQuestionEncoder;
import io.balsa.raft.wire.RequestVoteEncoder;
import io.balsa.raft.wire.StandingHere;
import io.balsa.raft.wire.TimeoutNowDecoder;
import io.balsa.raft.wire.TimeoutNowEncoder;
import io.balsa.raft.wire.Wish;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes the messages and fields that commit 98f7ee6 has beyond {@link SentMessages}. {@code .ci/formats} compiles this
 * class against that commit as well, so it uses what both have.
 */
final class LevelTwoMessages {
    private static final byte[] VOTERS = {4, 0, 5, 0};
    private static final byte[] PART = {0x11, 0x22, 0x33};

    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[1024]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final List<String> lines = new ArrayList<>();

    private LevelTwoMessages() {
    }

    /** Returns name, bytes and fields of each message, in a line each. */
    static List<String> written() {
        final LevelTwoMessages messages = new LevelTwoMessages();
        messages.changeMembers();
        messages.askTheLeader();
        return messages.lines;
    }

    private void changeMembers() {
        final HelloEncoder hello = new HelloEncoder().wrapAndApplyHeader(frame, 0, header);
        SentMessages.address(hello.envelope());
        hello.speaks((short) 3).configurationIndex(101).wish(Wish.TO_BE_NAMED).standingHere(StandingHere.REMOVED)
            .leaderId(102).advertised("a.example:7400").at("a.example:9000").putVoters(VOTERS, 0, VOTERS.length)
            .leaderAt("b.example:9000");
        add("hello", hello.limit());

        final RequestVoteEncoder request = new RequestVoteEncoder().wrapAndApplyHeader(frame, 0, header);
        SentMessages.address(request.envelope());
        add("request-vote", request.handOver(BooleanType.YES).admits(201).limit());

        final TimeoutNowEncoder timeout = new TimeoutNowEncoder().wrapAndApplyHeader(frame, 0, header);
        SentMessages.address(timeout.envelope());
        add("timeout-now", timeout.term(301).lastLogIndex(302).lastLogTerm(303).limit());
    }

    private void askTheLeader() {
        final ReadQuestionEncoder question = new ReadQuestionEncoder().wrapAndApplyHeader(frame, 0, header);
        SentMessages.address(question.envelope());
        add("read-question", question.number(401).limit());

        final ReadAnswerEncoder answer = new ReadAnswerEncoder().wrapAndApplyHeader(frame, 0, header);
        SentMessages.address(answer.envelope());
        add("read-answer", answer.number(501).readIndex(502).limit());

        final ClockEncoder clock = new ClockEncoder().wrapAndApplyHeader(frame, 0, header);
        SentMessages.address(clock.envelope());
        add("clock", clock.millis(601).limit());

        final ForwardEncoder forward = new ForwardEncoder().wrapAndApplyHeader(frame, 0, header);
        SentMessages.address(forward.envelope());
        add("forward", forward.ticket(701).entryLength(702).partOffset(703).putPart(PART, 0, PART.length).limit());
    }

    private void add(String name, int length) {
        lines.add(name + " " + HexFormat.of().formatHex(frame.byteArray(), 0, length) + " " + read(frame));
        frame.setMemory(0, length, (byte) 0);
    }

    /** Returns all fields of a message of either level by their names. */
    static String read(DirectBuffer message) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        final Object fields = switch (header.templateId()) {
            case TimeoutNowDecoder.TEMPLATE_ID -> new TimeoutNowDecoder().wrapAndApplyHeader(message, 0, header);
            case ReadQuestionDecoder.TEMPLATE_ID -> new ReadQuestionDecoder().wrapAndApplyHeader(message, 0, header);
            case ReadAnswerDecoder.TEMPLATE_ID -> new ReadAnswerDecoder().wrapAndApplyHeader(message, 0, header);
            case ClockDecoder.TEMPLATE_ID -> new ClockDecoder().wrapAndApplyHeader(message, 0, header);
            case ForwardDecoder.TEMPLATE_ID -> new ForwardDecoder().wrapAndApplyHeader(message, 0, header);
            default -> SentMessages.read(message);
        };
        return fields.toString();
    }
}
