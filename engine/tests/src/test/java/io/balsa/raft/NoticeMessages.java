package io.balsa.raft;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.GroupNoticeDecoder;
import io.balsa.raft.wire.GroupNoticeEncoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import io.balsa.raft.wire.NoticeKind;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes the messages of hosts that commit b8e52cdb has beyond {@link LevelEightMessages}. {@code .ci/formats} compiles
 * this class against that commit as well, so it uses what both have.
 */
final class NoticeMessages {
    private NoticeMessages() {
    }

    /** Returns name, bytes and fields of each message, in a line each. */
    static List<String> written() {
        return Stream.of(NoticeKind.UNKNOWN, NoticeKind.LEADERLESS, NoticeKind.LED, NoticeKind.DELETED)
            .map(NoticeMessages::line).toList();
    }

    private static String line(NoticeKind kind) {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[256]);
        final GroupNoticeEncoder notice =
            new GroupNoticeEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder());
        notice.clusterId(101).nameId(102).generation(103).kind(kind).asks(BooleanType.YES).envelope().from(4).to(5);
        return "group-notice-" + kind + " " + HexFormat.of().formatHex(frame.byteArray(), 0, notice.limit()) + " "
            + read(frame);
    }

    /** Returns all fields of a message of any version by their names. */
    static String read(DirectBuffer message) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        return header.templateId() == GroupNoticeDecoder.TEMPLATE_ID
            ? new GroupNoticeDecoder().wrapAndApplyHeader(message, 0, header).toString()
            : LevelEightMessages.read(message);
    }
}
