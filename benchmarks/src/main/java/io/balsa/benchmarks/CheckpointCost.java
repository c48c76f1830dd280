package io.balsa.benchmarks;

import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.balsa.node.LocalGroup;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.OnDisk;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Counts commits a second of a machine with empty checkpoints, beside an ordinary one with empty snapshots. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
public class CheckpointCost {
    private static final int BYTES = 64;

    /** Whether the machine is {@link OnDisk}. */
    @Param({"false", "true"})
    public boolean onDisk;

    /** Commands under way at once. */
    @Param("1024")
    public int outstanding;

    private final UnsafeBuffer command = new UnsafeBuffer(new byte[BYTES]);
    private Scratch scratch;
    private LocalGroup<RaftNode<Void>> group;
    private RaftNode<Void> leader;

    @Setup
    public void start() {
        NodeLogs.warningsOnly();
        scratch = new Scratch();
        group = LocalGroup.start(3, scratch.resolve("group"),
            member -> member.start(onDisk ? new EmptyOnDisk() : new Empty()));
        leader = group.leader();
    }

    @TearDown
    public void stop() {
        group.close();
        scratch.close();
    }

    @Benchmark
    @Call("RaftNode.offer, one thread")
    public void commits(Pipeline pipeline) {
        pipeline.offered(leader.offer(command, 0, BYTES, pipeline), outstanding);
    }

    private static class Empty implements StateMachine<Void> {
        @Override
        public Void apply(long index, long term, DirectBuffer bytes, int offset, int length) {
            return null;
        }

        @Override
        public Optional<View> freeze() {
            return Optional.of(out -> {});
        }

        @Override
        public void restore(InputStream state) {
            // It has no state.
        }
    }

    private static final class EmptyOnDisk extends Empty implements OnDisk {
        @Override
        public Optional<byte[]> open() {
            return Optional.empty();
        }

        @Override
        public Force checkpoint(byte[] mark) {
            return () -> {};
        }

        @Override
        public void clear() {
            // It has no state.
        }
    }
}
