package io.balsa.mapreduce.coordinator;

import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.balsa.aeron.shared.RequestHandler;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.AnswerCodec;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.RequestCodec;

/** Decodes requests for a coordinator and encodes its answers. An exception here would end the link for all. */
record LinkRequests(BiConsumer<Request, Consumer<Answer>> coordinator) implements RequestHandler {
    @Override
    public void onRequest(byte[] bytes, Reply reply) {
        final Request request;
        try {
            request = RequestCodec.decode(bytes);
        } catch (IllegalArgumentException noMessage) {
            return;
        }
        if (canBeEncoded(request)) {
            coordinator.accept(request, answer -> reply.send(encoded(answer)));
        } else {
            reply.send(encoded(new Answer.Refused("a text in the request is longer than 2 MiB; shorten it")));
        }
    }

    /** A command is encoded again for the log, where each byte of malformed UTF-8 takes three. */
    private static boolean canBeEncoded(Request request) {
        try {
            RequestCodec.encode(request);
            return true;
        } catch (IllegalStateException tooLong) {
            return false;
        }
    }

    /** A status adds up what many requests have brought: messages, counters, examples. */
    private static byte[] encoded(Answer answer) {
        try {
            final byte[] bytes = AnswerCodec.encode(answer);
            return bytes.length <= RequestLink.MAX_MESSAGE ? bytes : tooLong(bytes.length + " bytes");
        } catch (IllegalArgumentException | IllegalStateException e) {
            return tooLong(e.getMessage());
        }
    }

    private static byte[] tooLong(String why) {
        return AnswerCodec.encode(new Answer.Refused("the answer is too long for a message (" + why
            + "); ask for one job, and let jobs keep fewer counters"));
    }
}
