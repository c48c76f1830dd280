package io.balsa.kv.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.RespWriter;

/** Writes the answer to one request. Unlike a {@link KvReply} it may have arrays within arrays. */
@FunctionalInterface
interface Response {
    void writeTo(RespWriter writer) throws IOException;

    static Response of(KvReply reply) {
        return writer -> writer.reply(reply);
    }

    static KvReply text(String text) {
        return new KvReply.Bulk(text.getBytes(UTF_8));
    }

    static KvReply texts(List<String> texts) {
        return new KvReply.Values(texts.stream().map(text -> text.getBytes(UTF_8)).toList());
    }
}
