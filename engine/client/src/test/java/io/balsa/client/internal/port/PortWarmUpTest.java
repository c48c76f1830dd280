package io.balsa.client.internal.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collections;
import java.util.List;

import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.message.StreamMessages;
import org.junit.jupiter.api.Test;

/** Checks that the samples take a request's whole path, since a refused one would warm up only its beginning. */
class PortWarmUpTest {
    @Test
    void everySampleIsServed() {
        final List<Result> results =
            PortWarmUp.answerSamples().stream().map(answer -> PortAnswer.decode(answer).result()).toList();
        assertEquals(Collections.nCopies(3, Result.Status.DONE), results.stream().map(Result::status).toList());
        assertEquals(1, StreamMessages.readReplies(results.getFirst().body()).applied().size());
    }
}
