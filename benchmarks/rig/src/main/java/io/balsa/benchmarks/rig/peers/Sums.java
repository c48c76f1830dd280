package io.balsa.benchmarks.rig.peers;

import java.util.Map;

import io.balsa.raft.spi.StateMachine;

/**
 * Keeps a sum for each name, as README's {@code Tally} does.
 *
 * @param <S> the stored type
 */
sealed interface Sums<S extends Map<String, ?>> permits PersistentSums, StateMapSums, CopiedSums {
    void add(String name, long amount);

    /** Returns a view that later calls leave as it is. */
    S freeze();

    /** Replaces all sums, and returns their total. */
    long restore(S state);

    default long hash() {
        return StateMachine.NO_HASH;
    }
}
