package io.balsa.client.internal.message;

import java.util.List;
import java.util.OptionalLong;

import io.balsa.raft.SubmitOutcome.Reason;

/**
 * Writes the messages that commit b8e52cdb has beyond {@link LevelEightMessages}. {@code .ci/formats} compiles this
 * class against that commit as well, so it uses what both have.
 */
final class PortListMessages {
    private PortListMessages() {
    }

    static List<String> written() {
        return all().stream().map(SentMessage::line).toList();
    }

    static List<SentMessage> all() {
        final PortRequest withDigest = new PortRequest(PortOperation.SUBMIT_ONCE.number(), "orders-17",
            OptionalLong.of(101), 102, new byte[] {1, 2}, new Ticket(103, 104, 105), PortList.UNKNOWN);
        return List.of(SentMessage.request("open-session", PortOperation.OPEN_SESSION),
            SentMessage.of("request-submit-once", withDigest, PortRequest::encode, PortRequest::decode),
            SentMessage.request("close-session", PortOperation.CLOSE_SESSION),
            answer("rejected", Result.rejected(Reason.TOO_LARGE, true)), answer("closing", Result.CLOSING),
            answer("deleted", Result.ofDeleted("orders-17")));
    }

    private static SentMessage answer(String name, Result result) {
        final PortList ports = PortList.of(List.of("a:1", "[::1]:2"), true);
        return SentMessage.of("answer-" + name, new PortAnswer(result, 301, 302, PortAnswer.Role.LEADS, "a:1", ports),
            PortAnswer::encode, PortAnswer::decode);
    }
}
