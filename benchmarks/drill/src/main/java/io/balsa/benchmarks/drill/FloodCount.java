package io.balsa.benchmarks.drill;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Counts what the callers of a flood were told, by kind. Any thread may call it. */
final class FloodCount {
    private final Map<String, Long> counts = new TreeMap<>();

    synchronized void add(String kind) {
        counts.merge(kind, 1L, Long::sum);
    }

    @Override
    public synchronized String toString() {
        return counts.isEmpty() ? "no answer" : counts.entrySet().stream()
            .map(kind -> String.format(Locale.ROOT, "%,d %s", kind.getValue(), kind.getKey()))
            .collect(Collectors.joining(", "));
    }
}
