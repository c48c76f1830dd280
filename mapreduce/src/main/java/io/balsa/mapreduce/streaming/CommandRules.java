package io.balsa.mapreduce.streaming;

import java.util.Optional;
import java.util.function.Supplier;

import io.balsa.mapreduce.JobSpec;
import io.balsa.mapreduce.hadoop.Setting;
import io.balsa.mapreduce.task.CounterLimit;

/**
 * How a job has a command watched and judged.
 *
 * @param hadoop         see {@link JobSpec#followsHadoop}
 * @param reporterPrefix begins the lines of counters and status
 * @param mayFail        whether a status other than 0 is a success
 * @param maxCounters    how many counters one command may report
 * @param scriptWithCrLf finds a side file that explains why the shell could not start the command
 */
record CommandRules(boolean hadoop, long timeoutMs, String reporterPrefix, boolean mayFail, int maxCounters,
                    Supplier<Optional<String>> scriptWithCrLf) {
    private static final String REPORTER = "reporter:";
    private static final int FORMER_COUNTERS = 120;
    private static final int NOT_EXECUTABLE = 126;
    private static final int NOT_FOUND = 127;

    /** @param jobsOwn false for a command of the engine, such as the combiner's sort */
    static CommandRules of(JobSpec spec, boolean jobsOwn, Supplier<Optional<String>> scriptWithCrLf) {
        final boolean heeds = jobsOwn && spec.followsHadoop();
        return new CommandRules(spec.followsHadoop(), spec.taskTimeoutMs(),
            heeds ? Setting.REPORTER_PREFIX.in(spec.options()).orElse(REPORTER) : REPORTER,
            heeds && Setting.EXIT_IS_FAILURE.in(spec.options()).orElse("").strip().equalsIgnoreCase("false"),
            spec.followsHadoop() ? CounterLimit.of(spec).most() : FORMER_COUNTERS, scriptWithCrLf);
    }

    /** A program that cannot be started always fails its task, as on Hadoop. */
    boolean accepts(int status) {
        return status == 0 || (mayFail && !isFailedStart(status));
    }

    /** Returns what the shell's own message hides, with a colon before it. */
    Optional<String> explain(int status) {
        return (isFailedStart(status) ? scriptWithCrLf.get() : Optional.<String>empty())
            .map(script -> ": the #! line of " + script + " ends with CR LF; save the script with Unix line ends");
    }

    /** Says that a command has passed {@link #maxCounters}, and what to do. */
    String excessOfCounters() {
        final boolean canRise = hadoop && maxCounters < CounterLimit.MESSAGE.most();
        return "reports more than " + maxCounters + " counters; emit such figures as pairs"
            + (canRise ? ", or raise -D " + Setting.COUNTERS.presentName() : "");
    }

    private static boolean isFailedStart(int status) {
        return status == NOT_EXECUTABLE || status == NOT_FOUND;
    }
}
