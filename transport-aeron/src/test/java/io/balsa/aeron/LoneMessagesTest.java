package io.balsa.aeron;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.balsa.aeron.shared.ClientGrant;
import io.balsa.aeron.shared.ClientHandler;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.harness.Poll;
import io.balsa.raft.spi.TransportException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends messages one by one, so that their senders borrow the driver from a sleeping link. */
@Tag("system")
final class LoneMessagesTest {
    private static final String HOST = "127.0.0.1";
    private static final int ROUNDS = 200;

    @TempDir
    private Path dir;

    private final BlockingQueue<RequestHandler.Reply> replies = new LinkedBlockingQueue<>();

    /** Makes a driver whose clock fails on the test's thread, which reads it only during a loan. */
    private static final class FailingLoans extends PatientLinks {
        private static final String FAULT = "planted in a loan";

        private final Thread borrower = Thread.currentThread();
        private boolean isArmed;
        private boolean hasFailed;

        @Override
        public void apply(MediaDriver.Context driver, Aeron.Context client) {
            super.apply(driver, client);
            driver.nanoClock(() -> {
                if (borrower.equals(Thread.currentThread()) && isArmed) {
                    hasFailed = true;
                    throw new StackOverflowError(FAULT);
                }
                return System.nanoTime();
            });
        }

        /** Repeats {@code exchange} until it has met the fault, and returns the answer of that round. */
        CompletableFuture<byte[]> failIn(Supplier<CompletableFuture<byte[]>> exchange) {
            final List<CompletableFuture<byte[]>> answers = new ArrayList<>();
            isArmed = true;
            Poll.await("a loan", () -> {
                if (answers.isEmpty() || answers.getLast().isDone()) {
                    answers.add(exchange.get());
                }
                return hasFailed;
            });
            isArmed = false;
            return answers.getLast();
        }
    }

    private RequestLink answering(LinkKind kind, RequestHandler handler) {
        return kind.answering(HOST, RequestLink.ANY_PORT, dir, new PatientLinks(), handler);
    }

    /** Asks and answers from this thread, and returns whether it has sent the answer itself. */
    private boolean sendsOwnAnswer(RequestLink client, RequestLink port) {
        final CompletableFuture<byte[]> answer = client.ask(port.address(), new byte[1], PATIENCE);
        Poll.await("the question", () -> !replies.isEmpty());
        final CompletableFuture<Void> departure = new CompletableFuture<>();
        final CompletableFuture<Thread> sender = departure.thenApply(left -> Thread.currentThread());
        Thread.currentThread().interrupt(); // would close a blocking channel
        replies.remove().send(new byte[] {7}, departure);
        assertTrue(Thread.interrupted());
        assertArrayEquals(new byte[] {7}, answer.join());
        return sender.join().equals(Thread.currentThread());
    }

    @ParameterizedTest
    @EnumSource(LinkKind.class)
    void anInterruptedThreadSendsItsLoneAnswerItself(LinkKind kind) {
        try (RequestLink port = answering(kind, (request, reply) -> replies.add(reply));
             RequestLink client = kind.asking(HOST, dir, new PatientLinks())) {
            Poll.await("an answer from its own thread", () -> sendsOwnAnswer(client, port));
            assertEquals(Optional.empty(), port.failure());
        }
    }

    @Test
    void theLoansResumeAfterABurst() {
        try (RequestLink port = answering(LinkKind.NO_KEY, (request, reply) -> replies.add(reply));
             RequestLink client = LinkKind.NO_KEY.asking(HOST, dir, new PatientLinks())) {
            final List<CompletableFuture<byte[]>> burst =
                IntStream.range(0, ROUNDS).mapToObj(round -> client.ask(port.address(), new byte[1], PATIENCE))
                    .toList();
            Poll.await("the questions", () -> replies.size() == ROUNDS);
            burst.forEach(asked -> replies.remove().send(new byte[1]));
            burst.forEach(CompletableFuture::join);
            Poll.await("an answer from its own thread", () -> sendsOwnAnswer(client, port));
        }
    }

    @Test
    void aHandlerThatWaitsForRoomLeavesEachAnswerToTheLink() {
        final ClientHandler waiting = new ClientHandler() {
            @Override
            public void onRequest(ClientGrant grant, byte[] request, RequestHandler.Reply reply) {
                replies.add(reply);
            }

            @Override
            public boolean awaitsSending() {
                return true;
            }
        };
        try (RequestLink port = RequestLink.openForClients(HOST, RequestLink.ANY_PORT, dir, Optional.empty(), waiting);
             RequestLink client = RequestLink.openAsClient(HOST, dir, Optional.empty(), new PatientLinks())) {
            for (int round = 0; round < 20; round++) {
                assertFalse(sendsOwnAnswer(client, port));
            }
        }
    }

