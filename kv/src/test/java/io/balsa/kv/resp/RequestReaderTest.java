package io.balsa.kv.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests as they come from a socket, in pieces of any length. */
class RequestReaderTest {
    private static List<String> read(String text, int piece) throws ProtocolException {
        final RequestReader reader = new RequestReader(new ReadBudget(1 << 20));
        final byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        for (int from = 0; from < bytes.length; from += piece) {
            final int length = Math.min(piece, bytes.length - from);
            final byte[] part = new byte[length];
            System.arraycopy(bytes, from, part, 0, length);
            reader.feed(part, length);
        }
        final List<String> requests = new ArrayList<>();
        for (RequestReader.RawRequest next = reader.next(); next != null; next = reader.next()) {
            requests.add(String.join(" ",
                next.words().stream().map(word -> new String(word, StandardCharsets.UTF_8)).toList()));
        }
        return requests;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 7, 1_000})
    @DisplayName("lines that end in LF alone are commands, also between arrays")
    void linesMayEndInLineFeedAlone(int piece) throws Exception {
        assertEquals(List.of("PING", "SET k \r\nv\n", "GET k", "ECHO x", "SET  "),
            read("PING\n*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$5\r\n\r\nv\n\r\n".replace("$5", "$4")
                + "GET k\n\n  ECHO   x \r\n*0\r\n*-1\r\n*3\r\n$3\r\nSET\r\n$0\r\n\r\n$0\r\n\r\n", piece));
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST / HTTP/1.1", "GET / HTTP/1.1", "get /x HTTP/1.0", "OPTIONS * HTTP/1.1",
        "PRI * HTTP/2.0", "Host: localhost:7400", "post"})
    @DisplayName("HTTP is known by its first line, in however many pieces it comes")
    void httpIsKnownByItsFirstLine(String first) {
        for (final int piece : new int[] {1, 5, 1_000}) {
            assertThrows(HttpException.class, () -> read(first + "\r\n\r\nSET k v\r\n", piece));
        }
    }

    @Test
    void inlineCommandsHaveTheQuotesOfRedis() throws Exception {
        assertEquals(List.of("SET a  b \n\"AxZ", "ECHO it's\\n", "SET  ключ", "GET ab c"), read("""
            SET "a  b" "\\n\\"\\x41\\xZ"
            ECHO 'it\\'s\\n'
            SET "" ключ
            GET a"b c"
            """, 3));
        assertEquals(3, InlineWords.split("SET \"a b\" '' ").size());
        for (final String wrong : List.of("GET \"a", "GET 'a'b", "GET \"a\\")) {
            assertThrows(ProtocolException.class, () -> read(wrong + "\n", 1_000));
        }
    }

    @Test
    @DisplayName("what a client may well write is no HTTP")
    void whatAClientMayWriteIsNoHttp() throws Exception {
        final List<String> lines = List.of("SET page HTTP/1.1", "GET HTTP/1.1", "GET post", "SET / HTTP/1.1");
        assertEquals(lines, read(String.join("\n", lines) + "\n", 1_000));
        assertEquals(List.of("GET / HTTP/1.1"),
            read("*3\r\n$3\r\nGET\r\n$1\r\n/\r\n$8\r\nHTTP/1.1\r\n", 1_000));
    }

    @Test
    @DisplayName("an argument that is longer than it says ends the connection, not the argument")
    void anArgumentThatIsLongerThanItSays() {
        assertThrows(ProtocolException.class, () -> read("*2\r\n$3\r\nGET\r\n$1\r\nkey\r\n", 1_000));
    }
}
