package io.balsa.kv.resp;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;

/** Writes RESP through a buffer of fixed size; a long value goes straight to the stream. Not for several threads. */
public final class RespWriter {
    private static final int BUFFER_BYTES = 16 << 10;
    /** Bounds one write, since the JDK copies it to a native buffer that it keeps for each thread. */
    private static final int PIECE_BYTES = 1 << 20;
    private static final byte[] ABSENT = ascii("$-1\r\n");
    private static final byte[] ABSENT_ARRAY = ascii("*-1\r\n");
    private static final byte[] NULL = ascii("_\r\n");
    private static final byte[] OK = ascii("+OK\r\n");
    private static final int MAX_NUMBER_LENGTH = 20;

    private final OutputStream out;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int used;
    private boolean resp3;

    public RespWriter(OutputStream out) {
        this.out = out;
    }

    /** Sets the RESP version of later output: 2, which is the default, or 3. */
    public void protocol(int version) {
        resp3 = version == 3;
    }

    /** Writes {@code reply} in the current RESP version, without flushing. */
    public void reply(KvReply reply) throws IOException {
        switch (reply) {
            case KvReply.Ok ok -> put(OK);
            case KvReply.Text text -> simple(text.text());
            case KvReply.Int number -> header(':', number.value());
            case KvReply.Bulk bulk -> bulk(bulk.value());
            case KvReply.Values values -> strings(values.values());
            case KvReply.Real real -> real(real.text());
            case KvReply.Many many -> many(many.shape(), many.items());
            case KvReply.Failure failure -> error(failure);
        }
    }

    /** Writes a double in RESP3, or a bulk string in RESP2. */
    private void real(String text) throws IOException {
        if (resp3) {
            put(ascii("," + text + "\r\n"));
        } else {
            bulk(ascii(text));
        }
    }

    /**
     * Writes {@code items} as an aggregate of {@code shape}. For MAP, KEYED and PAIRS, two consecutive items make one
     * pair. RESP2 gets a flat array, except that KEYED gives an array of pairs and ABSENT the null array.
     */
    private void many(KvReply.Shape shape, List<KvReply> items) throws IOException {
        final KvReply.Shape written = resp3 ? shape : shape.inResp2();
        switch (written) {
            case ARRAY -> array(items.size());
            case SET -> header('~', items.size());
            case MAP, KEYED -> header('%', items.size() / 2);
            case PAIRS -> array(items.size() / 2);
            case ABSENT -> put(resp3 ? NULL : ABSENT_ARRAY);
        }
        for (int i = 0; i < items.size(); i++) {
            if (written == KvReply.Shape.PAIRS && i % 2 == 0) {
                array(2);
            }
            reply(items.get(i));
        }
    }

    /** Writes the header of a pub/sub message of {@code length} items: a push in RESP3, an array in RESP2. */
    public void push(int length) throws IOException {
        header(resp3 ? '>' : '*', length);
    }

    /** Writes an array of bulk strings, such as several values or a command. A null becomes RESP's null. */
    public void strings(List<byte[]> strings) throws IOException {
        array(strings.size());
        for (final byte[] string : strings) {
            bulk(string);
        }
    }

    /** Writes only the header of an array. The caller then writes its {@code length} items. */
    public void array(int length) throws IOException {
        header('*', length);
    }

    /** Writes a bulk string, or RESP's null if {@code value} is null. */
    public void bulk(byte[] value) throws IOException {
        if (value == null) {
            put(resp3 ? NULL : ABSENT);
            return;
        }
        header('$', value.length);
        put(value);
        lineEnd();
    }

    public void flush() throws IOException {
        drain();
        out.flush();
    }

    /** Writes a simple string as it is, so {@code text} must hold no line break. */
    private void simple(String text) throws IOException {
        put(("+" + text + "\r\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Writes an error line, with spaces in place of line breaks. */
    private void error(KvReply.Failure failure) throws IOException {
        // A line break inside would end the reply early, and the rest would be read as another one.
        final String line = failure.line().replace('\r', ' ').replace('\n', ' ');
        put(("-" + line + "\r\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Writes a line of a type character and a number, which is a length or the value of an integer reply. */
    void header(char type, long number) throws IOException {
        if (used + MAX_NUMBER_LENGTH + 3 > BUFFER_BYTES) {
            drain();
        }
        buffer[used++] = (byte) type;
        if (number >= 0 && number < 10) {
            buffer[used++] = (byte) ('0' + number);
        } else {
            final byte[] digits = Decimal.format(number);
            System.arraycopy(digits, 0, buffer, used, digits.length);
            used += digits.length;
        }
        lineEnd();
    }

    void lineEnd() throws IOException {
        if (used + 2 > BUFFER_BYTES) {
            drain();
        }
        buffer[used++] = '\r';
        buffer[used++] = '\n';
    }

    /**
     * Appends raw {@code bytes} to the buffer, which is drained first if they do not fit. An array longer than the
     * buffer goes straight to the stream, in pieces of at most {@code PIECE_BYTES}.
     */
    private void put(byte[] bytes) throws IOException {
        if (used + bytes.length > BUFFER_BYTES) {
            drain();
        }
        if (bytes.length > BUFFER_BYTES) {
            for (int at = 0; at < bytes.length; at += PIECE_BYTES) {
                out.write(bytes, at, Math.min(PIECE_BYTES, bytes.length - at));
            }
            return;
        }
        System.arraycopy(bytes, 0, buffer, used, bytes.length);
        used += bytes.length;
    }

    /** Writes the buffer to the stream without flushing the stream. */
    private void drain() throws IOException {
        out.write(buffer, 0, used);
        used = 0;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
