package io.balsa.mapreduce.coordinator;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Says why a job of a service waits for a worker. Any thread. */
final class Waits {
    private static final String NONE = "waits for a worker, and the service has none; start one with 'mr worker'";
    private static final String BUSY = "waits for a worker, since all are busy with other jobs";
    private static final String OLDER = "waits for a newer worker, since all run an older version; upgrade them";
    private static final String RETRY = "waits for another worker to retry a task: ";
    /** Shorter waits are normal. */
    private static final long NOTABLE_NS = TimeUnit.SECONDS.toNanos(2);

    private final Workers workers;
    private final Retries retries;
    /** By job, since when all its unfinished tasks have been idle. */
    private volatile Map<Long, Long> idleSinceNs = Map.of();

    Waits(Workers workers, Retries retries) {
        this.workers = workers;
        this.retries = retries;
    }

    /** Notes which jobs stand still. The coordinator's thread calls it at each tick. */
    void update(Jobs jobs, long nowNs) {
        final Map<Long, Long> next = new HashMap<>();
        jobs.byOrder().values().stream().filter(Waits::isIdle)
            .forEach(job -> next.put(job.id(), idleSinceNs.getOrDefault(job.id(), nowNs)));
        idleSinceNs = next;
    }

    Optional<String> reason(JobState job, long nowNs) {
        if (!job.isRunning() || workers.areArriving()) {
            return Optional.empty();
        }
        final boolean stands = isIdle(job) && nowNs - idleSinceNs.getOrDefault(job.id(), nowNs) >= NOTABLE_NS;
        return retries.heldSince(job.id(), nowNs - NOTABLE_NS).map(RETRY::concat)
            .or(() -> stands ? lack(job) : Optional.empty());
    }

    private Optional<String> lack(JobState job) {
        if (workers.isEmpty()) {
            return Optional.of(NONE);
        }
        if (workers.areAllOlderThan(job)) {
            return Optional.of(OLDER);
        }
        return workers.areAllBusy() ? Optional.of(BUSY) : Optional.empty();
    }

    /** Returns whether a reason is a fixed text. */
    static boolean quotesNoJob(String reason) {
        return reason.equals(NONE) || reason.equals(BUSY);
    }

    private static boolean isIdle(JobState job) {
        return job.isRunning() && !job.isPublishing() && job.maps().running().isEmpty()
            && job.reduces().running().isEmpty();
    }
}
