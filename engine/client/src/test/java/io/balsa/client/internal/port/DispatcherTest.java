package io.balsa.client.internal.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.balsa.aeron.shared.ClientGrant;
import io.balsa.aeron.shared.ClientGrant.Right;
import io.balsa.client.internal.message.FeedMessages;
import io.balsa.client.internal.message.MalformedException;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.QueryMessages;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.message.StreamMessages;
import io.balsa.client.internal.message.StreamMessages.Reply;
import io.balsa.client.internal.message.Ticket;
import io.balsa.raft.CommandId;
import io.balsa.raft.Feed;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import io.balsa.typed.RecordCodec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a port makes of requests that are forbidden, too many or malformed, and a client of malformed answers. */
class DispatcherTest {
    private static final Codec<Add> COMMANDS = RecordCodec.of(Add.class).exact();
    private static final byte[] QUERY = request(PortOperation.QUERY,
        QueryMessages.query(new QueryMessages.Asked("echo", Reading.LEASE, new byte[] {'x'})));
    private static final byte[] OPEN = request(PortOperation.OPEN_STREAM, new byte[0]);
    private static final byte[] SUBMIT = request(PortOperation.SUBMIT, StreamMessages.batch(new StreamMessages.Batch(
        new CommandId(77, 3, 2), List.of(COMMANDS.encode(new Add("ada", 5)), COMMANDS.encode(new Add("bo", 1))))));
    private static final byte[] FEED = request(PortOperation.FEED,
        FeedMessages.request(new FeedMessages.Asked(new Feed.Position(5, 6, 7), 1 << 20, 8)));

    private final ScriptedMember member = new ScriptedMember(5, COMMANDS);

    record Add(String name, long amount) {
    }

    private static byte[] request(PortOperation operation, byte[] body) {
        return new PortRequest(operation.number(), ScriptedMember.GROUP, OptionalLong.of(5), 9, body).encode();
    }

    private Result ask(ClientGrant grant, byte[] request) {
        return PortAnswer.decode(member.ask(grant, request).resultNow()).result();
    }

    @Test
    void eachOperationNeedsItsOwnRightOnItsGroup() {
        Map.of(QUERY, Right.QUERY, OPEN, Right.SUBMIT, SUBMIT, Right.SUBMIT, FEED, Right.FEED)
            .forEach((request, right) -> {
                assertEquals(Result.Status.DONE, ask(new ClientGrant("k", Set.of(right), "tal"), request).status());
                for (final ClientGrant other : List.of(new ClientGrant("k", Set.of(right), "orders"),
                    new ClientGrant("k", EnumSet.complementOf(EnumSet.of(right)), ""))) {
                    final Result result = ask(other, request);
                    assertEquals(Result.Status.REFUSED, result.status());
                    assertTrue(result.why().startsWith("key k lacks the right " + right + " on group tally"));
                }
            });
        assertEquals(2, member.submitted.size());
    }

    @Test
    void aQuestionThatIsShorterThanItsLengthSaysIsRefused() {
        final byte[] whole = QueryMessages.query(new QueryMessages.Asked("echo", Reading.LEASE, new byte[] {'x', 'y'}));
        final byte[] cut = request(PortOperation.QUERY, Arrays.copyOf(whole, whole.length - 1));
        assertEquals(Result.Status.REFUSED, ask(ClientGrant.WITHOUT_KEYS, cut).status());
        assertEquals(List.of(), member.readings);
    }

    @Test
    void aFullHeapLeavesAChangeOfTheGroupInDoubt() {
        assertInDoubtAfterAFullHeap(PortOperation.SUBMIT_ONCE);
        assertInDoubtAfterAFullHeap(PortOperation.CLOSE_SESSION);
        assertInDoubtAfterAFullHeap(PortOperation.CLOSE_STREAM);
    }

    private void assertInDoubtAfterAFullHeap(PortOperation operation) {
        final Dispatcher port = new Dispatcher(List.of(
            new ServedGroup(ScriptedMember.GROUP, 5, Duration.ofSeconds(1), member::leadership, true, () -> 0, () -> 0)
                .on(operation, request -> {
                    throw new OutOfMemoryError("Java heap space");
                })));
        final CompletableFuture<byte[]> answer = new CompletableFuture<>();
        port.onRequest(ClientGrant.WITHOUT_KEYS, request(operation, new byte[0]), answer::complete);
        assertFalse(PortAnswer.provesNoEffect(answer.resultNow()));
    }

