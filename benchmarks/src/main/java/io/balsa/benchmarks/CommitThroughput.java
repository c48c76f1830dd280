package io.balsa.benchmarks;

import java.util.concurrent.TimeUnit;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Counts commits a second, with a fixed number of commands under way. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
public class CommitThroughput {
    /** Commands under way at once: offered by one thread, or each awaited by a virtual thread. */
    @Param({"1", "16", "64", "256", "1024"})
    public int outstanding;

    @Benchmark
    @Call("RaftNode.offer, one thread")
    public void commits(Leader leader, Pipeline pipeline) {
        pipeline.offered(leader.offer(pipeline), outstanding);
    }

    @Benchmark
    @Call("RaftNode.propose, virtual threads")
    public void propose(Leader leader, VirtualCallers callers) {
        callers.countOne(outstanding, leader.propose);
    }

    @Benchmark
    @Call("TypedNode.submit, virtual threads")
    public void submit(TypedLeader leader, VirtualCallers callers) {
        callers.countOne(outstanding, leader.submit);
    }

    @Benchmark
    @Call("TypedNode.submit at a follower, virtual threads")
    public void submitAtFollower(TypedLeader group, VirtualCallers callers) {
        callers.countOne(outstanding, group.submitAtFollower);
    }
}
