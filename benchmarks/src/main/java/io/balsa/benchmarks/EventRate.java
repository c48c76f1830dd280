package io.balsa.benchmarks;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.LongStream;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientPort;
import io.balsa.client.EventQuery;
import io.balsa.client.Query;
import io.balsa.node.LocalGroup;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Events;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.FrozenQueue;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.StateMap;
import io.balsa.typed.StateQueue;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Counts the events a second that a queue takes and that a consumer reads, and the commands beside a consumer. */
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
public class EventRate {
    private static final int KEPT = 32_768;
    private static final int CONFIRMED = 256;
    private static final int OUTSTANDING = 1024;
    private static final EventQuery<Posting> POSTINGS =
        new EventQuery<>("postings", RecordCodec.of(Posting.class).exact());
    private static final Query<Long, Page> PAGE = new Query<>("page", Codec.LONG, RecordCodec.of(Page.class).exact());
    private static final int PAGE_BYTES = 1 << 20;

    /** Is the answer of a consumer that polls a map. */
    public record Page(List<Posting> all) {
    }

    /** Is both a command and its event. */
    public record Posting(long account, String memo) {
    }

    /** Keeps its last commands as events. */
    public static final class Journal implements TypedMachine<Posting, Boolean, FrozenQueue<Posting>> {
        private final StateQueue<Posting> postings = StateQueue.of(Posting.class);

        @Override
        public Boolean apply(Posting posting) {
            postings.keepLast(KEPT - 1);
            return postings.offer(posting);
        }

        @Override
        public FrozenQueue<Posting> snapshot() {
            return postings.freeze();
        }

        @Override
        public void restore(FrozenQueue<Posting> state) {
            postings.restore(state);
        }

        @Override
        public long stateHash() {
            return postings.hash();
        }
    }

    @Benchmark
    @Call("StateQueue.offer and keepLast, without a group")
    public Boolean offer(Load load) {
        return load.alone.apply(load.posting);
    }

    @Benchmark
    @Call("the same by hand: StateMap.put and remove")
    public @Nullable Posting offerByHand(Load load) {
        final long number = ++load.lastNumber;
        load.byHand.put(number, load.posting);
        return load.byHand.remove(number - KEPT);
    }

    @Benchmark
    @OperationsPerInvocation(CONFIRMED)
    @Call("StateQueue.offer, and keepLast after 256")
    public void dropMany(Load load) {
        for (int left = CONFIRMED; left > 0; left--) {
            load.alone.postings.offer(load.posting);
        }
        load.alone.postings.keepLast(KEPT);
    }

    @Benchmark
    @OperationsPerInvocation(CONFIRMED)
    @Call("the same by hand: StateMap.put, and headMap.clear")
    public void dropManyByHand(Load load) {
        for (int left = CONFIRMED; left > 0; left--) {
            load.byHand.put(++load.lastNumber, load.posting);
        }
        load.byHand.headMap(load.lastNumber - KEPT, true).clear();
    }

    @Benchmark
    @OperationsPerInvocation(KEPT)
    @Call("TypedNode.events, a backlog")
    public Events.Cursor readLocally(Served group) {
        return group.readAll(cursor -> group.leader.node.events(group.leader.queue, cursor, Leader.TIMEOUT));
    }

    @Benchmark
    @OperationsPerInvocation(KEPT)
    @Call("BalsaClient.events, a backlog")
    public Events.Cursor readRemotely(Served group) {
        return group.readAll(cursor -> group.reader.events(POSTINGS, cursor, Leader.TIMEOUT));
    }

    @Benchmark
    @OperationsPerInvocation(KEPT)
    @Call("the same by hand: a query for pages of a map")
    public long readByHand(Served group) {
        long next = 0;
        while (next < KEPT) {
            next += Objects.requireNonNull(group.reader.query(PAGE, next, Reading.STALE, Leader.TIMEOUT)).all.size();
        }
        return next;
    }

    /** Waits for a consumer that falls behind, so the rate is one with which it keeps up. */
    @Benchmark
    @Call("a remote stream, 1,024 outstanding")
    public void commands(Served group, Follower follower) {
        follower.awaitWithin(group.submitted, KEPT / 2);
        group.submit();
    }

    private static Events.Cursor next(Events<Posting> answer) {
        return switch (answer) {
            case Events.Batch<Posting> batch -> batch.next();
            case Events.Gone<Posting> gone -> throw new IllegalStateException(gone.reason());
        };
    }

    /** The event, and a state machine outside any group. */
    @State(Scope.Benchmark)
    public static class Load {
        @Param({"64", "1024"})
        public int bytes;

