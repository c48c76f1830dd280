package io.balsa.benchmarks;

import java.time.Duration;

import io.balsa.raft.Completion;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Calls the leader of a fresh group of three with a command of raw bytes. */
@State(Scope.Benchmark)
public class Leader {
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Command length. */
    @Param({"64", "1024"})
    public int bytes;

    /** Proposes the command and waits for its commit. A field, so that passing it on allocates nothing. */
    final Runnable propose = this::proposeOnce;

    private Group group;
    private RaftNode<Void> node;
    private UnsafeBuffer command;

    @Setup
    public void start() {
        group = new Group(3);
        node = group.awaitLeader();
        command = new UnsafeBuffer(new byte[bytes]);
    }

    @TearDown
    public void stop() {
        group.close();
    }

    RaftNode<Void> node() {
        return node;
    }

    int offer(Completion<Void> completion) {
        return node.offer(command, 0, bytes, completion);
    }

    private void proposeOnce() {
        final Outcome<Void> outcome = node.propose(command, 0, bytes, TIMEOUT);
        if (!(outcome instanceof Outcome.Committed)) {
            throw new IllegalStateException("not committed: " + outcome);
        }
    }
}
