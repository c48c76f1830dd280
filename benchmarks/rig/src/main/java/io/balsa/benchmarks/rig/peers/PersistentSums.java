package io.balsa.benchmarks.rig.peers;

import java.util.Map;

import org.pcollections.TreePMap;

/** Keeps the sums in one persistent tree. */
final class PersistentSums implements Sums {
    private TreePMap<String, Long> sums = TreePMap.empty();

    @Override
    public void add(String name, long amount) {
        sums = sums.plus(name, sums.getOrDefault(name, 0L) + amount);
    }

    @Override
    public Map<String, Long> freeze() {
        return sums;
    }
}
