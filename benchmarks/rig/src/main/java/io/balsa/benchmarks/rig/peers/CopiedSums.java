package io.balsa.benchmarks.rig.peers;

import java.util.LinkedHashMap;
import java.util.Map;

/** Keeps the sums in one mutable map, which each snapshot copies while commands wait. */
final class CopiedSums implements Sums<Map<String, Long>> {
    private Map<String, Long> sums = new LinkedHashMap<>();

    @Override
    public void add(String name, long amount) {
        sums.merge(name, amount, Long::sum);
    }

    @Override
    public Map<String, Long> freeze() {
        return new LinkedHashMap<>(sums);
    }

    @Override
    public long restore(Map<String, Long> state) {
        sums = new LinkedHashMap<>(state);
        return SumType.NUMBER.total(state);
    }
}
