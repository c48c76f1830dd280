package io.balsa.mapreduce.streaming;

import java.util.Optional;
import java.util.function.IntFunction;

import io.balsa.mapreduce.hadoop.Setting;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.CounterLimit;

/**
 * Holds a job's rules for a streaming command: its timeout, its reports on stderr, and which exit statuses succeed.
 *
 * @param hadoop         see {@link JobSpec#followsHadoop}
 * @param reporterPrefix begins the lines of counters and status
 * @param mayFail        whether a status other than 0 is a success
 * @param maxCounters    how many counters one command may report
 * @param flawOfScript   finds a flaw in a side file that explains an exit status
 */
record CommandRules(boolean hadoop, long timeoutMs, String reporterPrefix, boolean mayFail, int maxCounters,
                    IntFunction<Optional<String>> flawOfScript) {
    private static final String REPORTER = "reporter:";
    private static final int FORMER_COUNTERS = 120;
    private static final int NOT_EXECUTABLE = 126;
    private static final int NOT_FOUND = 127;

    /**
     * Returns the rules of {@code spec}; {@code jobsOwn} is false for a built-in command, such as the combiner's sort.
     */
    static CommandRules of(JobSpec spec, boolean jobsOwn, IntFunction<Optional<String>> flawOfScript) {
        final boolean heeds = jobsOwn && spec.followsHadoop();
        return new CommandRules(spec.followsHadoop(), spec.taskTimeoutMs(),
            heeds ? Setting.REPORTER_PREFIX.in(spec.options()).orElse(REPORTER) : REPORTER,
            heeds && Setting.EXIT_IS_FAILURE.in(spec.options()).orElse("").strip().equalsIgnoreCase("false"),
            spec.followsHadoop() ? CounterLimit.of(spec).most() : FORMER_COUNTERS, flawOfScript);
    }

    /** Tells whether exit {@code status} is a success. As on Hadoop, a program that cannot be started always fails. */
    boolean accepts(int status) {
        return status == 0 || (mayFail && !isFailedStart(status));
    }

    /** Returns a suffix for the error message if a script's #! line explains {@code status}, or else empty. */
    Optional<String> explain(int status) {
        return flawOfScript.apply(status).map(flaw -> ": " + flaw);
    }

    /** Returns the error message for a command that exceeds {@link #maxCounters}. */
    String excessOfCounters() {
        final boolean canRise = hadoop && maxCounters < CounterLimit.MESSAGE.most();
        return "reports more than " + maxCounters + " counters; emit such figures as pairs"
            + (canRise ? ", or raise -D " + Setting.COUNTERS.presentName() : "");
    }

    static boolean isFailedStart(int status) {
        return status == NOT_EXECUTABLE || status == NOT_FOUND;
    }
}
