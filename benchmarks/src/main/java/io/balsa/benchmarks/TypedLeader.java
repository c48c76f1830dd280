package io.balsa.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import io.balsa.benchmarks.Tally.Add;
import io.balsa.benchmarks.Tally.Command;
import io.balsa.node.LocalGroup;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.Reading;
import io.balsa.typed.TypedNode;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Calls the leader, or a follower, of a fresh group of three that runs the README's state machine. */
@State(Scope.Benchmark)
public class TypedLeader {
    private static final String NAME = "ada";

    /** Submits a command and waits for its reply. A field, so that passing it on allocates nothing. */
    final Runnable submit = this::submitOnce;
    /** The same at a follower. */
    final Runnable submitAtFollower = this::submitOnceAtFollower;
    /** Reads a sum. */
    final Runnable read = this::readOnce;

    private Scratch scratch;
    private LocalGroup<TypedNode<Command, Long>> group;
    private TypedNode<Command, Long> node;
    private TypedNode<Command, Long> follower;
    private Tally tally;

    @Setup
    public void start() {
        NodeLogs.warningsOnly();
        scratch = new Scratch();
        final List<Tally> tallies = new ArrayList<>();
        group = LocalGroup.start(3, scratch.resolve("group"), member -> {
            tallies.add(new Tally());
            return TypedNode.start(member, tallies.getLast());
        });
        final int leader = group.leaderId();
        node = group.member(leader);
        follower = group.member((leader + 1) % 3);
        tally = tallies.get(leader);
        submitOnce(); // gives reads a sum to find
    }

    @TearDown
    public void stop() {
        group.close();
        scratch.close();
    }

    int offerRead(ReadCompletion completion) {
        return node.raft().offerRead(Reading.LEADER, completion);
    }

    private void submitOnce() {
        node.submit(new Add(NAME, 5), Leader.TIMEOUT).orElseThrow();
    }

    private void submitOnceAtFollower() {
        follower.submit(new Add(NAME, 5), Leader.TIMEOUT).orElseThrow();
    }

    private void readOnce() {
        Objects.requireNonNull(node.read(() -> tally.snapshot().get(NAME), Leader.TIMEOUT), "the read found no sum");
    }
}
