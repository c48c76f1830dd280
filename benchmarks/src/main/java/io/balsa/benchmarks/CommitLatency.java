package io.balsa.benchmarks;

import java.util.concurrent.TimeUnit;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;

/** Times one command at a time, from the call to its answer: durable on a majority and applied. */
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class CommitLatency {
    @Benchmark
    @Call("RaftNode.offer")
    public void offer(Leader leader, Pipeline pipeline) {
        pipeline.offered(leader.offer(pipeline), 1);
    }

    @Benchmark
    @Call("RaftNode.propose")
    public void commit(Leader leader) {
        leader.propose.run();
    }

    @Benchmark
    @Call("TypedNode.submit")
    public void submit(TypedLeader leader) {
        leader.submit.run();
    }

    @Benchmark
    @Call("TypedNode.submit at a follower")
    public void submitAtFollower(TypedLeader group) {
        group.submitAtFollower.run();
    }
}
