package io.balsa.kv.store;

import static io.balsa.kv.store.Commands.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.Arrays;
import java.util.List;

import io.balsa.kv.data.KvReply;
import org.junit.jupiter.api.Test;

/** Replies are equal when they say the same, wherever their bytes lie. */
class KvReplyTest {
    @Test
    void valuesAreComparedByTheirBytes() {
        final KvReply one = new KvReply.Values(Arrays.asList(bytes("a"), null, bytes("")));
        assertEquals(one, new KvReply.Values(Arrays.asList(bytes("a"), null, bytes(""))));
        assertEquals(one.hashCode(), new KvReply.Values(Arrays.asList(bytes("a"), null, bytes(""))).hashCode());
        assertNotEquals(one, new KvReply.Values(Arrays.asList(bytes("a"), bytes(""), null)));
        assertNotEquals(one, new KvReply.Values(Arrays.asList(bytes("a"), null)));
        assertNotEquals(one, new KvReply.Values(Arrays.asList(bytes("b"), null, bytes(""))));
        assertNotEquals(one, new KvReply.Bulk(bytes("a")));
    }

    @Test
    void anOomThatANodeSendsAsDiskFullIsRecognised() {
        assertEquals(new KvReply.Failure(KvReply.Code.OOM, "no room"),
            KvReply.Failure.read(KvReply.Code.DISKFULL, "OOM no room"));
    }

    @Test
    void oneValueIsComparedByItsBytes() {
        assertEquals(new KvReply.Bulk(bytes("a")), new KvReply.Bulk(bytes("a")));
        assertNotEquals(new KvReply.Bulk(bytes("")), KvReply.Bulk.ABSENT);
        assertNotEquals(new KvReply.Values(List.of(bytes("a"))), new KvReply.Bulk(bytes("a")));
    }
}
