package io.balsa.mapreduce.data;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.internal.JobCode;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.raft.shared.ThreadGuard;
import org.agrona.LangUtil;

/**
 * Keeps a job's classes loaded between its tasks in this process. A worker gets no word of a job's end, but the job's
 * jars are removed then. Jars that stay, as on Spark, are closed after a long time without a task.
 */
final class KeptCode {
    private static final Duration LOOK = Duration.ofSeconds(1);
    private static final Duration MAX_IDLE = Duration.ofMinutes(30);
    private static final Map<Key, KeptCode> KEPT = new ConcurrentHashMap<>();

    private record Key(long job, List<String> jars) {
    }

    private final Key key;
    /** Not a monitor: the job's constructors run under it, and a waiting task would keep its carrier. */
    private final ReentrantLock loading = new ReentrantLock();
    private volatile JobCode code;
    // Changed only while the map computes this entry.
    private int tasks;
    private long idleSinceNs;

    private KeptCode(Key key) {
        this.key = key;
    }

    /** Counts a task as a user of the job's classes, until it calls {@link #release}. */
    static KeptCode acquire(long job, JobSpec spec) {
        return KEPT.compute(new Key(job, spec.jars()), (key, known) -> {
            final KeptCode kept = known == null ? new KeptCode(key) : known;
            if (known == null) {
                Thread.ofPlatform().daemon().name("mr-jars").inheritInheritableThreadLocals(false)
                    .start(ThreadGuard.resuming(kept::closeWhenUnused, LangUtil::rethrowUnchecked));
            }
            kept.tasks++;
            return kept;
        });
    }

    /** @throws InvalidJobException if the classes cannot be loaded; the next task tries again */
    JobCode code(JobSpec spec) throws InterruptedException {
        loading.lockInterruptibly();
        try {
            if (code == null) {
                code = JobCode.load(spec);
            }
            return code;
        } finally {
            loading.unlock();
        }
    }

    void release() {
        KEPT.compute(key, (same, kept) -> {
            tasks--;
            idleSinceNs = System.nanoTime();
            return kept;
        });
    }

    private void closeWhenUnused() {
        try {
            do {
                Thread.sleep(LOOK);
            } while (equals(KEPT.get(key)) && !forgetIfUnused()); // a resumed run must not remove a successor
        } catch (final InterruptedException e) {
            return; // the process is ending
        }
        if (code != null) {
            code.close();
        }
    }

    private boolean forgetIfUnused() {
        final boolean ended = Files.notExists(Path.of(key.jars().getFirst()));
        return KEPT.compute(key,
            (same, kept) -> tasks == 0 && (ended || System.nanoTime() - idleSinceNs > MAX_IDLE.toNanos()) ? null
                : kept) == null;
    }
}
