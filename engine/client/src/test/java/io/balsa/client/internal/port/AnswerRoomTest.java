package io.balsa.client.internal.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.aeron.shared.ClientGrant;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.message.StreamMessages;
import io.balsa.client.internal.message.Ticket;
import io.balsa.raft.CommandId;
import io.balsa.raft.Leadership;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.Test;

/** Checks when a port begins commands, while the test decides when they end and when their answers leave. */
class AnswerRoomTest {
    private static final int MIB = 1 << 20;
    private static final long PATIENCE_NS = 10 * AnswerRoom.OVERDUE_NS;

    private final Dispatcher port = new Dispatcher(List.of());
    private final List<Command> sent = new ArrayList<>();
    private final List<Command> begun = new ArrayList<>();
    private final Set<String> leaderless = new HashSet<>();
    private long nowNs;

    /** One request, which is sent to the port as it is made. */
    private final class Command implements RequestHandler.Reply {
        final CompletableFuture<Result> work = new CompletableFuture<>();
        final int client;
        CompletableFuture<?> departure = new CompletableFuture<>();
        boolean hasReserve;

        Command(int client, String group) {
            this.client = client;
            sent.add(this);
            final byte[] body =
                StreamMessages.batch(new StreamMessages.Batch(new CommandId(77, 1, 1), List.of(new byte[1])));
            port.onRequest(ClientGrant.WITHOUT_KEYS, new PortRequest(PortOperation.SUBMIT.number(), group,
                OptionalLong.of(5), 0, body, new Ticket(client, sent.size(), PATIENCE_NS)).encode(), this);
        }

        @Override
        public void send(byte[] answer) {
            throw new AssertionError(PortAnswer.decode(answer).result().why());
        }

        @Override
        public void send(byte[] answer, CompletableFuture<?> itsDeparture) {
            departure = itsDeparture;
        }

        @Override
        public Optional<?> connection() {
            return Optional.of(client);
        }

        @Override
        public RequestHandler.Reply withReserve() {
            hasReserve = true;
            return this;
        }

        Command apply(int replyBytes) {
            work.complete(Result.done(1, StreamMessages.replies(new StreamMessages.Replies(
                List.of(new StreamMessages.Reply(1, StreamMessages.Reply.Kind.VALUE, new byte[replyBytes])), false))));
            port.afterSending();
            return this;
        }

        void deliver() {
            departure.complete(null);
            port.afterSending();
        }
    }

    AnswerRoomTest() {
        for (final String name : List.of("a", "b", "c")) {
            port.add(new ServedGroup(name, 5, Duration.ofSeconds(5),
                () -> new Leadership(0, 1, leaderless.contains(name) ? -1 : 0, "", Levels.newest()),
                true, () -> nowNs, () -> 0).on(PortOperation.SUBMIT, this::begin));
        }
    }

    private CompletableFuture<Result> begin(PortRequest request) {
        begun.add(sent.get((int) request.ticket().number() - 1));
        return begun.getLast().work;
    }

    private List<Command> burst(int client, String group, int commands) {
        return Stream.generate(() -> new Command(client, group)).limit(commands).toList();
    }

    private void pass(long ns) {
        nowNs += ns;
        port.onTime();
        port.afterSending();
    }

    @Test
    void aBurstBeginsInOrderAsItsAnswersLeave() {
        burst(1, "a", 20);
        for (int left = 0; left < 20; left++) {
            sent.get(left).apply(MIB);
            assertEquals(sent.subList(0, Math.min(20, left + 8)), begun);
            assertTrue(sent.get(left).hasReserve);
            sent.get(left).deliver();
        }
    }

    @Test
    void thePortAwaitsSendingOnlyWhileACommandWaitsForRoom() {
        burst(1, "a", 8);
        assertFalse(port.awaitsSending());
        final Command waiting = new Command(1, "a");
        sent.getFirst().apply(MIB);
        assertTrue(port.awaitsSending());
        sent.getFirst().deliver();
        assertEquals(waiting, begun.getLast());
        assertFalse(port.awaitsSending());
    }

    @Test
    void oneShortReplyLetsTheWholeBurstBegin() {
        burst(1, "a", 1000).getFirst().apply(8);
        assertEquals(sent, begun);
    }

    @Test
    void aClientThatReadsNothingStopsOnlyItself() {
        burst(1, "a", 20).subList(0, 8).forEach(command -> command.apply(4_000_000));
        pass(2 * AnswerRoom.OVERDUE_NS);
        assertFalse(begun.contains(new Command(1, "b")));
        assertEquals(8, begun.size());
        assertTrue(begun.containsAll(burst(2, "b", 8)));
    }

    @Test
    void allClientsShareOneBoundWhichShortRepliesPass() {
        new Command(1, "b").apply(8).deliver();
        IntStream.rangeClosed(1, 10).forEach(client -> burst(client, "a", 10));
        assertEquals(1 + 32, begun.size());
        assertTrue(begun.containsAll(burst(1, "b", 100)));
    }

    @Test
    void groupsTakeTurns() {
        burst(1, "a", 20);
        final Command other = new Command(1, "b");
        sent.subList(0, 2).forEach(command -> command.apply(MIB).deliver());
        assertEquals(other, begun.getLast());
    }

    @Test
    void aGroupThatHangsGivesItsRoomToOthersAndTakesNoMore() {
        burst(1, "a", 20);
        final List<Command> others = burst(1, "b", 8);
        pass(AnswerRoom.OVERDUE_NS);
        assertEquals(others, begun.subList(8, begun.size()));
    }

    @Test
    void groupsWithoutALeaderTakeNoRoomFromOthersAndGoOnOnceTheyHaveOne() {
        leaderless.addAll(List.of("a", "c"));
        burst(1, "a", 20);
        final Command elected = new Command(2, "c");
        assertEquals(4, begun.size());
        assertTrue(begun.containsAll(burst(1, "b", 8)));
        leaderless.remove("c");
        pass(1);
        assertEquals(elected, begun.getLast());
    }

    @Test
    void newCallersOfAGroupThatHangsTakeNoRoomFromOthersUntilItReplies() {
        burst(1, "a", 20);
        for (int round = 0; round < 3; round++) {
            pass(PATIENCE_NS);
            begun.clear();
            burst(1, "a", 20);
            assertEquals(4, begun.size());
            final List<Command> others = burst(1, "b", 8);
            assertTrue(begun.containsAll(others));
            others.forEach(command -> command.apply(MIB).deliver());
        }
        begun.getFirst().apply(MIB).deliver();
        assertEquals(8, begun.stream().filter(command -> !command.work.isDone()).count());
    }

    @Test
    void callersThatHaveLeftBeginNothingAndFreeTheirRoom() {
        burst(1, "a", 20).getFirst().apply(MIB);
        pass(PATIENCE_NS);
        assertEquals(7, begun.stream().filter(command -> command.work.isCancelled()).count());
        assertEquals(0, port.metrics("a", 0, 0).requestBytes());
        final List<Command> later = burst(1, "a", 9);
        assertEquals(later.subList(0, 8), begun.subList(8, begun.size()));
    }
}
