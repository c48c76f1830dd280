package io.balsa.harness.report;

import java.util.Arrays;
import java.util.Collection;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** Sums up the repeats of one figure. */
public record Spread(double median, double least, double greatest) {
    /** Sums up one value or more. The median of an even number is the mean of the middle two. */
    public static Spread of(double... values) {
        final double[] sorted = Arrays.stream(values).sorted().toArray();
        final int last = sorted.length - 1;
        return new Spread((sorted[last / 2] + sorted[sorted.length / 2]) / 2, sorted[0], sorted[last]);
    }

    /** Sums up one figure of each repeat. */
    public static <T> Spread of(Collection<T> repeats, ToDoubleFunction<T> figure) {
        return of(repeats.stream().mapToDouble(figure).toArray());
    }

    /** Returns the cell of a table, such as {@code **5** (3-8)}, with each number in the given format. */
    public String format(String number) {
        return String.format(Locale.ROOT, "**" + number + "** (" + number + "-" + number + ")", median, least, greatest)
            .replace("Infinity", "inf");
    }
}
