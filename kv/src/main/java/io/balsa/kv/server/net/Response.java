package io.balsa.kv.server.net;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.RespWriter;

/** Writes the answer to one request. Unlike a {@link KvReply} it may consist of several messages. */
@FunctionalInterface
public interface Response {
    void writeTo(RespWriter writer) throws IOException;

    static Response of(KvReply reply) {
        return new One(reply);
    }

    /** Writes a single reply. */
    record One(KvReply reply) implements Response {
        @Override
        public void writeTo(RespWriter writer) throws IOException {
            writer.reply(reply);
        }
    }

    /** Returns {@code text} as a bulk string in UTF-8. */
    static KvReply text(String text) {
        return new KvReply.Bulk(text.getBytes(UTF_8));
    }

    /** Returns a map reply of alternating names and values. A field that is no reply becomes a bulk string. */
    static KvReply map(Object... fields) {
        return new KvReply.Many(KvReply.Shape.MAP,
            Stream.of(fields).map(field -> field instanceof KvReply reply ? reply : text(field.toString())).toList());
    }

    /** Returns an array reply with each text as a bulk string in UTF-8. */
    static KvReply texts(List<String> texts) {
        return new KvReply.Values(texts.stream().map(text -> text.getBytes(UTF_8)).toList());
    }
}
