package io.balsa.benchmarks.drill;

import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.testkit.linearizability.KeyValue;

/** Reads and writes the store at random, and records what it sees. */
final class StoreClient {
    private static final List<Workload> WORKLOADS = List.of(Workload.values());
    private static final int KEYS = 2;
    private static final int ARCHIVE_KEYS = 64;
    private static final int ARCHIVE_ONE_IN = 30;

    private final int id;
    private final Function<List<List<String>>, StoreConnection.Answer> store;
    private final Rounds rounds;
    private final Latencies latencies;
    private final LongSupplier clockNs;
    private final RandomGenerator random;
    private long writes;

    StoreClient(int id, Function<List<List<String>>, StoreConnection.Answer> store, Rounds rounds, Latencies latencies,
                LongSupplier clockNs, RandomGenerator random) {
        this.id = id;
        this.store = store;
        this.rounds = rounds;
        this.latencies = latencies;
        this.clockNs = clockNs;
        this.random = random;
    }

    /** Makes one write and one read. */
    void step() {
        operate(true);
        operate(false);
    }

    private void operate(boolean isWrite) {
        final boolean archived = random.nextInt(ARCHIVE_ONE_IN) == 0;
        final Rounds.Round round = archived ? rounds.archive() : rounds.current();
        final Workload workload = archived ? Workload.REGISTER : WORKLOADS.get(random.nextInt(WORKLOADS.size()));
        final String key = round.key(workload.stem(random.nextInt(archived ? ARCHIVE_KEYS : KEYS)));
        final KeyValue.Request request =
            isWrite ? workload.write(key, "c" + id + "." + ++writes + ";") : KeyValue.get(key);

        final long calledNs = clockNs.getAsLong();
        final int operation = round.recorder().invoked(id, request);
        final StoreConnection.Answer answer = store.apply(Workload.commands(request));
        switch (answer) {
            case StoreConnection.Done done ->
                round.recorder().returned(operation, isWrite ? "" : workload.value(done.reply()));
            case StoreConnection.Refused refused -> round.recorder().failed(operation);
            case StoreConnection.Unknown unknown -> round.recorder().unknown(operation);
        }
        latencies.record(calledNs, isWrite, answer instanceof StoreConnection.Done);
    }
}
