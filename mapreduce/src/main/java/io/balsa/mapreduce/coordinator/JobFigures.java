package io.balsa.mapreduce.coordinator;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobId;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.wire.WorkerStatus;
import io.balsa.monitor.MetricSink;
import io.balsa.monitor.shared.JobProgress;
import io.balsa.monitor.shared.WorkerLoad;

/** Describes a coordinator's jobs and workers for its page and its metrics. Any thread. */
record JobFigures(Supplier<List<JobStatus>> jobs, Supplier<Optional<List<WorkerStatus>>> workers) {
    Optional<List<WorkerLoad>> loads() {
        return workers.get().map(all -> all.stream()
            .map(each -> new WorkerLoad(each.name(), each.running(), each.failed(), each.silentMs())).toList());
    }

    List<JobProgress> progress() {
        return jobs.get().stream().map(job -> new JobProgress(JobId.format(job.job()), job.name(), name(job.ended()),
            message(job), job.ageMs(), job.etaMs(), List.of(phase("Map", job.map()), phase("Reduce", job.reduce()))))
            .toList();
    }

    /** A failure's text may quote input lines and commands, and the page needs no key. */
    private static String message(JobStatus job) {
        return job.message().isEmpty() || (job.ended() == Ended.RUNNING && Waits.quotesNoJob(job.message()))
            ? job.message()
            : (job.ended() == Ended.RUNNING ? "waits to retry a task; " : "") + "'mr status " + JobId.format(job.job())
                + "' says why";
    }

    private static JobProgress.Phase phase(String name, JobStatus.Phase phase) {
        return new JobProgress.Phase(name, phase.tasks(), phase.done(), phase.running(), phase.failures());
    }

    void collect(MetricSink sink) {
        final List<JobStatus> all = jobs.get();
        for (final Ended state : Ended.values()) {
            sink.gauge("mapreduce_jobs", "Jobs that the coordinator remembers.",
                all.stream().filter(job -> job.ended() == state).count(), "state", name(state));
        }
        final List<JobStatus> running = all.stream().filter(job -> job.ended() == Ended.RUNNING).toList();
        tasks(sink, "map", running.stream().map(JobStatus::map).toList());
        tasks(sink, "reduce", running.stream().map(JobStatus::reduce).toList());
    }

    private static void tasks(MetricSink sink, String phase, List<JobStatus.Phase> ofJobs) {
        final int done = ofJobs.stream().mapToInt(JobStatus.Phase::done).sum();
        final int running = ofJobs.stream().mapToInt(JobStatus.Phase::running).sum();
        final int waiting = ofJobs.stream().mapToInt(JobStatus.Phase::tasks).sum() - done - running;
        Map.of("waiting", waiting, "running", running, "done", done).forEach((state, count) -> sink
            .gauge("mapreduce_tasks", "Tasks of the running jobs.", count, "phase", phase, "state", state));
    }

    private static String name(Ended state) {
        return state.name().toLowerCase(Locale.ROOT);
    }
}
