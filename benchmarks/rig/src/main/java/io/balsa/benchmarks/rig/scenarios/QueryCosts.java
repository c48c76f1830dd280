package io.balsa.benchmarks.rig.scenarios;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.balsa.benchmarks.NodeLogs;
import io.balsa.benchmarks.Scratch;
import io.balsa.benchmarks.rig.load.Await;
import io.balsa.benchmarks.rig.load.BlockingCallers;
import io.balsa.benchmarks.rig.load.Load;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.load.WarmUp;
import io.balsa.benchmarks.rig.peers.Ports;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClientPort;
import io.balsa.client.Query;
import io.balsa.harness.report.Table;
import io.balsa.node.LocalGroup;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.HdrHistogram.Histogram;

/**
 * Measures what long and waiting queries cost a remote client's commands, for {@code rig queries}. Three durable
 * members and two clients share this JVM. One client sends commands to the leader's port, and the other asks there.
 * Every other round takes its turns in reverse, and a ratio compares turns of one round.
 */
public final class QueryCosts {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long QUERY_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long PACE_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int WAITING = 1000;
    private static final int IN_FLIGHT = 256;
    /** A rate gets this many turns' time, so that by default the client renews all waiting queries within it. */
    private static final int RATE_TURNS = 5;
    private static final Post TO_NOBODY = new Post(-1);
    private static final Query<Long, Long> POOLED = new Query<>("pooled", Codec.LONG, Codec.LONG);
    private static final Query<Long, Long> INLINE = new Query<>("inline", Codec.LONG, Codec.LONG);
    private static final Query<Long, Long> NEXT_POST = new Query<>("next", Codec.LONG, Codec.LONG);

    private final Boxes boxes;
    private final CommandStream<Post, Long> stream;
    private final BalsaClient asker;

    private enum Figure {
        ALONE("command at 500 a second, p50 us", null),
        BESIDE_SPIN("command beside a spinning thread, p50 us", null),
        BESIDE_POOLED("command beside 50 ms queries on the pool, p50 us", BESIDE_SPIN),
        BESIDE_INLINE("command beside 50 ms queries between commands, p50 us", BESIDE_SPIN),
        RATE("commands a second, 256 in flight", null),
        RATE_BESIDE_WAITING("commands a second, 1,000 waiting", RATE),
        BESIDE_WAITING("command, 1,000 waiting, p50 us", null),
        EVENT("from a command's start to its event, 1,000 waiting, p50 us", BESIDE_WAITING);

        private final String title;
        /** The figure that this one is divided by, or null. */
        private final Figure base;

        Figure(String title, Figure base) {
            this.title = title;
            this.base = base;
        }
    }

    record Post(long box) {}

    record Count(long posts) {}

    /** Counts posts, and answers the query that waits at a post's box. */
    static final class Boxes implements TypedMachine<Post, Long, Count> {
        private final Map<Long, CompletableFuture<Long>> waiting = new ConcurrentHashMap<>();
        private long posts;

        CompletableFuture<Long> next(long box) {
            final CompletableFuture<Long> query = new CompletableFuture<>();
            waiting.put(box, query);
            final CompletableFuture<?> unused = query.whenComplete((post, cancelled) -> waiting.remove(box, query));
            return query;
        }

        @Override
        public Long apply(Post post) {
            posts++;
            final CompletableFuture<Long> query = waiting.remove(post.box);
            if (query != null) {
                query.complete(posts);
            }
            return posts;
        }

        @Override
        public Count snapshot() {
            return new Count(posts);
        }

        @Override
        public void restore(Count count) {
            posts = count.posts;
        }
    }

    private QueryCosts(Boxes boxes, CommandStream<Post, Long> stream, BalsaClient asker) {
        this.boxes = boxes;
        this.stream = stream;
        this.asker = asker;
    }

