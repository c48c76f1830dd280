package io.balsa.benchmarks.drill;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import java.util.stream.LongStream;

import io.balsa.client.BalsaClient;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.RaftException;

/**
 * Offers the service several times the work that it can do, in waves that come by the clock. The calls enter no
 * history, but the {@link Ledger} checks the order of each stream.
 */
final class ServiceFlood {
    private static final Duration WAVE = Duration.ofMillis(500);
    private static final Duration IMPATIENT = Duration.ofSeconds(1);
    private static final Duration AFTER_REFUSAL = Duration.ofMillis(20);
    private static final int SLOW_COMMANDS = 500;
    private static final int COMMAND_MS = 5;
    private static final int SLOW_QUERIES = 30;
    /** So long that a member hands its loop to another thread. */
    private static final long QUERY_MS = 50;
    private static final int LARGE_REPLIES = 1000;
    private static final int REPLY_BYTES = 300_000;

    private final BalsaClient client;
    private final IntSupplier streamIds;
    private final FloodCount count = new FloodCount();

    /** Takes a client of its own, and closes it with calls under way. */
    ServiceFlood(BalsaClient client, IntSupplier streamIds) {
        this.client = client;
        this.streamIds = streamIds;
    }

    /** Returns when all callers have left. The streams are opened first, since a flooded group may give none. */
    FloodCount run(Duration length) throws InterruptedException {
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor(); client) {
            final List<CommandStream<Ledger.Order, String>> streams = LongStream.range(0, length.dividedBy(WAVE))
                .mapToObj(wave -> CompletableFuture.supplyAsync(this::openStream, callers)).toList().stream()
                .flatMap(opened -> opened.join().stream()).toList();
            for (CommandStream<Ledger.Order, String> stream : streams) {
                callers.execute(stream == streams.getFirst()
                    ? () -> sendAndLeave(stream, LARGE_REPLIES, 0, REPLY_BYTES, length)
                    : () -> sendAndLeave(stream, SLOW_COMMANDS, COMMAND_MS, 0, IMPATIENT));
                callers.execute(this::ask);
                Thread.sleep(WAVE);
            }
        }
        return count;
    }

    private Optional<CommandStream<Ledger.Order, String>> openStream() {
        try {
            return Optional.of(client.stream(Ledger.ORDERS, Ledger.REPLIES, Program.TIMEOUT.multipliedBy(2)));
        } catch (RaftException e) {
            count.add("streams not opened");
            return Optional.empty();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the action only counts
    private void sendAndLeave(CommandStream<Ledger.Order, String> stream, int commands, int millis, int replyBytes,
                              Duration timeout) {
        try (stream) {
            final int id = streamIds.getAsInt();
            final long endNs = System.nanoTime() + timeout.toNanos();
            long taken = 0;
            while (taken < commands && System.nanoTime() - endNs < 0) {
                final CompletableFuture<SubmitOutcome<String>> outcome =
                    stream.submitAsync(new Ledger.Work(millis, replyBytes, id, taken + 1), timeout);
                if (outcome.getNow(null) instanceof SubmitOutcome.Rejected) {
                    LockSupport.parkNanos(AFTER_REFUSAL.toNanos());
                } else {
                    taken++;
                }
                outcome.thenAccept(told -> count.add(switch (told) {
                    case SubmitOutcome.Applied<String> applied -> replyBytes > 0 ? "large replies" : "commands applied";
                    case SubmitOutcome.Rejected<String> rejected -> "commands refused";
                    case SubmitOutcome.Unknown<String> unknown -> "commands unknown";
                }));
            }
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the action only counts
    private void ask() {
        for (int i = 0; i < SLOW_QUERIES; i++) {
            client.queryAsync(Ledger.SLOW, QUERY_MS, i % 2 == 0 ? Reading.LEADER : Reading.ANYWHERE, IMPATIENT)
                .whenComplete((answer, thrown) -> count.add(thrown == null ? "queries answered" : "queries failed"));
        }
    }
}