        private final Journal alone = new Journal();
        private final StateMap<Long, Posting> byHand = StateMap.of(Long.class, Posting.class);
        private long lastNumber;
        private Posting posting;

        @Setup
        public void start() {
            posting = new Posting(7, "x".repeat(bytes));
        }
    }

    private record Member(TypedNode<Posting, Boolean> node, StateQueue<Posting> queue, ClientPort port)
        implements AutoCloseable {
        @Override
        public void close() {
            port.close();
            node.close();
        }
    }

    /** Three members with ports and a full queue, a client that writes, and one that reads. */
    @State(Scope.Benchmark)
    public static class Served {
        private final Queue<CompletableFuture<SubmitOutcome<Boolean>>> outstanding = new ArrayDeque<>();
        private Scratch scratch;
        private LocalGroup<Member> group;
        private Member leader;
        private BalsaClient writer;
        private BalsaClient reader;
        private CommandStream<Posting, Boolean> stream;
        private Posting posting;
        private long submitted;

        @Setup
        public void start(Load load) {
            NodeLogs.warningsOnly();
            scratch = new Scratch();
            posting = load.posting;
            final StateMap<Long, Posting> filled = StateMap.of(Long.class, Posting.class);
            LongStream.range(0, KEPT).forEach(number -> filled.put(number, posting));
            final FrozenMap<Long, Posting> backlog = filled.freeze();
            final int perPage = PAGE_BYTES / load.bytes;
            final List<String> ports = new ArrayList<>();
            group = LocalGroup.start(3, scratch.resolve("group"), member -> {
                final Journal journal = new Journal();
                final TypedNode<Posting, Boolean> node = TypedNode.start(member, journal);
                ports.add(RemoteCallCost.freeAddress());
                return new Member(node, journal.postings,
                    ClientPort.on(ports.getLast()).serve(node).events(node, POSTINGS, journal.postings)
                        .answer(node, PAGE, (caller, from) -> backlog.subMap(from, from + perPage),
                            (page, from) -> new Page(List.copyOf(page.values())))
                        .start());
            });
            final int leaderId = group.leaderId();
            leader = group.member(leaderId);
            Collections.swap(ports, 0, leaderId); // both clients begin at the first
            writer = BalsaClient.of(ports).cluster("local").open();
            reader = BalsaClient.of(ports).cluster("local").open();
            stream = writer.stream(RecordCodec.ofMachine(Journal.class), Leader.TIMEOUT);
            while (submitted < KEPT) {
                submit();
            }
            drain();
        }

        private void submit() {
            if (outstanding.size() == OUTSTANDING) {
                outstanding.remove().join().orElseThrow();
            }
            outstanding.add(stream.submitAsync(posting, Leader.TIMEOUT));
            submitted++;
        }

        private void drain() {
            while (!outstanding.isEmpty()) {
                outstanding.remove().join().orElseThrow();
            }
        }

        private Events.Cursor readAll(Function<Events.Cursor, Events<Posting>> consumer) {
            Events.Cursor cursor = leader.node.read(leader.queue::oldestCursor, Leader.TIMEOUT);
            while (cursor.number() < submitted) {
                cursor = next(consumer.apply(cursor));
            }
            return cursor;
        }

        @TearDown
        public void stop() {
            writer.close();
            reader.close();
            group.close();
            scratch.close();
        }
    }

    /** A remote consumer on a thread of its own, or none. */
    @State(Scope.Benchmark)
    public static class Follower {
        @Param({"false", "true"})
        public boolean consumes;

        private volatile boolean isRunning;
        private volatile Events.Cursor cursor;
        private CompletableFuture<Void> ended;

        @Setup(Level.Iteration)
        public void start(Served group) {
            group.drain();
            cursor = group.leader.node.read(group.leader.queue::lastCursor, Leader.TIMEOUT);
            isRunning = consumes;
            ended = CompletableFuture.runAsync(() -> follow(group.reader),
                task -> Thread.ofPlatform().daemon().name("consumer").start(task));
        }

        private void follow(BalsaClient client) {
            while (isRunning) {
                cursor = next(client.events(POSTINGS, cursor, Duration.ofMillis(100)));
            }
        }

        private void awaitWithin(long submitted, int maxLag) {
            while (submitted - cursor.number() > maxLag && !ended.isDone()) {
                LockSupport.parkNanos(100_000);
            }
        }

        /** Fails the run if the consumer has failed. */
        @TearDown(Level.Iteration)
        public void stop() {
            isRunning = false;
            ended.join();
        }
    }
}
