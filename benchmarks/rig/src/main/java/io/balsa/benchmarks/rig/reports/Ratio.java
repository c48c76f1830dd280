package io.balsa.benchmarks.rig.reports;

import java.util.Arrays;
import java.util.List;

import io.balsa.harness.report.Spread;

/**
 * Compares two systems under one load. The computer's speed drifts, so each sample is divided by the other system's
 * sample of the same round.
 */
record Ratio(List<Cell> ours, List<Cell> theirs) {
    /** Returns the median and quartiles. Without common rounds it returns the ratio of the medians alone. */
    String of(String figure) {
        final double[] sorted = byRound(figure);
        if (sorted.length == 0) {
            return Report.ratio(values(ours, figure), Results.medianOf(values(theirs, figure)));
        }
        return Spread.of(Results.middleHalf(sorted)).format("%.2f");
    }

    /** Returns the ratio of each round in which both have a sample, in rising order. */
    double[] byRound(String figure) {
        return ours.stream().filter(our -> our.values().containsKey(Cell.ROUND) && our.values().containsKey(figure))
            .flatMapToDouble(our -> Arrays
                .stream(new Results(theirs).values(their -> their.is(Cell.ROUND, our.values().get(Cell.ROUND)), figure))
                .map(their -> our.number(figure) / their))
            .sorted().toArray();
    }

    private static double[] values(List<Cell> cells, String figure) {
        return new Results(cells).values(any -> true, figure);
    }
}
