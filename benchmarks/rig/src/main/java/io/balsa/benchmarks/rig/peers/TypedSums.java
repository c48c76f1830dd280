package io.balsa.benchmarks.rig.peers;

import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

import io.balsa.benchmarks.Account;
import io.balsa.benchmarks.Keys;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.TypedMachine;

/**
 * Keeps the state of {@code --keys}: each command adds 1 to the sum of its key's name. The stored type is a bare map,
 * as in the manual, since the codec walks a map within a record several times.
 *
 * @param <S> the stored type, which the codec takes from a subclass
 */
abstract class TypedSums<S extends Map<String, ?>> implements TypedMachine<TypedMap.Change, Long, S> {
    /** Lies beyond the JDK's cache of boxes, so that each sum of a persistent map is an object from the start. */
    private static final long FIRST_SUM = 1_000;

    private final LongConsumer applied;
    private final Sums<S> sums;
    private long count;

    private TypedSums(LongConsumer applied, Sums<S> sums) {
        this.applied = applied;
        this.sums = sums;
    }

    /** Returns a state machine with all keys, which reports each new count of commands to {@code applied}. */
    static TypedSums<?> filled(LongConsumer applied, KeySpace space) {
        final TypedSums<?> machine =
            space.records() ? ofRecords(applied, space.kind()) : ofNumbers(applied, space.kind());
        // The size of the other maps is the same in any order, and shuffled keys would fill their heap with garbage.
        final IntStream keys =
            space.kind() == MapKind.STATE_MAP ? Keys.shuffled(space.keys()) : IntStream.range(0, space.keys());
        keys.forEach(key -> machine.sums.add(Keys.name(key), FIRST_SUM));
        return machine;
    }

    private static TypedSums<?> ofNumbers(LongConsumer applied, MapKind kind) {
        return switch (kind) {
            case STATE_MAP -> new TypedSums<FrozenMap<String, Long>>(applied, new StateMapSums<>(SumType.NUMBER)) {
            };
            case PERSISTENT, SMALL ->
                new TypedSums<Map<String, Long>>(applied, new PersistentSums<>(SumType.NUMBER)) {
                };
            case COPIED -> new TypedSums<Map<String, Long>>(applied, new CopiedSums()) {
            };
        };
    }

    private static TypedSums<?> ofRecords(LongConsumer applied, MapKind kind) {
        if (kind == MapKind.STATE_MAP) {
            return new TypedSums<FrozenMap<String, Account>>(applied, new StateMapSums<>(SumType.RECORD)) {
            };
        }
        return new TypedSums<Map<String, Account>>(applied, new PersistentSums<>(SumType.RECORD)) {
        };
    }

    @Override
    public Long apply(TypedMap.Change change) {
        switch (change) {
            case TypedMap.Put put -> sums.add(Keys.name(put.key()), 1);
        }
        applied.accept(++count);
        return count;
    }

    @Override
    public S snapshot() {
        return sums.freeze();
    }

    @Override
    public void restore(S state) {
        count = sums.restore(state) - FIRST_SUM * state.size();
        applied.accept(count);
    }

    @Override
    public long stateHash() {
        return sums.hash();
    }
}