    @Test
    void aFaultInTheLoanForAQuestionEndsTheLinkAndItsQuestions() {
        final FailingLoans loans = new FailingLoans();
        try (RequestLink port = answering(LinkKind.NO_KEY, (request, reply) -> reply.send(request));
             RequestLink client = LinkKind.NO_KEY.asking(HOST, dir, loans)) {
            final Supplier<CompletableFuture<byte[]>> ask = () -> client.ask(port.address(), new byte[1], Poll.NEVER);
            assertFailsByTheFault(loans.failIn(ask));
            assertFailsByTheFault(ask.get());
            assertTrue(client.failure().orElseThrow().contains(FailingLoans.FAULT));
        }
    }

    private static void assertFailsByTheFault(CompletableFuture<byte[]> answer) {
        Poll.await("the question's end", answer::isDone);
        assertTrue(String.valueOf(assertInstanceOf(TransportException.class, answer.exceptionNow()).getMessage())
            .contains(FailingLoans.FAULT));
    }

    @Test
    void aFaultInTheLoanForAnAnswerEndsTheLinkAndSparesItsSender() {
        final FailingLoans loans = new FailingLoans();
        try (RequestLink port = LinkKind.CLIENT_KEY.answering(HOST, RequestLink.ANY_PORT, dir, loans,
            (request, reply) -> replies.add(reply));
             RequestLink client = LinkKind.CLIENT_KEY.asking(HOST, dir, new PatientLinks())) {
            final CompletableFuture<?> unused = loans.failIn(() -> {
                final CompletableFuture<byte[]> answer = client.ask(port.address(), new byte[1], PATIENCE);
                Poll.await("the question", () -> !replies.isEmpty());
                replies.remove().send(new byte[1]);
                return answer;
            });
            Poll.await("the port's end", () -> port.failure().isPresent());
            assertTrue(port.failure().orElseThrow().contains(FailingLoans.FAULT));
        }
    }

    @Test
    void aShortQuestionStaysBehindTheEarlierOnesOfItsThread() {
        final Queue<Integer> lengths = new ConcurrentLinkedQueue<>();
        final List<Integer> asked = new ArrayList<>();
        try (RequestLink port = answering(LinkKind.CLIENT_KEY, (request, reply) -> {
            lengths.add(request.length);
            reply.send(new byte[0]);
        }); RequestLink client = LinkKind.CLIENT_KEY.asking(HOST, dir, new PatientLinks())) {
            for (int round = 0; round < ROUNDS; round++) {
                final List<Integer> burst = List.of(round % 2 == 0 ? 20_000 : 1, 2, 3);
                asked.addAll(burst);
                burst.stream().map(length -> client.ask(port.address(), new byte[length], PATIENCE)).toList()
                    .forEach(CompletableFuture::join);
            }
        }
        assertEquals(asked, List.copyOf(lengths));
    }

    @Test
    void aCloseEndsTheQuestionsOfAllThreads() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
             RequestLink port = answering(LinkKind.NO_KEY, (request, reply) -> reply.send(request))) {
            for (int callers = 1; callers <= 3; callers++) {
                final CountDownLatch answered = new CountDownLatch(ROUNDS);
                final RequestLink client = LinkKind.NO_KEY.asking(HOST, dir, new PatientLinks());
                final List<Future<Throwable>> ends = IntStream.range(0, callers)
                    .mapToObj(caller -> threads.submit(() -> askUntilFailure(client, port, answered))).toList();
                try (client) {
                    assertTrue(answered.await(PATIENCE.toNanos(), TimeUnit.NANOSECONDS));
                }
                for (final Future<Throwable> end : ends) {
                    assertInstanceOf(TransportException.class,
                        end.get(PATIENCE.toNanos(), TimeUnit.NANOSECONDS).getCause());
                }
                assertEquals(Optional.empty(), client.failure());
            }
        }
    }

    private static Throwable askUntilFailure(RequestLink client, RequestLink port, CountDownLatch answered) {
        return assertThrows(CompletionException.class, () -> {
            for (byte number = 0;; number++) {
                final byte[] question = {number};
                assertArrayEquals(question, client.ask(port.address(), question, Poll.NEVER).join());
                answered.countDown();
            }
        });
    }
}
