package io.balsa.client.internal.message;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

import io.balsa.client.internal.admin.LevelEightAdminMessages;

/**
 * Writes the messages that commit 5df88623 has beyond {@link SentMessages}. {@code .ci/formats} compiles this class
 * against that commit as well, so it uses what both have.
 */
final class LevelEightMessages {
    private LevelEightMessages() {
    }

    static List<String> written() {
        return all().stream().map(SentMessage::line).toList();
    }

    static List<SentMessage> all() {
        final PortRequest withTicket = new PortRequest(KeepAlive.OPERATION, "orders-17", OptionalLong.of(101), 102,
            new byte[] {1, 2}, new Ticket(103, 104, 105));
        final PortAnswer overloaded = new PortAnswer(Result.overloaded("why"), 301, 302, PortAnswer.Role.LEADS, "a:1");
        final List<SentMessage> all = new ArrayList<>(List.of(
            SentMessage.request("close-stream", PortOperation.CLOSE_STREAM),
            SentMessage.of("request-roll-call", withTicket, PortRequest::encode, PortRequest::decode),
            SentMessage.of("roll-call", KeepAlive.of(201, List.of(1L, 2L, 300L, 1L << 40)), KeepAlive::encode,
                KeepAlive::decode),
            SentMessage.of("answer-overloaded", overloaded, PortAnswer::encode, PortAnswer::decode)));
        all.addAll(LevelEightAdminMessages.all());
        return all;
    }
}
