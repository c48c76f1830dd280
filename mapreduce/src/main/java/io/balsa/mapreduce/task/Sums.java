package io.balsa.mapreduce.task;

import java.util.List;
import java.util.Optional;

import io.balsa.mapreduce.Counters;

/**
 * What an attempt counted. Those of a job are the sums over the attempts that won.
 *
 * @param recordsIn  records that a mapper was given, values that a reduce read from its runs
 * @param recordsOut pairs that a mapper emitted, before any were combined; keys that a reducer was given
 * @param skipped    records that the job's code could not bear
 * @param examples   the first few of those, a line each; before them what may be wrong with the input, see
 *                   {@link #warning}
 * @param counters   the job's own
 */
public record Sums(long recordsIn, long recordsOut, long skipped, List<String> examples, Counters counters) {
    /** How many examples are kept of one task or one job: what is counted must stay small. */
    public static final int MAX_EXAMPLES = 10;
    public static final Sums NONE = new Sums(0, 0, 0, List.of(), Counters.NONE);

    private static final String WARNING = "warning: ";

    public Sums {
        examples = examples.stream().limit(MAX_EXAMPLES).toList();
    }

    /** Returns the example that stands for a warning about the input. */
    public static String warning(String text) {
        return WARNING + text;
    }

    /** Returns the text of the warning that an example stands for; empty if it is a skipped record. */
    public static Optional<String> warningOf(String example) {
        return example.startsWith(WARNING) ? Optional.of(example.substring(WARNING.length())) : Optional.empty();
    }
}
