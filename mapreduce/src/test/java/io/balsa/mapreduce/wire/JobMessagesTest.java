package io.balsa.mapreduce.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads and writes the messages of the last release, and reads the commands that older ones have logged. */
class JobMessagesTest {
    private static final Path RECORDED = Path.of("src/test/resources");
    private static final Path MESSAGES = RECORDED.resolve("4245c61a/messages.txt");

    @Test
    void theyAreWrittenAsBefore() throws IOException {
        assertEquals(Files.readAllLines(MESSAGES), JobMessages.written());
    }

    @Test
    void recordedOnesAreReadToTheSameValues() throws IOException {
        final Map<String, byte[]> messages = byName(MESSAGES);
        JobMessages.requests()
            .forEach((name, request) -> assertEquals(request, RequestCodec.decode(messages.get(name)), name));
        JobMessages.answers()
            .forEach((name, answer) -> assertEquals(answer, AnswerCodec.decode(messages.get(name)), name));
    }

    @ParameterizedTest
    @CsvSource({"f1143fa, 10", "fcb8a450, 2", "5df88623, 2"})
    void loggedCommandsAreReadToTheSameValues(String commit, int count) throws IOException {
        final Map<String, byte[]> commands = byName(RECORDED.resolve(commit).resolve("commands.txt"));
        assertEquals(count, commands.size());
        commands.forEach((name, bytes) -> assertEquals(JobMessages.requests().get(name), RequestCodec.decode(bytes)));
    }

    private static Map<String, byte[]> byName(Path file) throws IOException {
        final Map<String, byte[]> messages = new LinkedHashMap<>();
        for (final String line : Files.readAllLines(file)) {
            final String[] words = line.split(" ", 2);
            messages.put(words[0], HexFormat.of().parseHex(words[1]));
        }
        return messages;
    }
}
