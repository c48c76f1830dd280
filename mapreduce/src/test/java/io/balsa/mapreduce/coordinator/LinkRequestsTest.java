package io.balsa.mapreduce.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.AnswerCodec;
import io.balsa.mapreduce.wire.EncodedSpec;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.RequestCodec;
import org.junit.jupiter.api.Test;

/** Requests and answers past their limits are refused, and throw nothing into the link. */
class LinkRequestsTest {
    private static List<Answer> replies(byte[] request, Answer answer) {
        final List<Answer> replies = new ArrayList<>();
        new LinkRequests((decoded, then) -> then.accept(answer))
            .onRequest(request, bytes -> replies.add(AnswerCodec.decode(bytes)));
        return replies;
    }

    @Test
    void bytesThatAreNoMessageGetNoAnswer() {
        assertEquals(List.of(), replies(new byte[9], Answer.Heard.ACCEPTED));
    }

    @Test
    void aTextThatOutgrowsItsLimitWhenItIsDecodedIsRefused() {
        final int length = 1 << 20;
        final byte[] request = RequestCodec.encode(new Request.TaskFailed(Play.map(0, 1), 1, "a".repeat(length)));
        assertEquals(List.of(Answer.Heard.ACCEPTED), replies(request, Answer.Heard.ACCEPTED));
        Arrays.fill(request, request.length - length, request.length, (byte) 0xFF);
        assertInstanceOf(Answer.Refused.class, replies(request, Answer.Heard.ACCEPTED).getFirst());
    }

    @Test
    void anAnswerPastALimitBecomesARefusal() {
        final String longest = "a".repeat(2 << 20);
        for (final Answer answer : List.of(new Answer.NotLeader(longest + "a"),
            new Answer.Renewed(Collections.nCopies(65_535, Play.map(0, 1))),
            new Answer.RunMap(Play.map(0, 1), Play.RENEWED, new EncodedSpec(new byte[2 << 20]),
                new Split(longest, 0, 1)))) {
            assertInstanceOf(Answer.Refused.class,
                replies(RequestCodec.encode(new Request.Look(0)), answer).getFirst());
        }
    }
}
