package io.balsa.mapreduce.coordinator;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.balsa.mapreduce.Counters;
import io.balsa.mapreduce.data.Warnings;
import io.balsa.mapreduce.task.CounterLimit;
import io.balsa.mapreduce.task.MapWarning;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.Sums;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.JobId;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.Request.Claimant;
import io.balsa.mapreduce.wire.StatusReports;
import io.balsa.mapreduce.wire.TaskKind;

/** Tells how jobs are: what the state says, and the times, which are this process's own. Any thread. */
final class StatusHandler {
    private static final String UNSHOWN = "the job's counters are left out, since they do not fit a message; use "
        + "fewer or shorter names, or emit such figures as pairs";

    private final Leases leases;
    private final Waits waits;
    private final Map<Long, Span> spans = new HashMap<>();

    /** When a job was first seen, and when it was first seen to have ended; 0 before. */
    private record Span(long beganNs, long endedNs) {
    }

    StatusHandler(Leases leases, Waits waits) {
        this.leases = leases;
        this.waits = waits;
    }

    /** To be called often: times are as exact as that. */
    synchronized void update(Jobs jobs, long nowNs) {
        final Set<Long> known = new HashSet<>();
        for (final JobState job : jobs.byOrder().values()) {
            known.add(job.id());
            final Span span = spans.computeIfAbsent(job.id(), unseen -> new Span(nowNs, 0));
            if (!job.isRunning() && span.endedNs == 0) {
                spans.put(job.id(), new Span(span.beganNs, nowNs));
            }
        }
        spans.keySet().retainAll(known);
    }

    /**
     * @param id    0: all
     * @param shown a job with more counters has a warning in their place
     */
    synchronized Answer look(long id, CounterLimit shown, Jobs jobs, long nowNs) {
        final List<JobStatus> seen = jobs.byOrder().values().stream()
            .filter(job -> id == 0 || job.id() == id).map(job -> status(job, shown, nowNs)).toList();
        return seen.isEmpty() && id != 0
            ? new Answer.Refused("there is no job " + JobId.format(id) + "; see 'mr status' for those there are")
            : new Answer.Seen(seen);
    }

    private JobStatus status(JobState job, CounterLimit shown, long nowNs) {
        final Span span = spans.getOrDefault(job.id(), new Span(nowNs, 0));
        final long ageMs = TimeUnit.NANOSECONDS.toMillis((span.endedNs == 0 ? nowNs : span.endedNs) - span.beganNs);
        final boolean fits = shown.excess(job.names().count(), job.names().bytes()).isEmpty();
        final Counters counters = fits ? PackedCounters.sum(job) : Counters.NONE;
        final List<String> warnings = Stream.concat(fits ? Stream.empty() : Stream.of(UNSHOWN), warnings(job).stream())
            .toList();
        final JobStatus status = new JobStatus(job.id(), job.submit().spec().decode().name(), job.ended(), "",
            phase(job, TaskKind.MAP, nowNs), phase(job, TaskKind.REDUCE, nowNs), job.losses(),
            workers(job), ageMs, etaMs(job, ageMs), skipped(job), counters, warnings, "", job.input());
        return StatusReports.with(status, waits.reason(job, nowNs).orElse(job.message()));
    }

    /** As if all tasks took the same time: better than nothing, and worse than it looks. */
    private static long etaMs(JobState job, long ageMs) {
        final long done = (long) job.maps().done() + job.reduces().done();
        final long left = (long) job.maps().count() + job.reduces().count() - done;
        return !job.isRunning() ? 0 : done == 0 ? -1 : ageMs * left / done;
    }

    private JobStatus.Phase phase(JobState job, TaskKind kind, long nowNs) {
        final Tasks tasks = job.tasks(kind);
        int attempts = 0;
        int failures = 0;
        long bytes = 0;
        long recordsIn = 0;
        long recordsOut = 0;
        long skipped = 0;
        for (final Task task : tasks.tasks()) {
            attempts += task.issued();
            failures += task.failures();
            bytes += task.result().map(Request.Done::bytes).orElse(0L);
            final Sums sums = task.result().map(Request.Done::sums).orElse(Sums.NONE);
            recordsIn += sums.recordsIn();
            recordsOut += sums.recordsOut();
            skipped += sums.skipped();
        }
        int slowest = -1;
        long slowestNs = -1;
        for (final int number : tasks.running()) {
            for (final Attempt attempt : tasks.get(number).running()) {
                final long ageNs = leases.ageNs(new AttemptId(job.id(), kind, number, attempt.number()), nowNs);
                if (job.isRunning() && ageNs > slowestNs) {
                    slowest = number;
                    slowestNs = ageNs;
                }
            }
        }
        return new JobStatus.Phase(tasks.count(), tasks.done(), job.isRunning() ? tasks.running().size() : 0, attempts,
            failures, bytes, recordsIn, recordsOut, skipped, slowest,
            TimeUnit.NANOSECONDS.toMillis(Math.max(0, slowestNs)));
    }

    private static List<String> skipped(JobState job) {
        return examples(job.maps()).filter(example -> Sums.warningOf(example).isEmpty()).limit(Sums.MAX_EXAMPLES)
            .toList();
    }

    private static Stream<String> examples(Tasks tasks) {
        return tasks.tasks().stream().flatMap(task -> task.result().stream())
            .flatMap(done -> done.sums().examples().stream());
    }

    /** The first of each file: all maps that read one may say the same. */
    private static List<String> warnings(JobState job) {
        final Map<String, String> byFile = new LinkedHashMap<>();
        final List<Split> splits = job.submit().splits();
        long further = 0;
        for (int map = 0; map < job.maps().count(); map++) {
            for (final String example : job.maps().get(map).result().map(Request.Done::sums).orElse(Sums.NONE)
                .examples()) {
                final Optional<MapWarning> found = MapWarning.of(example);
                if (found.isPresent()) {
                    final MapWarning warning = found.get();
                    // The lab's maps name no file, since each has its own.
                    final String file = splits.isEmpty() ? warning.file() : splits.get(map).file();
                    byFile.putIfAbsent(file.isEmpty() ? warning.text() : file, warning.text());
                    further += warning.more();
                }
            }
        }
        return Warnings.some(byFile, further);
    }

    private static int workers(JobState job) {
        final Set<Claimant> slots = new HashSet<>();
        for (final TaskKind kind : TaskKind.values()) {
            for (final int number : job.tasks(kind).running()) {
                for (final Attempt attempt : job.tasks(kind).get(number).running()) { // no lambda, see Leases.renew
                    slots.add(attempt.claimant());
                }
            }
        }
        return job.isRunning() ? slots.size() : 0;
    }
}
