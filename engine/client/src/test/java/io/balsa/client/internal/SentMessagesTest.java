package io.balsa.client.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

import org.junit.jupiter.api.Test;

/** Reads and writes the messages between clients and ports of commit fcb8a450. */
class SentMessagesTest {
    private static final Path RECORDED = Path.of("src/test/resources/fcb8a450/messages.txt");

    @Test
    void theyAreWrittenAsBefore() throws IOException {
        assertEquals(Files.readAllLines(RECORDED), SentMessages.written());
    }

    @Test
    void recordedOnesAreReadWithoutLoss() throws IOException {
        final List<String> recorded = Files.readAllLines(RECORDED);
        final List<SentMessage> samples = SentMessages.all();
        assertEquals(recorded.size(), samples.size());
        for (int i = 0; i < recorded.size(); i++) {
            final String[] words = recorded.get(i).split(" ", 2);
            final byte[] bytes = HexFormat.of().parseHex(words[1]);
            assertArrayEquals(bytes, samples.get(i).reread().apply(bytes), words[0]);
        }
    }
}
