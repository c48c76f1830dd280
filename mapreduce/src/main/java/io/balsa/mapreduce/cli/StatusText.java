package io.balsa.mapreduce.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.balsa.admin.Json;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobId;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.wire.WorkerStatus;

/** How jobs and workers are, as a table for people and as JSON for pages. */
final class StatusText {
    private static final String NO_WORKER = "the service has no worker; start one with 'mr worker'";
    private static final String ROW = "%-16s %-12s %-10s %11s %11s %7s %6s %8s %8s";

    private StatusText() {
    }

    /** Returns the lines of the table; that of one job also shows where its code failed. */
    static List<String> table(List<JobStatus> jobs) {
        final List<String> lines = new ArrayList<>();
        lines.add(String.format(ROW, "JOB", "NAME", "STATE", "MAPS", "REDUCES", "RUNNING", "FAILED", "AGE", "LEFT"));
        for (final JobStatus job : jobs) {
            lines.add(String.format(ROW, JobId.format(job.job()), job.name(), state(job), of(job.map()),
                of(job.reduce()), job.map().running() + job.reduce().running(),
                job.map().failures() + job.reduce().failures(), seconds(job.ageMs()),
                job.ended() != Ended.RUNNING ? "-" : job.etaMs() < 0 ? "?" : seconds(job.etaMs())));
            if (!job.message().isEmpty()) {
                lines.add("  " + job.message());
            }
            if (jobs.size() == 1) {
                job.warnings().forEach(warning -> lines.add("  warning: " + warning));
                job.trace().lines().forEach(line -> lines.add("  " + line));
            }
        }
        return lines.stream().map(Printable::line).toList();
    }

    /** Returns the lines of the table of workers. */
    static List<String> workers(List<WorkerStatus> workers) {
        if (workers.isEmpty()) {
            return List.of(NO_WORKER);
        }
        final int width = workers.stream().mapToInt(worker -> worker.name().length()).reduce(16, Math::max);
        final String row = "%-" + width + "s %7s %6s %8s";
        final List<String> lines = new ArrayList<>();
        lines.add(String.format(row, "WORKER", "RUNNING", "FAILED", "SILENT"));
        for (final WorkerStatus worker : workers) {
            lines.add(String.format(row, worker.name(), worker.running(), worker.failed(), seconds(worker.silentMs())));
        }
        return List.copyOf(lines);
    }

    /** What {@code mr status --json} prints: an array, one object for each job, oldest first. */
    static String json(List<JobStatus> jobs) {
        return Printable.line(Json.write(jobs.stream().map(StatusText::fields).toList()));
    }

    private static Map<String, Object> fields(JobStatus job) {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("job", JobId.format(job.job()));
        fields.put("name", job.name());
        fields.put("state", state(job));
        fields.put("message", job.message());
        if (!job.trace().isEmpty()) {
            fields.put("trace", job.trace());
        }
        if (job.input().files() > 0) {
            fields.put("input", job.input());
        }
        fields.put("map", new Phase(job.map()));
        fields.put("reduce", new Phase(job.reduce()));
        fields.put("lostOutputs", job.losses());
        fields.put("workers", job.workers());
        fields.put("ageMs", job.ageMs());
        fields.put("etaMs", job.etaMs() < 0 ? null : job.etaMs());
        fields.put("skippedRecords", job.skipped());
        if (!job.warnings().isEmpty()) {
            fields.put("warnings", job.warnings());
        }
        fields.put("counters", job.counters().values());
        return fields;
    }

    /** Holds the JSON fields of a phase. */
    private record Phase(long tasks, long done, long running, long attempts, long failed, long bytes, long recordsIn,
                         long recordsOut, long skipped, Integer slowestTask, long slowestMs) {
        Phase(JobStatus.Phase phase) {
            this(phase.tasks(), phase.done(), phase.running(), phase.attempts(), phase.failures(), phase.bytes(),
                phase.recordsIn(), phase.recordsOut(), phase.skipped(),
                phase.slowestTask() < 0 ? null : phase.slowestTask(), phase.slowestMs());
        }
    }

    private static String state(JobStatus job) {
        return job.isPublishing() ? "publishing" : job.ended() == Ended.RUNNING
            ? job.map().isDone() ? "reducing" : "mapping" : job.ended().name().toLowerCase(Locale.ROOT);
    }

    private static String of(JobStatus.Phase phase) {
        return phase.done() + "/" + phase.tasks();
    }

    private static String seconds(long ms) {
        return ms / 1000 + "." + ms / 100 % 10 + "s";
    }
}
