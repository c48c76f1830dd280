package io.balsa.benchmarks.rig;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.balsa.mmap.MmapConfig;
import io.balsa.raft.core.Role;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;

/** Runs a node of Balsa as the README does: records as commands, and a blocking {@code submit} on virtual threads. */
final class TypedMember implements Member {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final Answers answers;
    private final TypedNode<Change, Long> node;

    sealed interface Change {}

    /** Carries as many bytes as the other systems' commands, before it is encoded. */
    record Put(long key, String value) implements Change {}

    record State(Map<Long, String> values, long count) {}

    TypedMember(int id, Setting setting, Answers answers) {
        this.answers = answers;
        node = TypedNode.start(BalsaMember.described(id, setting, false, MmapConfig.defaults(), raft -> {}),
            new Replica());
    }

    @Override
    public boolean leads() {
        return node.raft().status().role() == Role.LEADER;
    }

    /** Starts a virtual thread for the command, as a server does for each request. */
    @Override
    public boolean propose(int slot, Command command) {
        Thread.startVirtualThread(() -> {
            try {
                submit(command);
                answers.done(slot);
            } catch (RuntimeException e) {
                answers.failed(slot, e.toString());
            }
        });
        return true;
    }

    @Override
    public Optional<Consumer<Command>> blockingWrite() {
        return Optional.of(this::submit);
    }

    private void submit(Command command) {
        final byte[] bytes = command.bytes();
        final String value = new String(bytes, Long.BYTES, bytes.length - Long.BYTES, StandardCharsets.ISO_8859_1);
        node.submit(new Put(command.key(), value), TIMEOUT).orElseThrow();
    }

    @Override
    public void snapshot() {
        node.raft().takeSnapshot().join();
    }

    @Override
    public void close() {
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
