package io.balsa.client.internal.message;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

import org.junit.jupiter.api.Test;

/** Reads and writes the messages between clients and ports as the last release does. */
class SentMessagesTest {
    private final List<SentMessage> samples = SentMessages.all();
    private final List<String> recorded;

    SentMessagesTest() throws IOException {
        recorded = Files.readAllLines(Path.of("src/test/resources/4245c61a/messages.txt"));
    }

    @Test
    void theyAreWrittenAsBefore() {
        assertEquals(recorded, SentMessages.written());
    }

    /** Older clients ignore the cluster id of an answer whose election timeout is 0. */
    @Test
    void aTombstoneIsAnAnonymousRefusalWithAClusterId() {
        final byte[] bytes = HexFormat.of()
            .parseHex("16000200c00201002d0100000000000000000000000000000000000002000000000003000000776879");
        assertArrayEquals(bytes, PortAnswer.tombstone(Result.notHere("why"), 301).encode());
        assertTrue(PortAnswer.decode(bytes).isTombstoneOf(301));
    }

    @Test
    void noOtherAnswerIsATombstone() {
        final List<PortAnswer> answers = recorded.stream().filter(line -> line.startsWith("answer-"))
            .map(line -> PortAnswer.decode(HexFormat.of().parseHex(line.substring(line.indexOf(' ') + 1)))).toList();
        assertEquals(List.of(false),
            answers.stream().map(answer -> answer.isTombstoneOf(answer.clusterId())).distinct().toList());
    }

    @Test
    void recordedOnesAreReadWithoutLoss() {
        assertEquals(recorded.size(), samples.size());
        for (int i = 0; i < recorded.size(); i++) {
            final String[] words = recorded.get(i).split(" ", 2);
            final byte[] bytes = HexFormat.of().parseHex(words[1]);
            assertArrayEquals(bytes, samples.get(i).reread().apply(bytes), words[0]);
        }
    }
}
