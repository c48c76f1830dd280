package io.balsa.client.internal.admin;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Keeps the jobs of one group at one member, so that a repeated request begins nothing. Each job has one waiting
 * request at most. Any thread.
 */
final class Jobs {
    /** A client asks after each election timeout, so the job that was asked for least recently is forgotten. */
    static final int MAX_JOBS = 64;

    private final SequencedMap<Long, Job> jobs = new LinkedHashMap<>();

    private static final class Job {
        private CompletableFuture<JobAnswer> waiting = new CompletableFuture<>();
        private JobAnswer answer = JobAnswer.PENDING;

        synchronized CompletableFuture<JobAnswer> await() {
            waiting.complete(answer);
            waiting = answer.verdict() == JobAnswer.Verdict.PENDING ? new CompletableFuture<>()
                : CompletableFuture.completedFuture(answer);
            return waiting;
        }

        synchronized void end(JobAnswer last) {
            answer = last;
            waiting.complete(last);
        }
    }

    /** Begins the job unless it is known. The future completes when it ends, or when the next request comes. */
    synchronized CompletableFuture<JobAnswer> await(long id, Supplier<CompletableFuture<JobAnswer>> begin) {
        Job job = jobs.get(id);
        if (job == null) {
            job = begun(begin.get());
        }
        jobs.putLast(id, job);
        if (jobs.size() > MAX_JOBS) {
            jobs.pollFirstEntry();
        }
        return job.await();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the action takes both outcomes
    private static Job begun(CompletableFuture<JobAnswer> work) {
        final Job job = new Job();
        work.whenComplete((answer, thrown) -> job.end(thrown == null ? answer : JobAnswer.failed(thrown)));
        return job;
    }
}
