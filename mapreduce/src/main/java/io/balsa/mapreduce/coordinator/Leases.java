package io.balsa.mapreduce.coordinator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.TaskKind;

/**
 * The leader's clocks: until when each worker's word is believed, and how long attempts take. None of it is replicated.
 * A new leader knows no lease, so it gives each attempt a whole one, in which its worker says that it still runs: no
 * task is handed out again because a leader has died. Any thread.
 */
final class Leases {
    private static final long LEAST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final long leaseNs;
    /** Longer between two looks, and this process was stopped, not the workers. */
    private final long pauseNs;
    private final Map<AttemptId, Lease> leases = new TreeMap<>();
    private final Map<Phase, Durations> durations = new HashMap<>();
    private long lookedNs;
    private boolean looked;

    /** @param startNs when it was first seen */
    private record Lease(long startNs, long deadlineNs) {
    }

    private record Phase(long job, TaskKind kind) {
    }

    private record Durations(long count, long sumNs) {
        Durations plus(long tookNs) {
            return new Durations(count + 1, sumNs + tookNs);
        }
    }

    Leases(Duration lease) {
        leaseNs = lease.toNanos();
        pauseNs = Math.max(leaseNs / 10, LEAST_PAUSE_NS);
    }

    /** Forgets all: this process did not lead until now. */
    synchronized void begin() {
        leases.clear();
        durations.clear();
        looked = false;
    }

    /** An attempt is handed out now, or was before and its worker is told again. */
    synchronized void begin(AttemptId id, long nowNs) {
        leaseOf(id, nowNs);
    }

    /** Returns the attempt's lease, which begins now if it has none. */
    private Lease leaseOf(AttemptId id, long nowNs) {
        return leases.computeIfAbsent(id, unseen -> new Lease(nowNs, nowNs + leaseNs));
    }

    /** Looks at all attempts under way; to be called often. @return those whose lease has run out */
    synchronized List<AttemptId> overdue(Jobs jobs, long nowNs) {
        shiftAfterPause(nowNs);
        dropEnded(jobs, nowNs);
        final List<AttemptId> overdue = new ArrayList<>();
        for (final JobState job : jobs.byOrder().values()) {
            if (job.isRunning()) {
                for (final TaskKind kind : TaskKind.values()) {
                    lookAt(job, kind, nowNs, overdue);
                }
            }
        }
        return overdue;
    }

    /**
     * Extends the leases of attempts whose worker lives. A renewal uses no lambda: it first runs beside a task, and a
     * lambda whose first use meets a full heap can fail for the rest of the JVM's life.
     */
    synchronized void renew(List<AttemptId> running, Jobs jobs, long nowNs) {
        for (final AttemptId id : running) {
            final Optional<JobState> job = jobs.find(id.job());
            final Lease lease = leases.get(id);
            if (lease != null && (job.isEmpty() || !job.get().submit().flags().fixedLease())) {
                leases.put(id, new Lease(lease.startNs, nowNs + leaseNs));
            }
        }
    }

    /** How long this attempt has been running, as far as known here. */
    synchronized long ageNs(AttemptId id, long nowNs) {
        final Lease lease = leases.get(id);
        return lease == null ? 0 : nowNs - lease.startNs;
    }

    /** How long attempts of this phase took that won, on average; empty while none has. */
    synchronized OptionalLong averageNs(long job, TaskKind kind) {
        final Durations took = durations.get(new Phase(job, kind));
        return took == null ? OptionalLong.empty() : OptionalLong.of(took.sumNs / took.count);
    }

    private void shiftAfterPause(long nowNs) {
        final long gapNs = nowNs - lookedNs;
        if (looked && gapNs > pauseNs) {
            for (final Map.Entry<AttemptId, Lease> entry : leases.entrySet()) { // no lambda, as in renew
                entry.setValue(new Lease(entry.getValue().startNs, entry.getValue().deadlineNs + gapNs));
            }
        }
        lookedNs = nowNs;
        looked = true;
    }

    private void dropEnded(Jobs jobs, long nowNs) {
        for (final Iterator<Map.Entry<AttemptId, Lease>> all = leases.entrySet().iterator(); all.hasNext();) {
            final Map.Entry<AttemptId, Lease> entry = all.next();
            final AttemptId id = entry.getKey();
            final JobState job = runningJob(jobs, id.job());
            // An attempt beyond the last one issued is newer than what we look at.
            if (job == null
                || (id.attempt() <= job.task(id).issued() && job.task(id).running(id.attempt()).isEmpty())) {
                all.remove();
                if (job != null && job.task(id).isWonBy(id)) {
                    durations.compute(new Phase(id.job(), id.kind()),
                        (same, took) -> (took == null ? new Durations(0, 0) : took)
                            .plus(nowNs - entry.getValue().startNs));
                }
            }
        }
        durations.keySet().removeIf(phase -> runningJob(jobs, phase.job) == null);
    }

    /** Returns the job, or null unless it runs. It uses no lambda, for the reason given at {@link #renew}. */
    private static JobState runningJob(Jobs jobs, long id) {
        final JobState job = jobs.find(id).orElse(null);
        return job != null && job.isRunning() ? job : null;
    }

    private void lookAt(JobState job, TaskKind kind, long nowNs, List<AttemptId> overdue) {
        for (final int number : job.tasks(kind).running()) {
            for (final Attempt attempt : job.tasks(kind).get(number).running()) {
                final AttemptId id = new AttemptId(job.id(), kind, number, attempt.number());
                if (nowNs - leaseOf(id, nowNs).deadlineNs >= 0) {
                    overdue.add(id);
                }
            }
        }
    }
}
