package io.balsa.mapreduce.cli;

import java.util.Locale;

import io.balsa.mapreduce.Counters;
import io.balsa.mapreduce.wire.JobId;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.node.shared.ExitStatus;

/** What is said when a job has ended, and the exit status that goes with it. */
final class Ending {
    private Ending() {
    }

    static int tell(JobStatus job) {
        job.warnings().forEach(warning -> Main.say("warning: " + warning));
        return switch (job.ended()) {
            case DONE -> {
                Main.say(name(job) + " is done in " + job.ageMs() / 1000.0 + " s: "
                    + read(job.input().files(), job.input().bytes()) + written(job)
                    + (job.map().skipped() == 0 ? "" : ", " + count(job.map().skipped(), "record") + " skipped"));
                job.skipped().forEach(record -> Main.say("skipped " + record));
                tell(job.counters());
                yield ExitStatus.OK;
            }
            case FAILED -> {
                job.trace().lines().map(Printable::line).forEach(System.err::println);
                // Last, where people look first.
                Main.say(name(job) + " has failed: "
                    + withMemoryOption(job.message(), "--memory, or with fewer --workers (--slots of mr submit)"));
                yield ExitStatus.NEGATIVE;
            }
            case CANCELLED -> {
                Main.say(name(job) + " was cancelled");
                yield ExitStatus.NEGATIVE;
            }
            case RUNNING -> throw new IllegalStateException(name(job) + " has not ended");
        };
    }

    /** Names the option in a task's advice to give it more memory. */
    static String withMemoryOption(String message, String option) {
        return message.replace("give tasks more memory", "give tasks more memory with " + option);
    }

    private static String written(JobStatus job) {
        final boolean mapOnly = job.reduce().tasks() == 0;
        final JobStatus.Phase last = mapOnly ? job.map() : job.reduce();
        return count(last.recordsOut(), mapOnly ? "line" : "key") + ", " + count(last.bytes(), "byte") + " written";
    }

    /** Says what a job has read, with a comma behind it; nothing if no file is known. */
    static String read(int files, long bytes) {
        return files == 0 ? "" : count(files, "file") + " and " + count(bytes, "byte") + " read, ";
    }

    static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    static void tell(Counters counters) {
        counters.values().forEach((counter, count) -> Main.say(counter + " = " + count));
    }

    private static String name(JobStatus job) {
        return "job " + JobId.format(job.job()) + " (" + job.name() + ")";
    }
}
