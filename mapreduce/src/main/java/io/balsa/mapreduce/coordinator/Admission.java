package io.balsa.mapreduce.coordinator;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.CounterLimit;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.Request.Submit;
import io.balsa.raft.spi.Levels;

/**
 * Decides at the leader whether a job, or the result of a task, may enter the log. An entry that a state machine cannot
 * bear would stop every replica, again at each restart. Heaps differ, so the state machine itself cannot judge by them.
 * Any thread.
 */
final class Admission {
    private static final long MIB = 1 << 20;
    /** Bytes of heap, as histograms show them, with room for a few counters. */
    private static final long MAP_BYTES = 600;
    private static final long REDUCE_BYTES = 800;
    private static final long RUN_BYTES = 38;
    private static final long SPLIT_BYTES = 96;
    /** A job's reports may take so much however full the heap is. */
    private static final long SMALL_REPORTS = 16 << 10;

    private final long budget;
    /** Jobs on their way into the log, with their sizes. */
    private final Map<Long, Long> proposed = new HashMap<>();
    /** Results on their way into the log, with their sizes. */
    private final Map<AttemptId, Long> reporting = new HashMap<>();

    /** @param heap of this process; jobs may fill what the old generation has beside the process's own objects */
    Admission(long heap) {
        budget = Math.max(heap / 4, heap / 3 * 2 - 8 * MIB);
    }

    /** Returns what is wrong with a submission at any replica, in one line. */
    static Optional<String> mistake(Submit submit) {
        final JobSpec spec;
        try {
            spec = submit.spec().decode();
            CounterLimit.of(spec);
        } catch (InvalidJobException e) {
            return Optional.of(e.getMessage());
        }
        if (spec.reduces() != submit.reduces()) {
            return Optional.of("it asks for " + submit.reduces() + " reduces; give what its specification says");
        }
        if (submit.spec().plan().isPresent() ? !submit.splits().isEmpty()
            : spec.firstLevel() > Levels.FIRST || spec.followsHadoop()) {
            return Optional.of("its input is listed in the wrong format; submit it with this version of mr");
        }
        return submit.maxAttempts() < 1 ? Optional.of("no task of it may be tried; let it be tried once at least")
            : Optional.empty();
    }

    /** Returns the refusal of a job, or holds room for it until {@link #settled(long)}. */
    synchronized Optional<Answer> admit(Submit submit, Replica replica) {
        final Jobs jobs = replica.jobs(); // under the lock: a job leaves the proposed ones after it has come here
        if (jobs.find(submit.job()).isPresent() || proposed.containsKey(submit.job())) {
            return Optional.empty();
        }
        final long needed = bytes(submit, submit.maps());
        final long free = free(jobs);
        if (needed > free) {
            return Optional.of(new Answer.Refused("its " + submit.maps() + " maps and " + submit.reduces()
                + " reduces need " + Math.ceilDiv(needed, MIB) + " MiB of the coordinator's heap, which has "
                + Math.max(0, free / MIB) + " of " + budget / MIB + " MiB left for jobs; "
                + cure(needed, jobs) + "give fewer reduces, or a larger heap"));
        }
        proposed.put(submit.job(), needed);
        return Optional.empty();
    }

    /**
     * Returns why a job cannot keep this result, or holds room for it until {@link #settled(AttemptId)}. A job's
     * reports may take half of the room that would be free without them, so those of other jobs still fit.
     */
    synchronized Optional<String> admit(Request.Done done, Replica replica) {
        final Jobs jobs = replica.jobs();
        final AttemptId id = done.attempt();
        final Optional<JobState> found =
            jobs.find(id.job()).filter(job -> job.isRunning() && job.knows(id) && job.task(id).accepts(id.attempt()));
        if (found.isEmpty() || reporting.containsKey(id)) {
            return Optional.empty(); // it adds nothing to the state
        }
        final Optional<String> excess = Reports.excess(done, found.get());
        final long needed = Reports.bytes(done, found.get());
        if (excess.isPresent() || needed == 0) {
            return excess;
        }
        final long own = Reports.bytes(found.get()) + needed;
        if (own > SMALL_REPORTS && own > free(jobs) - needed) {
            return Optional.of("the job's counters, warnings and named outputs need " + Math.ceilDiv(own, 1024)
                + " KiB of the coordinator's heap, more than half of what is left for them; let tasks report less, "
                + "or give fewer tasks or a larger heap");
        }
        reporting.put(id, needed);
        return Optional.empty();
    }

    private long free(Jobs jobs) {
        return budget - proposed.values().stream().mapToLong(Long::longValue).sum()
            - reporting.values().stream().mapToLong(Long::longValue).sum()
            - jobs.byOrder().values().stream().mapToLong(Admission::bytes).sum();
    }

    /** Waiting helps only where ended jobs are forgotten, and those may keep an eighth of the budget. */
    private String cure(long needed, Jobs jobs) {
        return needed <= budget - Math.min(endedBytes(jobs), budget / 8) ? "wait for other jobs, " : "";
    }

    /** The job is in the state by now, or was turned away. */
    synchronized void settled(long job) {
        proposed.remove(job);
    }

    /** The result is in the state by now, or was turned away. */
    synchronized void settled(AttemptId attempt) {
        reporting.remove(attempt);
    }

    /** Tells whether jobs that have ended take room that new ones may need. */
    boolean isCrowdedByEnded(Jobs jobs) {
        return endedBytes(jobs) > budget / 8;
    }

    private static long endedBytes(Jobs jobs) {
        return jobs.byOrder().values().stream().filter(job -> !job.isRunning()).mapToLong(Admission::bytes).sum();
    }

    private static long bytes(JobState job) {
        return bytes(job.submit(), job.isRunning() ? job.maps().count() : job.maps().done()) + Reports.bytes(job);
    }

    /** @param withRuns how many maps have runs, or will have */
    private static long bytes(Submit submit, long withRuns) {
        final long split = submit.splits().isEmpty() ? 0 : SPLIT_BYTES + submit.splits().getLast().file().length();
        return submit.spec().bytes().length + submit.maps() * (MAP_BYTES + split) + submit.reduces() * REDUCE_BYTES
            + withRuns * submit.runsOfMap() * RUN_BYTES;
    }
}