    /** Warms up for 15 to 90 times {@code turn}, and then measures rounds of 16 times {@code turn}. */
    @SuppressWarnings("try") // The port is only held.
    public static void run(int rounds, Duration turn) throws Exception {
        NodeLogs.warningsOnly();
        final Map<TypedNode<Post, Long>, Boxes> machines = new ConcurrentHashMap<>();
        final String address = "127.0.0.1:" + Ports.firstFor(ProcessHandle.current().pid());
        try (Scratch scratch = new Scratch();
             LocalGroup<TypedNode<Post, Long>> group =
                 LocalGroup.start(Subject.NODES, scratch.resolve("group"), member -> {
                     final Boxes machine = new Boxes();
                     final TypedNode<Post, Long> node = TypedNode.start(member.cluster("queries"), machine);
                     machines.put(node, machine);
                     return node;
                 })) {
            final TypedNode<Post, Long> leader = group.leader();
            final long term = leader.raft().status().term();
            final Boxes boxes = machines.get(leader);
            try (ClientPort port = ClientPort.on(address).serve(leader).answer(leader, INLINE, QueryCosts::spin)
                .answer(leader, POOLED, (caller, ns) -> boxes.snapshot(), (count, ns) -> spin(ns))
                .answerLater(leader, NEXT_POST, (caller, box) -> boxes.next(box)).start();
                 BalsaClient sender = BalsaClient.of(List.of(address)).cluster("queries").open();
                 BalsaClient asker = BalsaClient.of(List.of(address)).cluster("queries").open();
                 CommandStream<Post, Long> stream = sender.stream(RecordCodec.ofMachine(Boxes.class), TIMEOUT)) {
                new QueryCosts(boxes, stream, asker).compare(rounds, turn.toNanos());
            }
            if (leader.raft().status().term() != term) {
                throw new IllegalStateException("an election has disturbed these figures; run it on an idle machine");
            }
        }
    }

    private void compare(int count, long turnNs) throws Exception {
        final WarmUp warmUp = new WarmUp(15 * turnNs, 90 * turnNs);
        warmUp.run(List.of(this::commands, this::pipelined, ns -> beside(() -> ask(POOLED), ns),
            ns -> whileWaiting(this::events, ns)));
        final List<Figure> figures = List.of(Figure.values());
        final List<Map<Figure, Double>> rounds = new ArrayList<>();
        while (rounds.size() < count) {
            final Map<Figure, Double> round = new EnumMap<>(Figure.class);
            for (final Figure figure : rounds.size() % 2 == 0 ? figures : figures.reversed()) {
                round.put(figure, measure(figure, turnNs));
            }
            rounds.add(round);
            System.err.println("round " + rounds.size() + " of " + count);
        }
        System.out.println("Medians of " + count + " rounds, with their range. Warm-up: " + warmUp.figures() + "\n");
        new Table<Figure>().text("figure", figure -> figure.title)
            .spread("value", "%,.0f", figure -> rounds.stream().mapToDouble(round -> round.get(figure)).toArray())
            .print(System.out, figures);
        System.out.println();
        new Table<Figure>().text("figure", figure -> figure.title).text("divided by", figure -> figure.base.title)
            .spread("ratio", "%.2f",
                figure -> rounds.stream().mapToDouble(round -> round.get(figure) / round.get(figure.base)).toArray())
            .print(System.out, Stream.of(Figure.values()).filter(figure -> figure.base != null).toList());
    }

    private double measure(Figure figure, long ns) throws Exception {
        final long rateNs = RATE_TURNS * ns;
        return switch (figure) {
            case ALONE -> p50(paced(ns));
            case BESIDE_SPIN -> p50(beside(() -> spin(QUERY_NS), ns));
            case BESIDE_POOLED -> p50(beside(() -> ask(POOLED), ns));
            case BESIDE_INLINE -> p50(beside(() -> ask(INLINE), ns));
            case RATE -> 1e9 * pipelined(rateNs).getTotalCount() / rateNs;
            case RATE_BESIDE_WAITING -> 1e9 * whileWaiting(this::pipelined, rateNs).getTotalCount() / rateNs;
            case BESIDE_WAITING -> p50(whileWaiting(this::commands, ns));
            case EVENT -> p50(whileWaiting(this::events, ns));
        };
    }

    private static double p50(Histogram latencies) {
        return latencies.getValueAtPercentile(50) / 1e3;
    }

    private Histogram commands(long ns) {
        return BlockingCallers.onThisThread(() -> stream.submitAsync(TO_NOBODY, TIMEOUT).join().orElseThrow(), ns);
    }

