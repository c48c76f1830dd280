package io.balsa.mapreduce.task;

import java.util.List;

/**
 * What an attempt of a map task came to.
 *
 * @param runs    one indexed file, or R files in the order of reduce tasks
 * @param skipped all records that were left out; {@code sums} has their number and a few of them
 */
public record MapResult(List<Run> runs, Sums sums, List<SkippedRecord> skipped) {
    public MapResult {
        runs = List.copyOf(runs);
        skipped = List.copyOf(skipped);
    }
}