    @Test
    void requestsUnderWayHoldBoundedMemory() {
        member.readsHang = true;
        final byte[] request = request(PortOperation.QUERY,
            QueryMessages.query(new QueryMessages.Asked("echo", Reading.ANYWHERE, new byte[2 << 20])));
        for (int i = 0; i < 16; i++) {
            assertFalse(member.ask(ClientGrant.WITHOUT_KEYS, request).isDone());
        }
        assertEquals(Result.Status.ELSEWHERE, ask(ClientGrant.WITHOUT_KEYS, request).status());
        assertEquals(Result.Status.DONE,
            ask(ClientGrant.WITHOUT_KEYS, request(ScriptedMember.ADMIN, new byte[0])).status());
    }

    @Test
    void groupsThatHangLeaveEachOtherGroupItsShare() {
        final Dispatcher port = new Dispatcher(List.of());
        final int[] taken = new int[16];
        IntStream.range(0, taken.length).forEach(group -> port.add(
            new ServedGroup("g" + group, 5, Duration.ofSeconds(1), member::leadership, true, () -> 0, () -> 0)
                .on(PortOperation.QUERY, request -> {
                    taken[group]++;
                    return new CompletableFuture<>();
                })));
        for (int group = 0; group < taken.length; group++) {
            final byte[] mebibyte = new PortRequest(PortOperation.QUERY.number(), "g" + group, OptionalLong.of(5), 9,
                new byte[1 << 20]).encode();
            for (int i = 0; i < 33; i++) {
                port.onRequest(ClientGrant.WITHOUT_KEYS, mebibyte, answer -> {});
            }
        }
        assertEquals("[16, 8, 4, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2]", Arrays.toString(taken));
    }

    @Test
    void theWorkOfAReplacedGroupEndsWhenItsCallerHasLeft() {
        final AtomicLong nowNs = new AtomicLong();
        final CompletableFuture<Result> work = new CompletableFuture<>();
        final Supplier<ServedGroup> group =
            () -> new ServedGroup("g", 5, Duration.ofSeconds(1), member::leadership, true, nowNs::get, () -> 0)
                .on(PortOperation.QUERY, request -> work);
        final Dispatcher port = new Dispatcher(List.of(group.get()));
        port.onRequest(ClientGrant.WITHOUT_KEYS, new PortRequest(PortOperation.QUERY.number(), "g", OptionalLong.of(5),
            9, new byte[0], new Ticket(1, 1, Long.MAX_VALUE)).encode(), answer -> {});
        port.add(group.get());
        port.onTime();
        assertFalse(work.isDone());
        nowNs.set(Duration.ofSeconds(WatchedRequests.SILENT_TIMEOUTS).toNanos());
        port.onTime();
        assertTrue(work.isCancelled());
    }

    @Test
    void clientsLeaveRoomForTheMembersOwnCallers() {
        member.readsHang = true;
        member.commandsHang = true;
        for (int i = 0; i < 4096; i++) {
            assertFalse(member.ask(ClientGrant.WITHOUT_KEYS, QUERY).isDone());
        }
        assertEquals(Result.Status.ELSEWHERE, ask(ClientGrant.WITHOUT_KEYS, QUERY).status());
        while (member.submitted.size() < member.config().maxPending() / 2) {
            assertFalse(member.ask(ClientGrant.WITHOUT_KEYS, SUBMIT).isDone());
        }
        assertEquals(Result.Status.ELSEWHERE, ask(ClientGrant.WITHOUT_KEYS, SUBMIT).status());
        assertEquals(Result.Status.ELSEWHERE, ask(ClientGrant.WITHOUT_KEYS, OPEN).status());
    }

    @Test
    void aKeyCannotTellWhichGroupsExistBeyondItsPrefix() {
        final ClientGrant grant = new ClientGrant("k", Set.of(Right.SUBMIT), "orders");
        final byte[] unknown =
            new PortRequest(PortOperation.OPEN_STREAM.number(), "other", OptionalLong.of(5), 9, new byte[0]).encode();
        assertEquals(ask(grant, OPEN).why().replace("tally", "other"), ask(grant, unknown).why());
    }

    @Test
    void consumersShareTheMemoryOfTheirBatches() {
        final CompletableFuture<Feed<byte[]>> gathering = new CompletableFuture<>();
        member.feeds = position -> gathering;
        for (int i = 0; i < 1024; i++) {
            assertFalse(member.ask(ClientGrant.WITHOUT_KEYS, FEED).isDone());
        }
        assertEquals(Result.Status.ELSEWHERE, ask(ClientGrant.WITHOUT_KEYS, FEED).status());
        assertTrue(member.feedBytes.stream().mapToLong(Integer::longValue).sum() < 32 << 20);
        gathering.complete(new Feed.Gone<>("compacted"));
        assertEquals(Result.Status.GONE, ask(ClientGrant.WITHOUT_KEYS, FEED).status());
        assertEquals(1 << 20, member.feedBytes.getLast());
    }

