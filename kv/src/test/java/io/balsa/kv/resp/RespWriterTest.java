package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.List;

import io.balsa.kv.data.KvReply;
import org.junit.jupiter.api.Test;

class RespWriterTest {
    private static final List<KvReply> PAIR = List.of(KvReply.Int.ONE, new KvReply.Real("1.5"));

    @Test
    void eachShapeHasItsFormInBothProtocols() throws IOException {
        assertWritten(KvReply.Bulk.ABSENT, "$-1", "_");
        assertWritten(KvReply.Many.ABSENT, "*-1", "_");
        assertWritten(new KvReply.Values(Collections.singletonList(null)), "*1 $-1", "*1 _");
        assertWritten(new KvReply.Many(KvReply.Shape.SET, PAIR), "*2 :1 $3 1.5", "~2 :1 ,1.5");
        assertWritten(new KvReply.Many(KvReply.Shape.MAP, PAIR), "*2 :1 $3 1.5", "%1 :1 ,1.5");
        assertWritten(KvReply.Many.array(new KvReply.Many(KvReply.Shape.PAIRS, PAIR)), "*1 *2 :1 $3 1.5",
            "*1 *1 *2 :1 ,1.5");
    }

    @Test
    void theStatusOfAScriptKeepsItsLetters() throws IOException {
        assertWritten(new KvReply.Text("grün"), "+grün", "+grün");
    }

    private static void assertWritten(KvReply reply, String resp2, String resp3) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        final RespWriter writer = new RespWriter(bytes);
        writer.reply(reply);
        writer.protocol(3);
        writer.reply(reply);
        writer.flush();
        assertEquals((resp2 + " " + resp3 + " ").replace(" ", "\r\n"), bytes.toString(UTF_8));
    }
}
