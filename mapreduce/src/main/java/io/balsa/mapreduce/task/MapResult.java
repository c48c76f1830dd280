package io.balsa.mapreduce.task;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What an attempt of a map task came to.
 *
 * @param runs    one indexed file, or R files in the order of reduce tasks
 * @param skipped all records that were left out; {@code sums} has their number and a few of them
 * @param warnings what may be wrong with the input, a line for each file, by file
 */
public record MapResult(List<Run> runs, Sums sums, List<SkippedRecord> skipped, Map<String, String> warnings) {
    public MapResult {
        runs = List.copyOf(runs);
        skipped = List.copyOf(skipped);
        warnings = Collections.unmodifiableMap(new TreeMap<>(warnings));
    }

    /** Without warnings. */
    public MapResult(List<Run> runs, Sums sums, List<SkippedRecord> skipped) {
        this(runs, sums, skipped, Map.of());
    }
}
