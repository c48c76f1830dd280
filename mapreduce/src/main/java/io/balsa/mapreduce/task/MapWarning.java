package io.balsa.mapreduce.task;

import java.util.Optional;

/**
 * Tells the coordinator what may be wrong with a map's input. It travels among the examples of {@link Sums}, one for a
 * map, so that a map of many files costs no more than any other.
 *
 * @param text about the first such file, which it names
 * @param file that file; empty where the coordinator knows the map's split
 * @param more how many further files of the map have a warning
 */
public record MapWarning(String text, String file, int more) {
    /** No name of a file holds it. */
    private static final String BETWEEN = "\0";

    /** Returns the example that stands for this. */
    public String example() {
        return Sums.warning(file.isEmpty() ? text : text + BETWEEN + file + BETWEEN + more);
    }

    /** Returns the warning that an example stands for; empty if it is a skipped record. */
    public static Optional<MapWarning> of(String example) {
        return Sums.warningOf(example).map(warning -> {
            final String[] parts = warning.split(BETWEEN, -1);
            return parts.length == 3 && parts[2].matches("\\d{1,9}")
                ? new MapWarning(parts[0], parts[1], Integer.parseInt(parts[2])) : new MapWarning(warning, "", 0);
        });
    }
}
