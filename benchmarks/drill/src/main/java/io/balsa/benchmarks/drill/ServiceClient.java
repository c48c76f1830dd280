package io.balsa.benchmarks.drill;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.CommandStream;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.testkit.linearizability.KeyValue;

/** Sends bursts of commands down an ordered stream, reads between them, and records what it sees. */
final class ServiceClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int BURST = 3;
    private static final int KEYS = 4;

    private final int id;
    private final Shard shard;
    private final AtomicInteger streamIds;
    private final Rounds rounds;
    private final Latencies latencies;
    private final LongSupplier clockNs;
    private final RandomGenerator random;
    private CommandStream<Ledger.Order, String> stream;
    private int streamId;
    private long sequence;

    ServiceClient(int id, Shard shard, AtomicInteger streamIds, Rounds rounds, Latencies latencies,
                  LongSupplier clockNs, RandomGenerator random) {
        this.id = id;
        this.shard = shard;
        this.streamIds = streamIds;
        this.rounds = rounds;
        this.latencies = latencies;
        this.clockNs = clockNs;
        this.random = random;
    }

    /** Sends one burst, and makes one read. */
    void step() {
        if (hasStream()) {
            final Rounds.Round round = rounds.current();
            final List<CompletableFuture<Boolean>> burst = new ArrayList<>();
            // A command that is rejected at once is no part of the stream, and leaves a gap in its numbers.
            while (burst.size() < BURST && (burst.isEmpty() || burst.getLast().getNow(true))) {
                burst.add(append(round));
            }
            if (burst.stream().map(CompletableFuture::join).toList().contains(false)) {
                stream.close();
                stream = null;
            }
        }
        read(rounds.current());
    }

    private boolean hasStream() {
        if (stream == null || stream.failure().isPresent()) {
            final long calledNs = clockNs.getAsLong();
            try {
                stream = shard.client().stream(Ledger.ORDERS, Ledger.REPLIES, TIMEOUT);
            } catch (RaftException e) {
                latencies.record(calledNs, true, false);
                return false;
            }
            streamId = streamIds.incrementAndGet();
            sequence = 0;
        }
        return true;
    }

    /** Returns whether the command is part of the stream. */
    private CompletableFuture<Boolean> append(Rounds.Round round) {
        final String key = round.key(shard.key(random.nextInt(KEYS)));
        final String text = "s" + streamId + "." + ++sequence + ";";
        final long calledNs = clockNs.getAsLong();
        final int operation = round.recorder().invoked(id, KeyValue.append(key, text));
        return stream.submitAsync(new Ledger.Append(key, text, streamId, sequence), TIMEOUT).thenApply(outcome -> {
            switch (outcome) {
                case SubmitOutcome.Applied<String> applied -> round.recorder().returned(operation, "");
                case SubmitOutcome.Rejected<String> rejected -> round.recorder().failed(operation);
                case SubmitOutcome.Unknown<String> unknown -> round.recorder().unknown(operation);
            }
            latencies.record(calledNs, true, outcome instanceof SubmitOutcome.Applied);
            return !(outcome instanceof SubmitOutcome.Rejected);
        });
    }

    private void read(Rounds.Round round) {
        final String key = round.key(shard.key(random.nextInt(KEYS)));
        final Reading reading = random.nextBoolean() ? Reading.LEADER : Reading.ANYWHERE;
        final long calledNs = clockNs.getAsLong();
        final int operation = round.recorder().invoked(id, KeyValue.get(key));
        try {
            round.recorder().returned(operation, shard.client().query(Ledger.TEXT, key, reading, TIMEOUT));
            latencies.record(calledNs, false, true);
        } catch (RaftException e) {
            round.recorder().failed(operation);
            latencies.record(calledNs, false, false);
        }
    }
}
