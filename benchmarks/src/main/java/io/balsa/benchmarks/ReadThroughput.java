package io.balsa.benchmarks;

import java.util.concurrent.TimeUnit;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Counts linearizable reads a second at the leader, with a fixed number of them under way. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
public class ReadThroughput {
    /** Reads under way at once: offered by one thread, or each awaited by a virtual thread. */
    @Param({"64", "1024"})
    public int outstanding;

    @Benchmark
    @Call("RaftNode.offerRead, one thread")
    public void offerRead(TypedLeader leader, Pipeline pipeline) {
        pipeline.offered(leader.offerRead(pipeline), outstanding);
    }

    @Benchmark
    @Call("TypedNode.read, virtual threads")
    public void read(TypedLeader leader, VirtualCallers callers) {
        callers.countOne(outstanding, leader.read);
    }
}
