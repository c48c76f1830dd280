package io.balsa.mapreduce.coordinator;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.JobId;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.TaskKind;
import io.balsa.raft.shared.GuardedLogger;

/**
 * Keeps a failed task for another worker, so that one bad worker fails no job. Any thread.
 *
 * <p>Workers take turns: a task is due at the live workers on which it has failed least often. The state machine would
 * give an idle task to any worker. So the leader holds the failure back, and the attempt runs on in the state. When a
 * worker asks at which the task is due, the leader logs a {@link Request.ClaimBackup}, which names the task, and then
 * the failure. Meanwhile the first worker serves other tasks and jobs.
 *
 * <ul>
 * <li>A held failure dies with its leader. The attempt's lease then runs out, which costs the task no attempt.
 * <li>After an expiry a worker may get a task out of turn. Its failure is logged as an expiry too.
 * <li>A failure in turn always counts, so a task that fails everywhere ends its job.
 * <li>A worker without the shared volume misses every map's output, so a second worker must confirm a loss.
 * <li>Once turns {@link TaskFailures#isRotationFutile are futile}, every failure counts and every loss is believed.
 * </ul>
 */
final class Retries {
    /** A worker with so many held failures gets only the tasks at which others have failed. */
    static final int MAX_HELD = 256;
    private static final int MAX_TASKS = 4096;
    /** A held failure never ends its job, so it keeps only a line for the status. */
    private static final int MAX_LINE = 500;

    private final Workers workers;
    private final Map<AttemptId, Held> held = new TreeMap<>();
    /** By {@link #taskOf}, the oldest failure first. */
    private final SequencedMap<AttemptId, TaskFailures> historyByTask = new LinkedHashMap<>();

    /**
     * Describes an attempt that has failed, and still runs in the state.
     *
     * @param loss   whether it could not read a map's output
     * @param counts whether it spends one of the task's attempts
     */
    private record Held(AttemptId id, long worker, TaskFailures history, boolean loss, boolean counts, String line,
                        long sinceNs) {
        Request.Command entry() {
            return counts ? new Request.TaskFailed(id, worker, line) : new Request.Expire(id);
        }
    }

    /** Holds the two entries that move a task to another worker, in their order. */
    record Move(Request.ClaimBackup claim, Request.Command failure) {
    }

    Retries(Workers workers) {
        this.workers = workers;
    }

    /** Returns what to log for a failure, or nothing if the task now waits for another worker. */
    synchronized Optional<Request.Command> failed(Request.TaskFailed failed, Jobs jobs, long nowNs) {
        final AttemptId id = failed.attempt();
        final JobState job = jobs.withAttempt(id).orElse(null);
        if (job == null || held.containsKey(id)) {
            return job == null ? Optional.of(failed) : Optional.empty();
        }
        if (job.isEndedBy(failed)) {
            return Optional.of(failed);
        }
        final long worker = workerOf(id, job);
        final TaskFailures history = count(id, job, nowNs);
        final String message = signed(failed.message(), worker);
        final boolean inTurn = history.isRotationFutile()
            || !mayHaveFewer(job, history, history.failuresOn(worker) - 1);
        final Held failure = new Held(id, worker, history, false, inTurn, firstLine(message), nowNs);
        return hold(failure, job) ? Optional.empty()
            : Optional.of(inTurn ? new Request.TaskFailed(id, failed.worker(), message).shortened() : failure.entry());
    }

    /** Returns what to log for a map's output that is reported lost, or nothing if another worker is to look. */
    synchronized Optional<Request.Command> lost(Request.RunLost lost, Jobs jobs, long nowNs) {
        final AttemptId id = lost.reduce();
        final JobState job = jobs.withAttempt(id).orElse(null);
        if (job == null || held.containsKey(id)) {
            return job == null ? Optional.of(lost) : Optional.empty();
        }
        final long worker = workerOf(id, job);
        final TaskFailures history = count(id, job, nowNs);
        final String message = signed(lost.message(), worker);
        if (history.confirmsLoss(worker) || history.isRotationFutile() || !mayHaveOther(job, worker)) {
            return Optional.of(new Request.RunLost(id, lost.map(), lost.mapAttempt(), message));
        }
        final Held failure = new Held(id, worker, history, true, false, firstLine(message), nowNs);
        return hold(failure, job) ? Optional.empty() : Optional.of(failure.entry());
    }

    private TaskFailures count(AttemptId id, JobState job, long nowNs) {
        final TaskFailures history = historyByTask.computeIfAbsent(taskOf(id),
            unseen -> new TaskFailures(job.task(id), workers));
        historyByTask.putLast(taskOf(id), history);
        if (historyByTask.size() > MAX_TASKS) {
            historyByTask.pollFirstEntry();
        }
        final long worker = workerOf(id, job);
        if (history.add(id.attempt(), worker)) {
            workers.countFailure(worker, nowNs);
            workers.toldName(worker).ifPresent(name -> GuardedLogger.of(Retries.class).log(System.Logger.Level.WARNING,
                "attempt " + id.attempt() + " at " + (id.kind() == TaskKind.MAP ? "map " : "reduce ") + id.task()
                    + " of job " + JobId.format(id.job()) + " has failed on worker " + name + "; its log says why"));
        }
        return history;
    }

