package io.balsa.mapreduce.coordinator;

import java.util.List;
import java.util.Optional;

import io.balsa.mapreduce.task.CounterLimit;
import io.balsa.mapreduce.task.Sums;
import io.balsa.mapreduce.wire.Request;

/** Weighs what workers report beyond the fixed cost of a task, and shortens what nobody would read. */
final class Reports {
    /** Bytes of heap beside the characters: of a text in a list, and of a name while a status shows it. */
    private static final long TEXT_BYTES = 56;
    private static final long NAME_BYTES = 180;
    /** {@link Admission} counts so much with each task, which is enough for a few counters. */
    private static final long COUNTED_BYTES = 64;
    /** A status shows the first examples in the order of maps, which end in about that order. */
    private static final int MAX_EXAMPLES = 100 * Sums.MAX_EXAMPLES;

    private Reports() {
    }

    /** Returns the bytes of heap that a job's reports take. */
    static long bytes(JobState job) {
        return job.maps().reported() + job.reduces().reported() + ofNames(job.names().count(), job.names().bytes())
            + 2L * job.message().length();
    }

    /** Returns the bytes of heap that a task's result takes, without the names of its counters. */
    static long bytes(Task task) {
        return task.result().map(done -> bytes(done, task.counters().length())).orElse(0L);
    }

    /** Returns the bytes of heap that a report would add to its job. */
    static long bytes(Request.Done done, JobState job) {
        final List<String> added = newNames(done, job);
        return bytes(done, PackedCounters.lengthOf(done.sums().counters())) + ofNames(added.size(), lengthOf(added));
    }

    private static long bytes(Request.Done done, long counters) {
        final long outputs = switch (done) {
            case Request.MapDone map -> 0;
            case Request.ReduceDone reduce -> reduce.outputs().stream().skip(1)
                .mapToLong(named -> 3 * TEXT_BYTES + named.name().length() + named.temporary().length()).sum();
        };
        final long examples = done.sums().examples().stream().mapToLong(text -> TEXT_BYTES + 2L * text.length()).sum();
        return Math.max(0, counters - COUNTED_BYTES) + outputs + examples;
    }

    private static long ofNames(int count, long length) {
        return count * NAME_BYTES + 3 * length;
    }

    /** Returns why a job's counters are past its limit. */
    static Optional<String> excess(JobState job) {
        return excess(job, List.of());
    }

    /** Returns why a report would bring its job's counters past the limit. */
    static Optional<String> excess(Request.Done done, JobState job) {
        final List<String> added = newNames(done, job);
        return added.isEmpty() ? Optional.empty() : excess(job, added);
    }

    private static Optional<String> excess(JobState job, List<String> added) {
        return CounterLimit.of(job.submit().spec().decode())
            .excess(job.names().count() + added.size(), job.names().bytes() + lengthOf(added));
    }

    private static List<String> newNames(Request.Done done, JobState job) {
        return done.sums().counters().values().keySet().stream().filter(name -> !job.names().has(name)).toList();
    }

    private static long lengthOf(List<String> names) {
        return names.stream().mapToLong(CounterLimit::lengthOf).sum();
    }

    /** Returns how many examples of skipped records a task's result holds. */
    static int examples(Task task) {
        return task.result().map(done -> (int) done.sums().examples().stream()
            .filter(example -> Sums.warningOf(example).isEmpty()).count()).orElse(0);
    }

    /** Returns a report without its examples of skipped records if the job has plenty. Their number stays. */
    static Request.Done shortened(Request.Done done, JobState job) {
        if (job.maps().examples() < MAX_EXAMPLES) {
            return done;
        }
        final Sums sums = done.sums();
        return done.with(new Sums(sums.recordsIn(), sums.recordsOut(), sums.skipped(),
            sums.examples().stream().filter(example -> Sums.warningOf(example).isPresent()).toList(), sums.counters()));
    }
}
