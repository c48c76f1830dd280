package io.balsa.benchmarks.rig.peers;

import io.balsa.typed.FrozenMap;
import io.balsa.typed.StateMap;

/** Keeps the sums in a {@link StateMap}, and gives its hash to the members to compare. */
final class StateMapSums<V> implements Sums<FrozenMap<String, V>> {
    private final SumType<V> values;
    private final StateMap<String, V> sums;

    StateMapSums(SumType<V> values) {
        this.values = values;
        sums = StateMap.of(String.class, values.type());
    }

    @Override
    public void add(String name, long amount) {
        sums.compute(name, (same, old) -> values.addition().after(old, same, amount));
    }

    @Override
    public FrozenMap<String, V> freeze() {
        return sums.freeze();
    }

    @Override
    public long restore(FrozenMap<String, V> state) {
        sums.restore(state);
        return values.total(state);
    }

    @Override
    public long hash() {
        return sums.hash();
    }
}
