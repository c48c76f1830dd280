package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.resp.RequestReader.RawRequest;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Commands;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.kv.store.Users;
import io.balsa.kv.store.UsersChange;
import io.balsa.raft.testkit.fuzz.Allocation;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads changed requests, and requests at their limits. */
@Tag("fuzz")
class RequestsFuzzTest {
    private static final int BUDGET = 4 << 20;
    private static final int SOCKET_READ = 16 << 10;

    /** Takes the lines of {@link RequestsTest}, so that a new command is fuzzed once it is listed there. */
    private static List<String> validLines() throws NoSuchMethodException {
        final List<String> lines = new ArrayList<>(List.of(RequestsTest.class
            .getDeclaredMethod("staysValid", String.class).getAnnotation(ValueSource.class).strings()));
        lines.addAll(List.of("BALSA.READS 250", "BALSA.READS STALE", "CLIENT REPLY SKIP", "BALSA.AS 1 3", "BALSA.KEY a",
            "BALSA.USERS " + text(new UsersChange(0, List.of(Users.INITIAL.blank("ann")), List.of("bob")).bytes())));
        return lines;
    }

    /** Room for one announced argument is taken at once, from the budget. */
    @Test
    void theSameRequestsComeOutHoweverTheBytesArrive() throws Exception {
        Fuzzer.of("resp-requests", input -> {
            read(input, SOCKET_READ, true);
            final Read whole = read(input, SOCKET_READ, false);
            assertEquals(whole.toString(), read(input, 1 + input.length % 7, false).toString());
            return whole.error.isEmpty() && !whole.requests.isEmpty();
        }).words("\r\n", "\n", "*", "$", "-", "*0\r\n", "$0\r\n\r\n", " HTTP/1.1")
            .allocates(2L * Limits.VALUE_BYTES + (64 << 10), 8 << 10)
            .run(validLines().stream().map(line -> bytes(array(line) + "GET k\r\n")).toList(), 2_000);
    }

    /** An entry at which the state machine throws would stop every node. */
    @Test
    void everyCommandThatIsParsedCanBeApplied() throws Exception {
        final List<String> lines = validLines();
        Fuzzer.of("resp-words", input -> {
            final List<byte[]> words = Stream.of(text(input).split(" ", -1)).map(RequestsFuzzTest::bytes).toList();
            return switch (RequestParser.parse(new RawRequest(words, null, input.length, 0))) {
                case Request.Immediate(KvReply.Failure failure) -> {
                    assertNotNull(failure.message());
                    yield false;
                }
                case Request.Plain(Call.Update(Command command)) -> applies(1, 0, command);
                case Request.Plain(Call.Point(Command command)) -> applies(1, 0, command);
                case Request.InSession call -> applies(call.sequence(), call.acknowledged(), call.command());
                default -> true;
            };
        }).words(lines.stream().flatMap(line -> Stream.of(line.split(" "))).distinct().map(word -> " " + word)
            .toArray(String[]::new)).allocates(32 << 10, 512)
            .run(lines.stream().map(RequestsFuzzTest::bytes).toList(), 10_000);
    }

    private static boolean applies(long sequence, long acknowledged, Command command) {
        final KvStateMachine machine = new KvStateMachine();
        for (final DirectBuffer entry : List.of(Commands.open(),
            Commands.execute(1, sequence, acknowledged, command))) {
            assertNotNull(machine.apply(1, 1, entry, 0, entry.capacity()));
        }
        return true;
    }

    @Test
    void aHeaderPastALimitEndsTheConnectionWithoutWaitingForMore() throws ProtocolException {
        final int words = 16 << 20;
        assertNull(first("*" + words + "\r\n"));
        assertNull(first("a".repeat(LineBuffer.MAX_BYTES)));
        for (final String begun : List.of("*" + (words + 1) + "\r\n", "a".repeat(LineBuffer.MAX_BYTES + 1),
            "*1\r\n*1\r\n", "*1\r\n$" + ((512 << 20) + 1) + "\r\n")) {
            assertThrows(ProtocolException.class, () -> first(begun));
        }
    }

