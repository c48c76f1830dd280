package io.balsa.benchmarks;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.balsa.node.BalsaNode;
import io.balsa.node.Replay;
import io.balsa.typed.TypedNode;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.infra.Blackhole;

/** Applies one stored log of typed commands: in a replay that observes each, and in a restart of its member. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class ReplayCost {
    private static final int WINDOW = 1000;

    /** Commands in the log; a multiple of 1,000. */
    @Param("1000000")
    public int entries;

    /** Bytes that each command's name has beyond its number. */
    @Param("0")
    public int padding;

    private Scratch scratch;
    private Path dir;

    @Setup
    public void fill() {
        NodeLogs.warningsOnly();
        scratch = new Scratch();
        dir = scratch.resolve("node");
        try (TypedNode<Tally.Command, Long> node = TypedNode.start(member(), new Tally())) {
            for (int done = 0; done < entries; done += WINDOW) {
                IntStream.range(0, WINDOW)
                    .mapToObj(key -> node.submitAsync(new Tally.Add(name(key), 1), Leader.TIMEOUT))
                    .toList().forEach(CompletableFuture::join);
            }
        }
    }

    private String name(int key) {
        return "k" + key + "-".repeat(padding);
    }

    private BalsaNode member() {
        return BalsaNode.development(dir).raft(raft -> raft.snapshotEveryBytes(0));
    }

    @TearDown
    public void delete() {
        scratch.close();
    }

    @Benchmark
    @Call("TypedNode.replay")
    public void replay(Blackhole steps) {
        final Tally tally = new Tally();
        TypedNode.replay(Replay.of(dir), tally, steps::consume);
        requireAll(tally.snapshot().get(name(0)));
    }

    @Benchmark
    @Call("TypedNode.start, read and close")
    public void restart() {
        final Tally tally = new Tally();
        try (TypedNode<Tally.Command, Long> node = TypedNode.start(member(), tally)) {
            requireAll(node.read(() -> tally.snapshot().get(name(0)), Leader.TIMEOUT));
        }
    }

    private void requireAll(long sum) {
        if (sum * WINDOW != entries) {
            throw new IllegalStateException("the state has " + sum * WINDOW + " of " + entries + " commands");
        }
    }
}
