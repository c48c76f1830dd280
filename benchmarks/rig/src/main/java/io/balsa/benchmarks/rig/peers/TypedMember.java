package io.balsa.benchmarks.rig.peers;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

import io.balsa.benchmarks.rig.load.Answers;
import io.balsa.benchmarks.rig.load.BlockingCallers;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.peers.TypedMap.Change;
import io.balsa.mmap.MmapConfig;
import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandStream;
import io.balsa.typed.TypedNode;

/**
 * Runs a node of Balsa as the README does, with records as commands. They go through a blocking {@code submit} on
 * virtual threads, or through one ordered stream.
 */
public final class TypedMember implements Member {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final Answers answers;
    private final TypedNode<Change, Long> node;
    private final boolean streams;
    /** Opened by the first command, so that only the called member has one. */
    private Optional<CommandStream<Change, Long>> stream = Optional.empty();

    TypedMember(int id, Setting setting, Answers answers, boolean streams, MmapConfig log) {
        this(BalsaMember.described(id, setting, false, log, raft -> {
            // The peer writes a large state only when it is asked to.
            if (KeySpace.OF_THIS_JVM.isGiven()) {
                raft.snapshotEveryBytes(0);
            }
        }), setting.counter(id), answers, streams);
    }

    public TypedMember(BalsaNode member, LongConsumer applied, Answers answers, boolean streams) {
        this.answers = answers;
        this.streams = streams;
        node = TypedNode.start(member, KeySpace.OF_THIS_JVM.machine(applied));
    }

    @Override
    public boolean leads() {
        return BalsaMember.leadsAtNewestLevel(node.raft());
    }

    @Override
    public boolean propose(int slot, Command command) {
        if (streams) {
            ClientSubject.tell(answers, slot, stream().submitAsync(TypedMap.put(command), TIMEOUT));
        } else {
            BlockingCallers.onOwnThread(() -> submit(command), answers, slot);
        }
        return true;
    }

    private CommandStream<Change, Long> stream() {
        if (stream.isEmpty()) {
            stream = Optional.of(node.stream());
        }
        return stream.get();
    }

    @Override
    public Optional<Consumer<Command>> blockingWrite() {
        return streams ? Optional.empty() : Optional.of(this::submit);
    }

    private void submit(Command command) {
        node.submit(TypedMap.put(command), TIMEOUT).orElseThrow();
    }

    @Override
    public void snapshot() {
        node.raft().takeSnapshot().join();
    }

    @Override
    public void close() {
        stream.ifPresent(CommandStream::close);
        node.close();
    }
}
