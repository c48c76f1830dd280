package io.balsa.benchmarks.rig.peers;

import java.util.Map;
import java.util.function.LongConsumer;

import io.balsa.typed.TypedMachine;

/**
 * Keeps the state of {@code --keys}: each command adds 1 to the sum of its key's name. The stored type is a plain map,
 * as in the manual, since the codec walks a map within a record several times.
 */
final class TypedSums implements TypedMachine<TypedMap.Change, Long, Map<String, Long>> {
    /** Gives all names the same length. */
    private static final int FIRST_NUMBER = 100_000_000;
    /** Lies beyond the JDK's cache of boxes, so that each sum of a persistent map is an object from the start. */
    private static final long FIRST_SUM = 1_000;

    private final LongConsumer applied;
    private final MapKind kind;
    private Sums sums;
    private long count;

    /** Reports each new count of commands to {@code applied}. */
    TypedSums(LongConsumer applied, KeySpace space) {
        this.applied = applied;
        kind = space.kind();
        sums = empty();
        for (int key = 0; key < space.keys(); key++) {
            sums.add(name(key), FIRST_SUM);
        }
    }

    static String name(long key) {
        return "key" + (FIRST_NUMBER + key);
    }

    @Override
    public Long apply(TypedMap.Change change) {
        switch (change) {
            case TypedMap.Put put -> sums.add(name(put.key()), 1);
        }
        applied.accept(++count);
        return count;
    }

    @Override
    public Map<String, Long> snapshot() {
        return sums.freeze();
    }

    @Override
    public void restore(Map<String, Long> state) {
        sums = empty();
        state.forEach(sums::add);
        count = state.values().stream().mapToLong(sum -> sum - FIRST_SUM).sum();
        applied.accept(count);
    }

    private Sums empty() {
        return switch (kind) {
            case PERSISTENT, SMALL -> new PersistentSums();
            case COPY_ON_WRITE -> new CopyOnWriteSums();
        };
    }
}
