package io.balsa.benchmarks.rig.peers;

import java.util.Map;

import org.pcollections.TreePMap;

/** Keeps the sums in one persistent tree. */
final class PersistentSums<V> implements Sums<Map<String, V>> {
    private final SumType<V> values;
    private TreePMap<String, V> sums = TreePMap.empty();

    PersistentSums(SumType<V> values) {
        this.values = values;
    }

    @Override
    public void add(String name, long amount) {
        sums = sums.plus(name, values.addition().after(sums.get(name), name, amount));
    }

    @Override
    public Map<String, V> freeze() {
        return sums;
    }

    @Override
    public long restore(Map<String, V> state) {
        sums = TreePMap.from(state);
        return values.total(state);
    }
}
