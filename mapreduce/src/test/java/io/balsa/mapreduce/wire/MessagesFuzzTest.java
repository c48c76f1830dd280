package io.balsa.mapreduce.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collections;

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
    void theLongestListTakesMemoryInProportion() throws Exception {
        Allocation.requireLinear(65_534, count -> {
            final byte[] message = RequestCodec
                .encode(new Request.Renew(1, Collections.nCopies(count, new AttemptId(1, TaskKind.MAP, 2, 3))));
            return () -> RequestCodec.decode(message);
        });
    }
}
