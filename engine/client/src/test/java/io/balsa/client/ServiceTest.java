package io.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.client.Tally.Add;
import io.balsa.harness.Poll;
import io.balsa.node.BalsaNode;
import io.balsa.node.LocalGroup;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs long queries, waiting queries and the check of commands at a real member, under a key. */
@Tag("system")
class ServiceTest {
    private static final Duration TIMEOUT = Poll.PATIENCE;
    private static final Query<Long, Long> ABOVE = new Query<>("above", Codec.LONG, Codec.LONG);
    private static final Query<String, String> REPORT = new Query<>("report", Codec.STRING, Codec.STRING);

    private final Total total = new Total();
    private final Semaphore gate = new Semaphore(0);

    record Sum(long value) {
    }

    @SuppressWarnings("UndefinedEquals") // futures are equal by identity
    static final class Total implements TypedMachine<Add, Long, Sum> {
        private final Set<CompletableFuture<Long>> waiters = ConcurrentHashMap.newKeySet();
        private long sum;

        @SuppressWarnings("FutureReturnValueIgnored") // the action only tidies up
        CompletableFuture<Long> above(long known) {
            if (sum > known) {
                return CompletableFuture.completedFuture(sum);
            }
            final CompletableFuture<Long> waiter = new CompletableFuture<>();
            waiters.add(waiter);
            waiter.whenComplete((answer, thrown) -> waiters.remove(waiter));
            return waiter;
        }

        @Override
        public Long apply(Add add) {
            sum += add.amount();
            waiters.forEach(waiter -> waiter.complete(sum));
            return sum;
        }

        @Override
        public Sum snapshot() {
            return new Sum(sum);
        }

        @Override
        public void restore(Sum state) {
            sum = state.value();
        }
    }

    private TypedNode<Add, Long> start(BalsaNode member) {
        return TypedNode.start(member.cluster("total"), total);
    }

    private ClientPort serve(TypedNode<Add, Long> node, String address, Path keys) {
        final ClientPort.Builder port = ClientPort.on(address).keys(ClientKeys.read(keys))
            .serve(node, Tally.COMMANDS, (caller, add) -> add.name().equals(caller))
            .answerLater(node, ABOVE, (caller, known) -> total.above(known))
            .answer(node, REPORT, (caller, unit) -> caller + " has " + total.sum, (line, unit) -> {
                gate.acquireUninterruptibly();
                return line + unit;
            });
        assertThrows(IllegalArgumentException.class, () -> port.serve(node), "that would drop the check");
        return port.start();
    }

    @Test
    void commandsGoOnBesideLongAndWaitingQueries(@TempDir Path dir) throws IOException {
        final ClientKey key = ClientKey.generate();
        final Path keys =
            Files.writeString(Files.createTempFile(dir, "keys", ""), "ada " + key.text() + " query,submit");
        final String address = "127.0.0.1:" + FreePorts.neighbours(1);
        try (LocalGroup<TypedNode<Add, Long>> group = LocalGroup.start(1, dir, this::start);
             ClientPort port = serve(group.leader(), address, keys);
             BalsaClient client = BalsaClient.of(List.of(address)).cluster("total").key(key).open();
             CommandStream<Add, Long> stream = client.stream(Tally.CODECS, TIMEOUT)) {
            final CompletableFuture<String> report = client.queryAsync(REPORT, " kg", Reading.LEADER, TIMEOUT);
            final List<CompletableFuture<Long>> polls =
                Stream.generate(() -> client.pollAsync(ABOVE, 0L, Reading.STALE, TIMEOUT)).limit(1000).toList();
            Poll.await("all queries wait", () -> gate.hasQueuedThreads() && total.waiters.size() == 1000);
            assertEquals(5, stream.submitAsync(new Add("ada", 5), TIMEOUT).join().orElseThrow());
            polls.forEach(poll -> assertEquals(5, poll.join()));
            gate.release(1000);
            assertEquals("ada has 0 kg", report.join());

            assertThrows(IllegalArgumentException.class, () -> port.add(more -> more.serve(group.leader())),
                "that would drop the check");
            assertInstanceOf(SubmitOutcome.Unknown.class, stream.submitAsync(new Add("bob", 1), TIMEOUT).join());
            assertTrue(stream.failure().orElseThrow().contains("key ada lacks the right to a command"));
            assertNull(client.poll(ABOVE, 5L, Reading.LEADER, Duration.ofMillis(50)));
            assertEquals(6, group.leader().submit(new Add("bob", 1), TIMEOUT).orElseThrow());

            final CompletableFuture<Long> left = client.pollAsync(ABOVE, 6L, Reading.STALE, TIMEOUT);
            Poll.await("the query waits", () -> total.waiters.size() == 1);
            left.cancel(false);
            Poll.await("the query is freed",
                () -> total.waiters.isEmpty() && port.metrics(group.leader().raft()).requestBytes() == 0);
        }
    }
}