    private boolean hold(Held failure, JobState job) {
        final boolean waits = waits(failure, job);
        if (waits) {
            held.put(failure.id, failure);
        }
        return waits;
    }

    private boolean waits(Held failure, JobState job) {
        final Task task = job.task(failure.id);
        final boolean endsJob = failure.counts && task.failures() + 1 >= job.submit().maxAttempts();
        if (endsJob || task.running().size() > 1 || !job.canRun(failure.id.kind())) {
            return false;
        }
        return failure.loss ? mayHaveOther(job, failure.worker)
            : mayHaveFewer(job, failure.history, failure.history.failuresOn(failure.worker));
    }

    private boolean mayHaveOther(JobState job, long worker) {
        return workers.areArriving() || workers.any(job, other -> other != worker);
    }

    /** Tells whether a worker may be alive on which the task has failed fewer times than this. */
    private boolean mayHaveFewer(JobState job, TaskFailures history, int failures) {
        return failures > 0
            && (workers.areArriving() || workers.any(job, other -> history.failuresOn(other) < failures));
    }

    /** Finds a task that waits for the worker that claims. The caller must log the move. */
    synchronized Optional<Move> take(Request.Claim claim, Jobs jobs) {
        if (held.isEmpty() || claim.number() <= jobs.lastClaim(claim.claimant())) {
            return Optional.empty();
        }
        final Optional<Held> due = held.values().stream().filter(each -> isDue(each, claim, jobs)).findFirst();
        due.ifPresent(failure -> held.remove(failure.id));
        return due.map(failure -> new Move(new Request.ClaimBackup(claim.claimant(), claim.number(), failure.id.job(),
            failure.id.kind(), failure.id.task()), failure.entry()));
    }

    private boolean isDue(Held failure, Request.Claim claim, Jobs jobs) {
        final long worker = claim.claimant().worker();
        return worker != failure.worker && jobs.withAttempt(failure.id).filter(job -> job.suits(claim)
            && (failure.loss || !mayHaveFewer(job, failure.history, failure.history.failuresOn(worker)))).isPresent();
    }

    /** Tells whether a worker may get idle tasks. */
    synchronized boolean hasRoom(long worker) {
        return held.size() < MAX_HELD
            || held.values().stream().filter(each -> each.worker == worker).count() < MAX_HELD;
    }

    /** Tells whether this attempt's task is known to have failed on a worker. */
    synchronized boolean hasFailed(AttemptId id, long worker) {
        final TaskFailures history = historyByTask.get(taskOf(id));
        return history != null && history.failuresOn(worker) > 0;
    }

    /** Forgets all, since another coordinator leads. */
    synchronized void clear() {
        held.clear();
        historyByTask.clear();
    }

    /** Forgets what has ended, and returns the failures whose wait is over. The caller must log them. */
    synchronized List<Request.Command> release(Supplier<Jobs> state) {
        final Jobs jobs = state.get(); // under the lock, so that it has the attempt of every held failure
        historyByTask.keySet().removeIf(id -> jobs.find(id.job())
            .filter(job -> job.isRunning() && job.knows(id) && !job.task(id).isDone()).isEmpty());
        final List<Request.Command> entries = new ArrayList<>();
        for (final Held failure : List.copyOf(held.values())) {
            final Optional<JobState> job = jobs.withAttempt(failure.id);
            if (job.isEmpty() || !waits(failure, job.get())) {
                held.remove(failure.id);
                job.ifPresent(running -> entries.add(failure.entry()));
            }
        }
        return entries;
    }

    /** Returns the state as it would be with the held failures, for leases and the status. */
    synchronized Jobs appliedTo(Jobs logged) {
        Jobs jobs = logged;
        for (final Held failure : held.values()) {
            final AttemptId id = failure.id;
            final JobState job = jobs.withAttempt(id).orElse(null);
            if (job != null) {
                final Task task = job.task(id);
                jobs = jobs.with(job.with(id.kind(), id.task(),
                    failure.counts ? task.failed(id.attempt(), failure.worker) : task.without(id.attempt())));
            }
        }
        return jobs;
    }

    /** Returns the line of a job's failure that has been held since the given time, or longer. */
    synchronized Optional<String> heldSince(long job, long thenNs) {
        return held.values().stream().filter(each -> each.id.job() == job && thenNs - each.sinceNs >= 0)
            .map(Held::line).findFirst();
    }

    /** Adds the worker's name to the first line. */
    private String signed(String message, long worker) {
        final int end = (message + "\n").indexOf('\n');
        return workers.toldName(worker)
            .map(name -> message.substring(0, end) + " (on worker " + name + ")" + message.substring(end))
            .orElse(message);
    }

    /** Cuts a long line in the middle, since the task stands at its start and the worker at its end. */
    private static String firstLine(String message) {
        // Clients log this line, and it may quote a command's stderr.
        final String line = message.lines().findFirst().orElse("").replaceAll("[\\p{Cc}\\p{Cf}]", " ");
        return line.length() <= MAX_LINE ? line
            : line.substring(0, MAX_LINE / 2) + "..." + line.substring(line.length() - MAX_LINE / 2);
    }

    private static long workerOf(AttemptId id, JobState job) {
        return job.task(id).running(id.attempt()).orElseThrow().claimant().worker();
    }

    private static AttemptId taskOf(AttemptId id) {
        return new AttemptId(id.job(), id.kind(), id.task(), 0);
    }
}
