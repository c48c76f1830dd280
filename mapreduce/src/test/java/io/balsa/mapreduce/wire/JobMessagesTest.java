package io.balsa.mapreduce.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Requests and answers as older commits wrote them. {@code .ci/formats/record} makes them again. */
@ParameterizedClass(name = "{0}")
@MethodSource("commits")
class JobMessagesTest {
    private final List<String> recorded;
    private final Map<String, Request> requests;
    private final Map<String, Answer> answers;

    JobMessagesTest(String commit, Map<String, Request> requests, Map<String, Answer> answers) throws IOException {
        recorded = Files.readAllLines(Path.of("src/test/resources", commit, "messages.txt"));
        this.requests = requests;
        this.answers = answers;
    }

    static List<Arguments> commits() {
        return List.of(Arguments.of("f1143fa", JobMessages.requests(), JobMessages.answers()),
            Arguments.of("fcb8a450", PlannedJobMessages.requests(), PlannedJobMessages.answers()),
            Arguments.of("5df88623", HadoopJobMessages.requests(), HadoopJobMessages.answers()),
            Arguments.of("b8e52cdb", WorkerMessages.requests(), WorkerMessages.answers()));
    }

    @Test
    void theyAreWrittenAsBefore() {
        assertEquals(String.join("\n", recorded), String.join("\n", JobMessages.lines(requests, answers)));
    }

    @Test
    void recordedOnesAreReadToTheSameValues() {
        final Map<String, byte[]> messages = new LinkedHashMap<>();
        for (final String line : recorded) {
            final String[] words = line.split(" ", 2);
            messages.put(words[0], HexFormat.of().parseHex(words[1]));
        }
        requests.forEach((name, request) -> assertEquals(request, RequestCodec.decode(messages.remove(name)), name));
        answers.forEach((name, answer) -> assertEquals(answer, AnswerCodec.decode(messages.remove(name)), name));
        assertEquals(Map.of(), messages);
    }
}
