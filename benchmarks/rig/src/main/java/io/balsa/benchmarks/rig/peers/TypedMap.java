package io.balsa.benchmarks.rig.peers;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;

import io.balsa.benchmarks.rig.load.Command;
import io.balsa.typed.TypedMachine;

/** Keeps the small map of the typed rows, so that Balsa and its peer do the same work. */
final class TypedMap implements TypedMachine<TypedMap.Change, Long, TypedMap.State> {
    private Map<Long, String> values = new TreeMap<>();
    private final LongConsumer applied;
    private long count;

    TypedMap() {
        this(any -> {});
    }

    /** Reports each new count to {@code applied}. */
    TypedMap(LongConsumer applied) {
        this.applied = applied;
    }

    sealed interface Change {}

    /** Carries as many bytes as the other systems' commands, before it is encoded. */
    record Put(long key, String value) implements Change {}

    record State(Map<Long, String> values, long count) {}

    static Put put(Command command) {
        final byte[] bytes = command.bytes();
        final String value = new String(bytes, Long.BYTES, bytes.length - Long.BYTES, StandardCharsets.ISO_8859_1);
        return new Put(KeySpace.OF_THIS_JVM.keyFor(command, ThreadLocalRandom.current()), value);
    }

    @Override
    public Long apply(Change change) {
        return switch (change) {
            case Put put -> {
                values.put(put.key(), put.value());
                applied.accept(++count);
                yield count;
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
        applied.accept(count);
    }
}
