package io.balsa.benchmarks;

import java.util.concurrent.TimeUnit;

import io.balsa.node.BalsaNode;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.ThreadOptions;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Times one {@code offer} of 64 bytes at a time, for each way in which a member's threads wait. The caller sleeps. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class IdleLatency {
    private static final int BYTES = 64;

    /** The members, all in this JVM, and when they acknowledge. */
    public enum Members {
        ONE_IN_MEMORY(1, Durability.MEMORY_QUORUM), ONE_FORCED(1, Durability.FORCED),
        THREE_FORCED(3, Durability.FORCED);

        private final int count;
        private final Durability durability;

        Members(int count, Durability durability) {
            this.count = count;
            this.durability = durability;
        }
    }

    /** How the threads wait for work. */
    public enum Idle {
        /** Loop and log thread sleep, as by default. */
        SLEEP,
        /** Both poll and yield, so they can share cores. */
        YIELD,
        /** The loop spins, and so needs a core; the log thread sleeps. */
        SPIN
    }

    @Param
    public Members members;

    @Param
    public Idle idle;

    private final UnsafeBuffer command = new UnsafeBuffer(new byte[BYTES]);
    private Group group;
    private RaftNode<Void> node;

    @Setup
    public void start() {
        group = new Group(members.count, this::describe);
        node = group.awaitLeader();
    }

    private BalsaNode describe(BalsaNode member) {
        final ThreadOptions sleeping = ThreadOptions.defaults();
        final ThreadOptions loop = switch (idle) {
            case SLEEP -> sleeping;
            case YIELD -> sleeping.withIdleStrategy(YieldingIdleStrategy::new);
            case SPIN -> sleeping.withIdleStrategy(BusySpinIdleStrategy::new);
        };
        return member.durability(members.durability).loopThread(loop).logThread(idle == Idle.YIELD ? loop : sleeping);
    }

    @TearDown
    public void stop() {
        group.close();
    }

    @Benchmark
    @Call("RaftNode.offer")
    public void offer(Pipeline pipeline) {
        pipeline.offered(node.offer(command, 0, BYTES, pipeline), 1);
    }
}
