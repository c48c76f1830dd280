package io.balsa.benchmarks.rig;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.balsa.mmap.MmapConfig;
import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandStream;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;

/**
 * Runs a node of Balsa as the README does, with records as commands. They go through a blocking {@code submit} on
 * virtual threads, or through one ordered stream.
 */
final class TypedMember implements Member {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final Answers answers;
    private final TypedNode<Change, Long> node;
    private final boolean streams;
    /** Opened by the first command, so that only the leader has one. */
    private Optional<CommandStream<Change, Long>> stream = Optional.empty();

    sealed interface Change {}

    /** Carries as many bytes as the other systems' commands, before it is encoded. */
    record Put(long key, String value) implements Change {}

    record State(Map<Long, String> values, long count) {}

    TypedMember(int id, Setting setting, Answers answers, boolean streams) {
        this(BalsaMember.described(id, setting, false, MmapConfig.defaults(), raft -> {}), answers, streams);
    }

    TypedMember(BalsaNode member, Answers answers, boolean streams) {
        this.answers = answers;
        this.streams = streams;
        node = TypedNode.start(member, new Replica());
    }

    @Override
    public boolean leads() {
        return BalsaMember.leadsAtNewestLevel(node.raft());
    }

    @Override
    public boolean propose(int slot, Command command) {
        if (streams) {
            ClientSubject.tell(answers, slot, stream().submitAsync(put(command), TIMEOUT));
        } else {
            submitOnOwnThread(slot, command);
        }
        return true;
    }

    private CommandStream<Change, Long> stream() {
        if (stream.isEmpty()) {
            stream = Optional.of(node.stream());
        }
        return stream.get();
    }

    /** Starts a virtual thread for the command, as a server does for each request. */
    private void submitOnOwnThread(int slot, Command command) {
        Thread.startVirtualThread(() -> {
            try {
                submit(command);
                answers.done(slot);
            } catch (RuntimeException e) {
                answers.failed(slot, e.toString());
            }
        });
    }

    @Override
    public Optional<Consumer<Command>> blockingWrite() {
        return streams ? Optional.empty() : Optional.of(this::submit);
    }

    private void submit(Command command) {
        node.submit(put(command), TIMEOUT).orElseThrow();
    }

    private static Put put(Command command) {
        final byte[] bytes = command.bytes();
        final String value = new String(bytes, Long.BYTES, bytes.length - Long.BYTES, StandardCharsets.ISO_8859_1);
        return new Put(command.key(), value);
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

    private static final class Replica implements TypedMachine<Change, Long, State> {
        private Map<Long, String> values = new TreeMap<>();
        private long count;

        @Override
        public Long apply(Change change) {
            return switch (change) {
                case Put put -> {
                    values.put(put.key(), put.value());
                    yield ++count;
                }
            };
        }

        @Override
        public State snapshot() {
            return new State(new TreeMap<>(values), count);
        }

        @Override
        public void restore(State state) {
            values = new TreeMap<>(state.values());
            count = state.count();
        }
    }
}
