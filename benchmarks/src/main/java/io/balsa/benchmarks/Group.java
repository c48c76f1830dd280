package io.balsa.benchmarks;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.balsa.node.BalsaNode;
import io.balsa.node.LocalGroup;
import io.balsa.raft.RaftNode;

/** Nodes of one group in this JVM, over loopback and a scratch directory, with a state machine that keeps nothing. */
public final class Group implements AutoCloseable {
    private final Scratch scratch = new Scratch();
    private final LocalGroup<RaftNode<Void>> members;
    private final int size;

    /** Starts {@code size} nodes on free ports. */
    public Group(int size) {
        this(size, member -> member);
    }

    /** Starts nodes whose descriptions {@code options} has changed. */
    Group(int size, UnaryOperator<BalsaNode> options) {
        NodeLogs.warningsOnly();
        this.size = size;
        members = LocalGroup.start(size, scratch.resolve("group"),
            member -> options.apply(member).start((index, term, command, offset, length) -> null));
    }

    /** Waits until all nodes follow one leader. */
    public RaftNode<Void> awaitLeader() {
        return members.leader();
    }

    public List<RaftNode<Void>> nodes() {
        return IntStream.range(0, size).mapToObj(members::member).toList();
    }

    @Override
    public void close() {
        members.close();
        scratch.close();
    }
}
