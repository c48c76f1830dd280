package io.balsa.mapreduce.task;

import java.nio.charset.StandardCharsets;
import java.util.Optional;

import io.balsa.mapreduce.Counters;
import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.JobFailedException;
import io.balsa.mapreduce.hadoop.Setting;
import io.balsa.mapreduce.internal.JobSpec;

/**
 * Limits the counters of a job, alike on all engines.
 *
 * @param most      how many names all tasks together may use
 * @param mostBytes of those names, in UTF-8
 */
public record CounterLimit(int most, long mostBytes) {
    /** Leaves only the heap as a bound. */
    public static final CounterLimit NONE = new CounterLimit(Integer.MAX_VALUE, Long.MAX_VALUE);
    /** What a status holds when it travels as a message. */
    public static final CounterLimit MESSAGE = new CounterLimit(65_534, 2 << 20);

    private static final String SETTING = Setting.COUNTERS.presentName();
    private static final String HADOOPS = "120";

    /**
     * Returns Hadoop's limit for a job of commands that follows its rules, else {@link #NONE}.
     *
     * @throws InvalidJobException if the job's setting is no such limit
     */
    public static CounterLimit of(JobSpec spec) {
        if (!spec.followsHadoop() || (spec.mapperCommand().isEmpty() && spec.reducerCommand().isEmpty())) {
            return NONE;
        }
        final String most = spec.options().getOrDefault(SETTING, HADOOPS).strip();
        if (!most.matches("\\d{1,5}") || Integer.parseInt(most) > MESSAGE.most) {
            throw new InvalidJobException(SETTING + " of job " + spec.name() + " is no number of counters; give 0 to "
                + MESSAGE.most);
        }
        return new CounterLimit(Integer.parseInt(most), MESSAGE.mostBytes);
    }

    /** Returns the bytes that a name takes of the limit. */
    public static int lengthOf(String name) {
        return name.getBytes(StandardCharsets.UTF_8).length;
    }

    /** Returns why a job with so many names, of so many bytes in all, fails; empty if they are within the limit. */
    public Optional<String> excess(int names, long bytes) {
        if (names > most) {
            return Optional.of("the job has more than " + most + " counters; emit such figures as pairs"
                + (most < MESSAGE.most ? ", or raise -D " + SETTING : ""));
        }
        return bytes <= mostBytes ? Optional.empty() : Optional.of("the names of the job's counters take more than "
            + (mostBytes >> 20) + " MiB; shorten them, or emit such figures as pairs");
    }

    /**
     * Checks the sums over all tasks of a job.
     *
     * @throws JobFailedException if they are past the limit
     */
    public void require(Counters counters) throws JobFailedException {
        final Optional<String> excess = excess(counters.values().size(),
            counters.values().keySet().stream().mapToLong(CounterLimit::lengthOf).sum());
        if (excess.isPresent()) {
            throw new JobFailedException(excess.get(), null);
        }
    }
}
