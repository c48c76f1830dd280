package io.balsa.benchmarks.drill;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;

import io.balsa.kv.KvException;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.testkit.linearizability.KeyValue;

/** Runs the clients of both groups, and the checks of what they see. */
final class Load {
    private static final Duration STORE_PAUSE = Duration.ofMillis(150);
    private static final Duration SERVICE_PAUSE = Duration.ofMillis(100);
    private static final Duration CHECK_PAUSE = Duration.ofSeconds(1);
    private static final Duration PAD_PAUSE = Duration.ofMillis(250);
    private static final int PAD_BYTES = 32 << 10;
    private static final int SERVICE_CLIENTS = 2;
    /** More shards share the load of so many, which leaves the restarts their processors. */
    private static final int SHARDS_AT_FULL_PACE = 7;

    private final Group store;
    private final List<ShardChecks> shards;
    private final Journal journal;
    private final Loops loops;
    private final Rounds storeRounds;
    private final Latencies storeLatencies;
    private final Latencies serviceLatencies;
    private final Tenures tenures = new Tenures();
    private final List<OrderClient> orderClients = new ArrayList<>();
    private final Rounds.Access storeAccess;

    Load(Group store, Group service, List<Shard> shards, Journal journal, Loops loops) {
        this.store = store;
        this.shards = shards.stream().map(shard -> new ShardChecks(shard, service, journal)).toList();
        this.journal = journal;
        this.loops = loops;
        storeRounds = new Rounds(store.name(), journal);
        storeLatencies = new Latencies(store.name(), journal::nowNs);
        serviceLatencies = new Latencies(service.name(), journal::nowNs);
        storeAccess = new StoreAccess();
    }

    /**
     * Starts the clients, whose pauses are divided by {@code pace}. Each member of the store gets clients of its own,
     * so a node that hangs holds up only those.
     */
    void start(Random seeds, Bug bug, int pace, BooleanSupplier isUpgraded) {
        int id = 0;
        for (int member = 0; member < Group.MEMBERS; member++) {
            for (boolean readsHere : List.of(false, true)) {
                final StoreClient reader = new StoreClient(++id, new BuggyStore(connect(member, readsHere)::ask, bug),
                    storeRounds, storeLatencies, journal::nowNs, new Random(seeds.nextLong()));
                loops.start("store client " + id, STORE_PAUSE.dividedBy(pace), reader::step);
            }
            final LockClient contender = new LockClient(++id, connect(member, false), tenures, isUpgraded,
                journal::nowNs, new Random(seeds.nextLong()));
            loops.start("lock client " + id, STORE_PAUSE, contender::step);
            startOrderClient(member);
        }
        final AtomicInteger streamIds = new AtomicInteger();
        shards.forEach(checks -> startShard(checks, streamIds, seeds, pace));
        loops.start("the padding of the store", PAD_PAUSE, unlessUnavailable(() -> store.program().pad(PAD_BYTES)));
        loops.start("the check of the store", CHECK_PAUSE, () -> storeRounds.judgeOld(storeAccess));
    }

    private void startOrderClient(int member) {
        final StoreConnection connection = connect(member, member % 2 == 1).outlivingErrors();
        final OrderClient client = new OrderClient(member, connection::ask, connection::isOpen, journal);
        orderClients.add(client);
        loops.start("order client " + member, STORE_PAUSE, client::step);
    }

    /** Each shard gets threads of its own, so one that stalls leaves the others under load. */
    private void startShard(ShardChecks checks, AtomicInteger streamIds, Random seeds, int pace) {
        final Shard shard = checks.shard();
        final int slower = Math.ceilDiv(shards.size(), SHARDS_AT_FULL_PACE);
        for (int number = 1; number <= SERVICE_CLIENTS; number++) {
            final ServiceClient sender = new ServiceClient(number, shard, streamIds, checks.rounds(), serviceLatencies,
                journal::nowNs, new Random(seeds.nextLong()));
            loops.start(shard.name() + " client " + number, SERVICE_PAUSE.multipliedBy(slower).dividedBy(pace),
                sender::step);
        }
        loops.start("the padding of " + shard.name(), PAD_PAUSE.multipliedBy(shards.size()),
            unlessUnavailable(() -> shard.pad(PAD_BYTES)));
        loops.start("the feed's consumer of " + shard.name(), CHECK_PAUSE.multipliedBy(slower),
            unlessUnavailable(checks::compareFeed));
        loops.start("the check of " + shard.name(), CHECK_PAUSE, () -> checks.rounds().judgeOld(checks));
    }

    private StoreConnection connect(int member, boolean readsHere) {
        return new StoreConnection(() -> store.members().get(member).place().clientAddress(), readsHere, journal);
    }

    private static Loops.Step unlessUnavailable(Runnable step) {
        return () -> {
            try {
                step.run();
            } catch (RaftException | KvException e) {
                System.getLogger(Load.class.getName()).log(System.Logger.Level.INFO, e.toString());
            }
        };
    }

    /** Stops the clients. */
    void stop() throws InterruptedException {
        latencies().forEach(Latencies::finish); // the wait for the checks is no outage
        loops.stop();
        tenures.violations().forEach(journal::finding);
    }

    /** Judges what is left, in healthy groups. A run in which a kind of load never succeeded has shown nothing. */
    void judge() throws IOException, InterruptedException {
        storeRounds.judgeAll(storeAccess);
        for (ShardChecks checks : shards) {
            checks.judgeAll();
        }
        if (tenures.size() == 0 || latencies().stream().anyMatch(group -> group.answered() == 0)) {
            journal.finding("a part of the load was never answered: " + this);
        }
    }

    List<Latencies> latencies() {
        return List.of(storeLatencies, serviceLatencies);
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%s; %s; %,d operations checked; %,d unknown writes checked for order;"
            + " %,d locks granted; %,d comparisons with the feed, %,d reloads after Gone",
            storeLatencies, serviceLatencies,
            storeRounds.checked() + sum(checks -> checks.rounds().checked()),
            orderClients.stream().mapToLong(OrderClient::settled).sum(), tenures.size(),
            sum(checks -> checks.feedCopy().comparisons()), sum(checks -> checks.feedCopy().reloads()));
    }

    private long sum(ToLongFunction<ShardChecks> count) {
        return shards.stream().mapToLong(count).sum();
    }

    private final class StoreAccess implements Rounds.Access {
        private int member;
        private final StoreConnection connection = new StoreConnection(
            () -> store.members().get(member++ % Group.MEMBERS).place().clientAddress(), false, journal);

        @Override
        public String read(String key) throws IOException, InterruptedException {
            return Workload.of(key).value(insist(Workload.commands(KeyValue.get(key))));
        }

        @Override
        public void remove(String key) throws IOException, InterruptedException {
            insist(List.of(List.of("DEL", key, Workload.twin(key))));
        }

        private List<String> insist(List<List<String>> commands) throws IOException, InterruptedException {
            return store.awaitValue("an answer to " + commands,
                () -> connection.ask(commands) instanceof StoreConnection.Done(List<String> reply) ? Optional.of(reply)
                    : Optional.empty());
        }
    }
}
