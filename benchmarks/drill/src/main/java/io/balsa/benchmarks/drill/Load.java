package io.balsa.benchmarks.drill;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

import io.balsa.client.BalsaClient;
import io.balsa.kv.KvException;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Reading;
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

    private final Group store;
    private final Group service;
    private final BalsaClient client;
    private final Journal journal;
    private final Loops loops;
    private final Rounds storeRounds;
    private final Rounds serviceRounds;
    private final Latencies storeLatencies;
    private final Latencies serviceLatencies;
    private final Tenures tenures = new Tenures();
    private final FeedCopy feedCopy;
    private final Rounds.Access storeAccess;
    private final Rounds.Access serviceAccess;

    Load(Group store, Group service, BalsaClient client, Journal journal, Loops loops) {
        this.store = store;
        this.service = service;
        this.client = client;
        this.journal = journal;
        this.loops = loops;
        storeRounds = new Rounds(store.name(), journal);
        serviceRounds = new Rounds(service.name(), journal);
        storeLatencies = new Latencies(store.name(), journal::nowNs);
        serviceLatencies = new Latencies(service.name(), journal::nowNs);
        feedCopy = new FeedCopy(journal);
        storeAccess = new StoreAccess();
        serviceAccess = new ServiceAccess();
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
        }
        final AtomicInteger streamIds = new AtomicInteger();
        for (int number = 1; number <= SERVICE_CLIENTS; number++) {
            final ServiceClient sender = new ServiceClient(number, client, streamIds, serviceRounds, serviceLatencies,
                journal::nowNs, new Random(seeds.nextLong()));
            loops.start("service client " + number, SERVICE_PAUSE.dividedBy(pace), sender::step);
        }
        for (Group group : List.of(store, service)) {
            loops.start("the padding of the " + group.name(), PAD_PAUSE,
                unlessUnavailable(() -> group.program().pad(PAD_BYTES)));
        }
        loops.start("the feed's consumer", CHECK_PAUSE, unlessUnavailable(this::compareFeed));
        loops.start("the check of the store", CHECK_PAUSE, () -> storeRounds.judgeOld(storeAccess));
        loops.start("the check of the service", CHECK_PAUSE, () -> serviceRounds.judgeOld(serviceAccess));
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

    private boolean compareFeed() {
        return feedCopy.compare(client.look(Ledger.STATE, "", Reading.ANYWHERE, Program.TIMEOUT),
            position -> client.feed(position, 1 << 20, Program.TIMEOUT).map(Ledger.ORDERS::decode));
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
        serviceRounds.judgeAll(serviceAccess);
        service.await("the feed", this::compareFeed);
        if (tenures.size() == 0 || feedCopy.comparisons() == 0
            || latencies().stream().anyMatch(group -> group.answered() == 0)) {
            journal.finding("a part of the load was never answered: " + this);
        }
    }

    List<Latencies> latencies() {
        return List.of(storeLatencies, serviceLatencies);
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%s; %s; %,d operations checked; %,d locks granted; %s", storeLatencies,
            serviceLatencies, storeRounds.checked() + serviceRounds.checked(), tenures.size(), feedCopy);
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

    private final class ServiceAccess implements Rounds.Access {
        private CommandStream<Ledger.Order, String> stream;

        @Override
        public String read(String key) throws IOException, InterruptedException {
            return service.awaitValue("a read of " + key,
                () -> Optional.of(client.query(Ledger.TEXT, key, Reading.ANYWHERE, Program.TIMEOUT)));
        }

        @Override
        public void remove(String key) throws IOException, InterruptedException {
            service.awaitValue("the removal of " + key, () -> {
                if (stream == null || stream.failure().isPresent()) {
                    stream = client.stream(Ledger.ORDERS, Ledger.REPLIES, Program.TIMEOUT);
                }
                return Optional.of(stream.submitAsync(new Ledger.Remove(key), Program.TIMEOUT).join().orElseThrow());
            });
        }
    }
}