    @Test
    void questionsForVersionsCountAsConsumersWhileTheyWait() {
        final byte[] question = request(PortOperation.VERSION_AT, Codec.LONG.encode(7L));
        member.readsHang = true;
        for (int i = 0; i < 1024; i++) {
            assertFalse(member.ask(ClientGrant.WITHOUT_KEYS, question).isDone());
        }
        assertTrue(ask(ClientGrant.WITHOUT_KEYS, question).isOverloaded());
    }

    @Test
    void theMessagesOfTheFirstVersionKeepTheirBytes() {
        assertEquals(List.of(
            "13000100c0020100050000000000000009000000000000000100010500000074616c6c791d00000008000a00c0020100"
                + "feffffffffffffff040000006563686f0100000078",
            "16000200c002010005000000000000000a000000000000002c0100000002000000000e00000001000b00c00201000101"
                + "00000078",
            "13000100c0020100050000000000000009000000000000000300010500000074616c6c795500000018000d00c0020100"
                + "4d000000000000000300000000000000020000000000000000000200000014000000e4bf646e616d656361646166616d"
                + "6f756e7405ff13000000e4bf646e616d6562626f66616d6f756e7401ff",
            "16000200c0020100050000000000000068000000000000002c0100000002000000005600000001000e00c00201000009"
                + "000200000067000000000000000017000000efbfbd646e616d656361646166616d6f756e7405efbfbd68000000000000"
                + "000016000000efbfbd646e616d6562626f66616d6f756e7401efbfbd",
            "13000100c0020100050000000000000009000000000000000400010500000074616c6c792c00000024000f00c0020100"
                + "050000000000000006000000000000000700000000000000080000000000000000001000",
            "16000200c0020100050000000000000000000000000000002c0100000002000000002600000018001000c00201000500"
                + "00000000000006000000000000000700000000000000110000000000"),
            List.of(QUERY, SUBMIT, FEED).stream().<String>mapMulti((request, lines) -> {
                lines.accept(HexFormat.of().formatHex(request));
                lines.accept(HexFormat.of().formatHex(member.ask(ClientGrant.WITHOUT_KEYS, request).resultNow()));
            }).toList());
    }

    @Test
    @Tag("fuzz")
    void anyRequestIsAnsweredAndOnlyReadableCommandsReachTheMember() {
        RecordCodec.of(Add.class).encode(new Add("", 0)); // loading the former form allocates much, once
        ask(ClientGrant.WITHOUT_KEYS, request(PortOperation.SUBMIT,
            StreamMessages.batch(new StreamMessages.Batch(new CommandId(1, 1), List.of(new byte[] {(byte) 0xa0})))));
        Fuzzer.of("requests", input -> {
            member.commands.clear();
            member.submitted.clear();
            member.readings.clear();
            member.feedBytes.clear();
            final Result result = ask(ClientGrant.WITHOUT_KEYS, input);
            member.commands.forEach(command -> assertNotNull(COMMANDS.decode(command)));
            final boolean isDone = result.status() == Result.Status.DONE;
            // The dispatcher answers whatever is thrown, and names the class of what no check has foreseen.
            assertTrue(isDone || !result.why().startsWith("java.") && result.why().lines().count() == 1, result::why);
            return isDone;
        }).allocates(4 << 20, 64).run(List.of(QUERY, OPEN, SUBMIT, FEED), 20_000);
    }

    @Test
    @Tag("fuzz")
    void malformedAnswersAreRefused() {
        fuzz("answers", PortAnswer::decode, member.ask(ClientGrant.WITHOUT_KEYS, QUERY).resultNow());
        fuzz("opened", StreamMessages::readOpened, StreamMessages.opened(new StreamMessages.Opened(7, 4096, 1_024)));
        fuzz("results", bytes -> Arrays.toString(QueryMessages.readResult(bytes)), QueryMessages.result(new byte[3]));
        fuzz("replies", StreamMessages::readReplies, StreamMessages.replies(
            new StreamMessages.Replies(List.of(new Reply(3, Reply.Kind.VALUE, new byte[5]), Reply.LOST), true)));
        fuzz("batches", FeedMessages::readBatch, FeedMessages.batch(new Feed.Batch<>(
            List.of(new Feed.Command<>(1, 1, new byte[3]), new Feed.Time<>(2, 1, 3, 4, 5)),
            new Feed.Position(5, 2, 1))));
    }

    private static void fuzz(String name, Function<byte[], ?> parser, byte[] sample) {
        Fuzzer.of(name, input -> parser.apply(input) != null).refusal(MalformedException.class)
            .run(List.of(sample), 5_000);
    }
}
