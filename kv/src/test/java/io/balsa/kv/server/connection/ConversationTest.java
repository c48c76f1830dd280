package io.balsa.kv.server.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.ReadBudget;
import io.balsa.kv.resp.Request;
import io.balsa.kv.resp.RequestParser;
import io.balsa.kv.resp.RequestReader;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of requests on one connection, without a store: run, refused, or answered by the node itself. */
class ConversationTest {
    private final Conversation conversation = new Conversation(7);

    /** One word for each line: run, the error's code, another answer, or nothing where the client reads no answer. */
    private List<String> after(String... lines) throws Exception {
        final List<String> fates = new ArrayList<>();
        for (final String line : lines) {
            final RequestReader reader = new RequestReader(new ReadBudget(1 << 20));
            final byte[] bytes = (line + "\n").getBytes(StandardCharsets.US_ASCII);
            reader.feed(bytes, bytes.length);
            final Request request = RequestParser.parse(reader.next());
            final Optional<KvReply> answer = conversation.take(request);
            fates.add(conversation.isAnswered() ? word(request, answer) : "");
        }
        return fates;
    }

    private static String word(Request request, Optional<KvReply> answer) {
        final KvReply reply = answer.orElse(request instanceof Request.Immediate known ? known.reply() : null);
        return switch (reply) {
            case null -> "run";
            case KvReply.Failure failure -> failure.code().toString();
            case KvReply.Ok ok -> "OK";
            case KvReply.Text text -> text.text();
            case KvReply.Int number -> Long.toString(number.value());
            case KvReply.Bulk bulk ->
                bulk.value() == null ? "absent" : new String(bulk.value(), StandardCharsets.US_ASCII);
            case KvReply.Values values -> "values";
            case KvReply.Real real -> real.text();
            case KvReply.Many many -> "many";
        };
    }

    @Test
    void aConnectionKeepsOnlyTheStartOfALongName() throws Exception {
        assertEquals(List.of("OK", "n".repeat(4_096)), after("CLIENT SETNAME " + "n".repeat(5_000), "CLIENT GETNAME"));
    }

    @Test
    @DisplayName("a client that selected another database does not write to this one")
    void anotherDatabaseIsNotThisOne() throws Exception {
        assertEquals(List.of("ERR", "ERR", "ERR", "ERR", "ERR", "ERR", "PONG", "OK", "run"),
            after("SELECT 3", "SET a 1", "GET a", "KEYS *", "SCAN 0", "DBSIZE", "PING", "SELECT 0", "SET a 1"));
        assertEquals(List.of("ERR", "ERR"), after("SELECT 16", "SET a 1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT x", "SELECT"})
    @DisplayName("a SELECT without a number leaves the connection where it is")
    void aMalformedSelectChangesNothing(String select) throws Exception {
        assertEquals(List.of("ERR", "run"), after(select, "SET a 1"));
    }

    @Test
    @DisplayName("a client reads answers to just those requests that it asked to have answered")
    void onlyWhatIsToBeAnsweredIsAnswered() throws Exception {
        assertEquals(List.of("", "", "run", "OK"),
            after("CLIENT REPLY SKIP", "INCR a", "GET a", "CLIENT REPLY ON"));
        assertEquals(List.of("", "", "", "", "OK", "run"),
            after("CLIENT REPLY OFF", "SET a 1", "NOPE", "CLIENT REPLY SKIP", "CLIENT REPLY ON", "GET a"));
        assertEquals(List.of("", "", "", "run"),
            after("CLIENT REPLY SKIP", "CLIENT REPLY SKIP", "SET a 1", "GET a"));
        assertEquals(List.of("", "RESET", "run"), after("CLIENT REPLY OFF", "RESET", "GET a"));
    }

    @Test
    @DisplayName("CLIENT says OK to what it does and to nothing else")
    void clientSaysOkToWhatItDoes() throws Exception {
        assertEquals(List.of("7", "absent", "OK", "me", "RESET", "absent"),
            after("CLIENT ID", "CLIENT GETNAME", "CLIENT SETNAME me", "client getname", "RESET", "CLIENT GETNAME"));
        assertEquals(List.of("OK", "OK", "OK"),
            after("CLIENT SETINFO LIB-NAME x", "CLIENT NO-EVICT on", "CLIENT NO-TOUCH off"));
        final String[] refused = {"CLIENT", "CLIENT TRACKING ON", "CLIENT PAUSE 1000", "CLIENT KILL ID x",
            "CLIENT LIST TYPE", "CLIENT NONSENSE", "CLIENT REPLY LATER", "CLIENT NO-EVICT maybe", "CLIENT SETNAME"};
        assertEquals(Arrays.stream(refused).map(line -> "ERR").toList(), after(refused));
    }
}
