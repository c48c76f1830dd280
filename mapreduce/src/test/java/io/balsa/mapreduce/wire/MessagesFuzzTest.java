package io.balsa.mapreduce.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collections;
import java.util.List;
import java.util.Optional;

import io.balsa.raft.testkit.fuzz.Allocation;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Decodes changed requests and answers. A coordinator encodes what it has decoded for its log. */
@Tag("fuzz")
class MessagesFuzzTest {
    @Test
    void requests() {
        Fuzzer.of("requests", input -> {
            final Request request = RequestCodec.decode(input);
            assertEquals(request, RequestCodec.decode(RequestCodec.encode(request)));
            return true;
        }).refusal(IllegalArgumentException.class)
            .run(JobMessages.requests().values().stream().map(RequestCodec::encode).toList(), 5_000);
    }

    @Test
    void answers() {
        Fuzzer.of("answers", input -> {
            final Answer answer = AnswerCodec.decode(input);
            assertEquals(answer, AnswerCodec.decode(AnswerCodec.encode(answer)));
            return true;
        }).refusal(IllegalArgumentException.class)
            .run(JobMessages.answers().values().stream().map(AnswerCodec::encode).toList(), 5_000);
    }

    @Test
    void namesAndListsOfWorkers() {
        final Answer seen = new Answer.Seen(List.of(),
            Optional.of(List.of(new WorkerStatus("7@host", 1, 2, 3), new WorkerStatus("8@other", 4, 5, 6))));
        assertEquals(seen, AnswerCodec.decode(AnswerCodec.encode(seen)));
        assertEquals(new Request.Renew(1, List.of(), "7@a?b"),
            RequestCodec.decode(RequestCodec.encode(new Request.Renew(1, List.of(), "7@a\nb"))));
        Fuzzer.of("workers", input -> AnswerCodec.decode(input) instanceof Answer.Seen)
            .refusal(IllegalArgumentException.class).run(List.of(AnswerCodec.encode(seen)), 1_000);
    }

    @Test
    void theLongestListTakesMemoryInProportion() throws Exception {
        Allocation.requireLinear(65_534, count -> {
            final byte[] message = RequestCodec
                .encode(new Request.Renew(1, Collections.nCopies(count, new AttemptId(1, TaskKind.MAP, 2, 3))));
            return () -> RequestCodec.decode(message);
        });
    }
}