    @Test
    void tooManyArgumentsAreRefusedAndTheNextRequestIsRead() throws ProtocolException {
        final byte[] sent = bytes("*70001\r\n$3\r\nDEL\r\n" + "$1\r\nk\r\n".repeat(70_000) + "PING\r\n");
        final RequestReader reader = new RequestReader(new ReadBudget(BUDGET));
        reader.feed(sent, sent.length);
        assertEquals(new KvReply.Failure(KvReply.Code.TOOLARGE, "70000 arguments, the limit is " + Limits.ARGUMENTS),
            reader.next().refusal());
        assertArrayEquals(bytes("PING"), reader.next().words().getFirst());
    }

    private static RawRequest first(String text) throws ProtocolException {
        final RequestReader reader = new RequestReader(new ReadBudget(BUDGET));
        reader.feed(bytes(text), text.length());
        return reader.next();
    }

    @Test
    void anArgumentPastItsLimitOrTheBudgetTakesNoMemory() throws Exception {
        assertPassesBy(Limits.VALUE_BYTES + 1, BUDGET, KvReply.Code.TOOLARGE);
        assertPassesBy(Limits.VALUE_BYTES, Limits.VALUE_BYTES / 2, KvReply.Code.OVERLOADED);
    }

    private static void assertPassesBy(int length, int budget, KvReply.Code code) throws Exception {
        final byte[] request = bytes(array("SET k " + "v".repeat(length)));
        final RequestReader reader = new RequestReader(new ReadBudget(budget));
        reader.feed(request, request.length);
        assertEquals(code, reader.next().refusal().code());
        assertTrue(Allocation.of(() -> {
            reader.feed(request, request.length);
            return reader.next();
        }) < 4 << 10);
    }

    @Test
    void belowTheLimitsMemoryGrowsWithTheInputThoughItTrickles() throws Exception {
        for (final IntFunction<String> request : List.<IntFunction<String>>of(
            size -> array("MGET" + " k".repeat(size)), size -> array("SET k " + "v".repeat(16 * size)),
            size -> "ECHO " + "v".repeat(size) + "\n", size -> array("PING").repeat(size))) {
            Allocation.requireLinear(32_000, size -> {
                final byte[] input = bytes(request.apply(size));
                return () -> read(input, 16, false).requests.stream().map(RequestParser::parse).toList().getLast();
            });
        }
    }

    private record Read(List<RawRequest> requests, String error) {
        @Override
        public String toString() {
            return requests.stream().map(request -> request.refusal() + " "
                + request.words().stream().map(RequestsFuzzTest::text).toList()).toList() + error;
        }
    }

    private static Read read(byte[] input, int piece, boolean beforeLogin) {
        final ReadBudget budget = new ReadBudget(BUDGET);
        final RequestReader reader = new RequestReader(budget);
        reader.restrict(beforeLogin);
        final List<RawRequest> requests = new ArrayList<>();
        String error = "";
        try {
            for (int at = 0; at < input.length; at += piece) {
                final byte[] part = Arrays.copyOfRange(input, at, Math.min(input.length, at + piece));
                reader.feed(part, part.length);
                for (RawRequest next = reader.next(); next != null; next = reader.next()) {
                    requests.add(next);
                    reader.release(next);
                }
            }
        } catch (ProtocolException e) {
            error = e.getMessage();
        }
        reader.close();
        assertEquals(BUDGET, budget.left());
        return new Read(requests, error);
    }

    private static String array(String line) {
        final String[] words = line.split(" ");
        return Stream.of(words).map(word -> "$" + word.length() + "\r\n" + word + "\r\n")
            .collect(Collectors.joining("", "*" + words.length + "\r\n", ""));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }
}
