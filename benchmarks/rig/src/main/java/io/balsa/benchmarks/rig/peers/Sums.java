package io.balsa.benchmarks.rig.peers;

import java.util.Map;

/** Keeps a sum for each name, as README's {@code Tally} does. */
sealed interface Sums permits PersistentSums, CopyOnWriteSums {
    void add(String name, long amount);

    /** Returns a view that later calls leave as it is. */
    Map<String, Long> freeze();
}
