package io.balsa.benchmarks;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.balsa.node.LocalGroup;
import io.balsa.raft.Feed;
import io.balsa.raft.RaftNode;
import org.agrona.concurrent.UnsafeBuffer;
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

/** Counts the entries a second that the feed reads from a node's files, and the commits a second beside a consumer. */
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
public class FeedRate {
    private static final int ENTRIES = 200_000;
    private static final int BATCH_BYTES = 1 << 20;
    private static final int OUTSTANDING = 1024;

    /** What a consumer at the leader does. */
    public enum Pace {
        /** There is none. */
        NONE,
        /** It reads each command as soon as it can. */
        LIVE,
        /** It has read one batch, and asks no more. */
        STALLED
    }

    @Benchmark
    @OperationsPerInvocation(ENTRIES)
    @Call("RaftNode.feed, one node after a restart, 64 bytes")
    public Feed.Position fromDisk(StoredLog log) {
        Feed.Position position = Feed.Position.START;
        for (int read = 0; read < ENTRIES;) {
            final Feed.Batch<byte[]> batch = batch(log.group.member(0), position, Leader.TIMEOUT);
            read += batch.entries().size();
            position = batch.next();
        }
        return position;
    }

    @Benchmark
    @Call("RaftNode.offer, one thread, 1,024 outstanding")
    public void commits(Leader leader, Pipeline pipeline, Reader reader) {
        pipeline.offered(leader.offer(pipeline), OUTSTANDING);
    }

    private static Feed.Batch<byte[]> batch(RaftNode<Void> node, Feed.Position position, Duration timeout) {
        return switch (node.feed(position, BATCH_BYTES, timeout)) {
            case Feed.Batch<byte[]> batch -> batch;
            case Feed.Gone<byte[]> gone -> throw new IllegalStateException(gone.reason());
        };
    }

    /** A single node that was restarted, so that its commands are in files alone. */
    @State(Scope.Benchmark)
    public static class StoredLog {
        private Scratch scratch;
        private LocalGroup<RaftNode<Void>> group;

        @Setup
        public void fill() {
            NodeLogs.warningsOnly();
            scratch = new Scratch();
            group = LocalGroup.start(1, scratch.resolve("group"),
                member -> member.start((index, term, command, offset, length) -> null));
            final RaftNode<Void> node = group.leader();
            final UnsafeBuffer command = new UnsafeBuffer(new byte[64]);
            final Pipeline pipeline = new Pipeline();
            for (int i = 0; i < ENTRIES; i++) {
                pipeline.offered(node.offer(command, 0, command.capacity(), pipeline), 8 * OUTSTANDING);
            }
            pipeline.drain();
            group.restart(0);
        }

        @TearDown
        public void stop() {
            group.close();
            scratch.close();
        }
    }

    /** A consumer of the leader's feed, on a thread of its own. */
    @State(Scope.Benchmark)
    public static class Reader {
        @Param
        public Pace consumer;

        private volatile boolean running;
        private Feed.Position position = Feed.Position.START;
        private CompletableFuture<Void> ended;

        @Setup(Level.Iteration)
        public void start(Leader leader) {
            running = true;
            ended = CompletableFuture.runAsync(() -> follow(leader.node()),
                task -> Thread.ofPlatform().daemon().name("consumer").start(task));
        }

        private void follow(RaftNode<Void> node) {
            while (running && (consumer == Pace.LIVE || (consumer == Pace.STALLED && position.index() == 0))) {
                position = batch(node, position, Duration.ofMillis(100)).next();
            }
        }

        /** Fails the run if the consumer fell behind the log. */
        @TearDown(Level.Iteration)
        public void stop() {
            running = false;
            ended.join();
        }
    }
}
