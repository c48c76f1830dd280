package io.balsa.mapreduce.coordinator;

import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.TaskKind;
import io.balsa.mapreduce.wire.WorkerStatus;

/** Lists the live workers: those that have lately asked the leader or held a lease. It is unreplicated. Any thread. */
final class Workers {
    /** A worker asks at least once a second. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(5);
    /** A worker that neither has nor claims a task for so long is stuck, as on a disk that hangs. */
    private static final long STUCK_NS = TimeUnit.MINUTES.toNanos(1);
    /** How long workers take to find a new leader. */
    private static final long ARRIVAL_NS = TimeUnit.SECONDS.toNanos(3);
    /** A longer gap between two updates is a pause of this process. */
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /** By id, the least recently used first. */
    private final SequencedMap<Long, Known> known = new LinkedHashMap<>();
    private long beganNs;
    private long updatedNs;
    private boolean arriving;

    private static final class Known {
        private final long firstNs;
        private String name = "";
        private Optional<Request.Claim> claim = Optional.empty();
        private long heardNs;
        private long aliveNs;
        /** When it last had or claimed a task. */
        private long activeNs;
        private int running;
        private int failed;

        Known(long nowNs) {
            firstNs = nowNs;
            heardNs = nowNs;
            activeNs = nowNs;
        }
    }

    /** Begins a term as leader. After the first term, workers may still be asking the former leader. */
    synchronized void begin(long term, long nowNs) {
        arriving = term > 1;
        beganNs = nowNs;
        updatedNs = nowNs;
    }

    synchronized void heard(Request.Claim claim, long nowNs) {
        final Known worker = alive(claim.claimant().worker(), nowNs);
        worker.heardNs = nowNs;
        worker.activeNs = nowNs;
        worker.claim = Optional.of(claim);
    }

    synchronized void heard(Request.Renew renew, long nowNs) {
        final Known worker = alive(renew.worker(), nowNs);
        worker.heardNs = nowNs;
        worker.name = renew.name();
    }

    synchronized void countFailure(long id, long nowNs) {
        alive(id, nowNs).failed++;
    }

    private Known alive(long id, long nowNs) {
        final Known worker = known.computeIfAbsent(id, unseen -> new Known(nowNs));
        worker.aliveNs = nowNs;
        known.putLast(id, worker);
        if (known.size() > Jobs.MAX_CLAIMANTS) {
            known.pollFirstEntry();
        }
        return worker;
    }

    /** Counts each worker's tasks, and forgets the silent workers. The leader calls it at each tick. */
    synchronized void update(Jobs jobs, long nowNs) {
        final boolean paused = nowNs - updatedNs > PAUSE_NS;
        if (paused) {
            known.values().forEach(worker -> worker.aliveNs = nowNs);
        }
        updatedNs = nowNs;
        arriving &= nowNs - beganNs < ARRIVAL_NS;
        known.values().forEach(worker -> worker.running = 0);
        jobs.byOrder().values().stream().filter(JobState::isRunning).forEach(job -> countTasks(job, nowNs));
        known.values().stream().filter(each -> paused || each.running > 0).forEach(each -> each.activeNs = nowNs);
        known.values().removeIf(worker -> nowNs - worker.aliveNs >= SILENCE_NS);
    }

    private void countTasks(JobState job, long nowNs) {
        for (final TaskKind kind : TaskKind.values()) {
            for (final int number : job.tasks(kind).running()) {
                job.tasks(kind).get(number).running().forEach(each -> alive(each.claimant().worker(), nowNs).running++);
            }
        }
    }

    /** Tells whether live workers may be missing from the list, since this leader is new. */
    synchronized boolean areArriving() {
        return arriving;
    }

    /** Tells whether a worker that can run the job passes a test. Until it claims a task, a worker suits every job. */
    synchronized boolean any(JobState job, LongPredicate test) {
        return known.entrySet().stream().filter(each -> updatedNs - each.getValue().activeNs < STUCK_NS)
            .anyMatch(each -> test.test(each.getKey()) && each.getValue().claim.map(job::suits).orElse(true));
    }

    /** Tells whether two workers may have run at the same time, so that neither has replaced the other. */
    synchronized boolean overlap(long oneId, long otherId) {
        final Known one = known.get(oneId);
        final Known other = known.get(otherId);
        return one != null && other != null && outlives(one, other.firstNs) && outlives(other, one.firstNs);
    }

    /** A worker replaces itself only when its tasks have ended. */
    private static boolean outlives(Known worker, long thenNs) {
        return worker.running > 0 || worker.heardNs - thenNs > 0;
    }

    synchronized boolean isEmpty() {
        return known.isEmpty();
    }

    synchronized boolean areAllOlderThan(JobState job) {
        return known.values().stream().noneMatch(worker -> worker.claim.map(job::suits).orElse(true));
    }

    synchronized boolean areAllBusy() {
        return known.values().stream().allMatch(worker -> worker.running > 0);
    }

    /** Returns the name that a worker has told; one in this process tells none. */
    synchronized Optional<String> toldName(long id) {
        return Optional.ofNullable(known.get(id)).map(worker -> worker.name).filter(name -> !name.isEmpty());
    }

    String nameOrId(long id) {
        return toldName(id).orElseGet(() -> HexFormat.of().toHexDigits(id));
    }

    /** Returns all, by name. */
    synchronized List<WorkerStatus> list(long nowNs) {
        return known.entrySet().stream().map(each -> status(each, nowNs))
            .sorted(Comparator.comparing(WorkerStatus::name)).toList();
    }

    private WorkerStatus status(Map.Entry<Long, Known> entry, long nowNs) {
        final Known worker = entry.getValue();
        return new WorkerStatus(nameOrId(entry.getKey()), worker.running, worker.failed,
            TimeUnit.NANOSECONDS.toMillis(Math.max(0, nowNs - worker.heardNs)));
    }
}
