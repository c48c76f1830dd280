package io.balsa.benchmarks.rig.peers;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;

import io.balsa.benchmarks.rig.load.Command;
import io.balsa.typed.TypedMachine;

/** Keeps the replicated map of all typed rows, so that Balsa and its peer do the same work. */
final class TypedMap implements TypedMachine<TypedMap.Change, Long, TypedMap.State> {
    private final LongConsumer applied;
    private final KeySpace space;
    private Map<Long, String> values = new TreeMap<>();
    /** Takes the place of {@code values} with {@code --keys}. */
    private Sums sums;
    private long count;

    TypedMap() {
        this(any -> {});
    }

    /** Reports each new count to {@code applied}. */
    TypedMap(LongConsumer applied) {
        this(applied, KeySpace.OF_THIS_JVM);
    }

    TypedMap(LongConsumer applied, KeySpace space) {
        this.applied = applied;
        this.space = space;
        sums = space.filled();
    }

    sealed interface Change {}

    /** Carries as many bytes as the other systems' commands, before it is encoded. */
    record Put(long key, String value) implements Change {}

    /** Adds to a sum. The {@code memo} brings the command to that length too, and is not stored. */
    record Add(String name, long amount, String memo) implements Change {}

    record State(Map<Long, String> values, Map<String, Long> sums, long count) {}

    static Change change(Command command) {
        if (KeySpace.OF_THIS_JVM.keys() == 0) {
            return new Put(command.key(), textAfter(Long.BYTES, command));
        }
        final String name = KeySpace.OF_THIS_JVM.anyName(ThreadLocalRandom.current());
        return new Add(name, 1, textAfter(Long.BYTES + name.length(), command));
    }

    private static String textAfter(int skipped, Command command) {
        final byte[] bytes = command.bytes();
        final int from = Math.min(skipped, bytes.length);
        return new String(bytes, from, bytes.length - from, StandardCharsets.ISO_8859_1);
    }

    @Override
    public Long apply(Change change) {
        switch (change) {
            case Put put -> values.put(put.key(), put.value());
            case Add add -> sums.add(add.name(), add.amount());
        }
        applied.accept(++count);
        return count;
    }

    @Override
    public State snapshot() {
        return new State(new TreeMap<>(values), sums.freeze(), count);
    }

    @Override
    public void restore(State state) {
        values = new TreeMap<>(state.values());
        sums = space.empty();
        state.sums().forEach(sums::add);
        count = state.count();
        applied.accept(count);
    }
}