    /**
     * Sends commands at a fixed rate, and times each from when it was due. A caller that awaits each answer would send
     * most of its commands in the gaps between the queries, and its median would hide their stalls.
     */
    private Histogram paced(long ns) {
        final List<CompletableFuture<Long>> waits = new ArrayList<>();
        final long startNs = System.nanoTime();
        for (long offsetNs = 0; offsetNs < ns; offsetNs += PACE_NS) {
            final long dueNs = startNs + offsetNs;
            while (System.nanoTime() - dueNs < 0) {
                LockSupport.parkNanos(dueNs - System.nanoTime());
            }
            waits.add(stream.submitAsync(TO_NOBODY, TIMEOUT).thenApply(SubmitOutcome::orElseThrow)
                .thenApply(reply -> System.nanoTime() - dueNs));
        }
        final Histogram latencies = new Histogram(3);
        waits.forEach(wait -> latencies.recordValue(wait.join()));
        return latencies;
    }

    /** Records one value for each command that is answered. */
    private Histogram pipelined(long ns) {
        final Queue<CompletableFuture<SubmitOutcome<Long>>> inFlight = new ArrayDeque<>();
        final Histogram answers = BlockingCallers.onThisThread(() -> {
            while (inFlight.size() < IN_FLIGHT) {
                inFlight.add(stream.submitAsync(TO_NOBODY, TIMEOUT));
            }
            inFlight.remove().join().orElseThrow();
        }, ns);
        inFlight.forEach(outcome -> outcome.join().orElseThrow());
        return answers;
    }

    /** Times commands of one client until the other has their event. Its query waits at the member before each. */
    private Histogram events(long ns) throws InterruptedException {
        final Histogram latencies = new Histogram(3);
        final Post post = new Post(WAITING);
        final long untilNs = System.nanoTime() + ns;
        do {
            final CompletableFuture<Long> event = poll(post.box);
            Await.first(List.of(post.box), boxes.waiting::containsKey, "a waiting query", Duration.ofNanos(50_000));
            final long startNs = System.nanoTime();
            final CompletableFuture<SubmitOutcome<Long>> outcome = stream.submitAsync(post, TIMEOUT);
            final Long number = event.join();
            latencies.recordValue(System.nanoTime() - startNs);
            if (!outcome.join().orElseThrow().equals(number)) {
                throw new IllegalStateException("the event " + number + " is not that of " + outcome.join());
            }
        } while (System.nanoTime() - untilNs < 0);
        return latencies;
    }

    private Histogram whileWaiting(Load load, long ns) throws Exception {
        final List<CompletableFuture<Long>> queries = LongStream.range(0, WAITING).mapToObj(this::poll).toList();
        Await.first(List.of(boxes.waiting), all -> all.size() == WAITING, "all waiting queries");
        final Histogram latencies = load.run(ns);
        for (final CompletableFuture<Long> query : queries) {
            if (!query.cancel(false)) {
                throw new IllegalStateException("a query has ended before its turn: " + query);
            }
        }
        Await.first(List.of(boxes.waiting), Map::isEmpty, "the end of the waiting queries");
        return latencies;
    }

    private CompletableFuture<Long> poll(long box) {
        return asker.pollAsync(NEXT_POST, box, Reading.STALE, TIMEOUT);
    }

    /** Times commands while another thread repeats {@code work}. */
    private Histogram beside(Runnable work, long ns) {
        final AtomicBoolean isOver = new AtomicBoolean();
        final CompletableFuture<Void> worker = CompletableFuture.runAsync(() -> {
            while (!isOver.get()) {
                work.run();
            }
        }, Thread.ofPlatform().daemon()::start);
        final Histogram latencies = paced(ns);
        isOver.set(true);
        worker.join();
        return latencies;
    }

    private void ask(Query<Long, Long> query) {
        asker.query(query, QUERY_NS, Reading.ANYWHERE, TIMEOUT);
    }

    /** Uses {@code ns} of this thread's CPU time, and returns a value that keeps the work from being optimized away. */
    private static long spin(long ns) {
        final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        final long untilNs = threads.getCurrentThreadCpuTime() + ns;
        long sum = 0;
        while (threads.getCurrentThreadCpuTime() < untilNs) {
            for (int i = 0; i < 10_000; i++) { // the CPU clock is a system call, and this clock is none
                sum += System.nanoTime();
            }
        }
        return sum;
    }
}
