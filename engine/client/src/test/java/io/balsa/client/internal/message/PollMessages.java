package io.balsa.client.internal.message;

import java.util.List;

/**
 * Writes the messages that commit e4ef2f68 has beyond {@link PortListMessages}. {@code .ci/formats} compiles this class
 * against that commit as well, so it uses what both have.
 */
final class PollMessages {
    private PollMessages() {
    }

    static List<String> written() {
        return all().stream().map(SentMessage::line).toList();
    }

    static List<SentMessage> all() {
        final PortList ports = PortList.of(List.of("a:1"), true);
        final PortAnswer nothing = new PortAnswer(PollRounds.NOTHING, 301, 302, PortAnswer.Role.LEADS, "a:1", ports);
        return List.of(SentMessage.request("poll", PortOperation.POLL),
            SentMessage.of("answer-nothing", nothing, PortAnswer::encode, PortAnswer::decode));
    }
}
