package io.balsa.mapreduce.coordinator;

import java.util.concurrent.TimeUnit;

import io.balsa.raft.RaftStatus;

/**
 * Repeats a failed snapshot at intervals. The engine waits for the log to grow, so an idle coordinator would report the
 * failure long after its cure. For one thread.
 */
final class SnapshotRetry {
    static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(30);

    private final Runnable takeSnapshot;
    private boolean isWaiting;
    private long dueNs;

    SnapshotRetry(Runnable takeSnapshot) {
        this.takeSnapshot = takeSnapshot;
    }

    void poll(RaftStatus.Snapshots snapshots, long nowNs) {
        if (snapshots.failure().isEmpty() || snapshots.writing()) {
            isWaiting = false;
        } else if (!isWaiting) {
            isWaiting = true;
            dueNs = nowNs + PAUSE_NS;
        } else if (nowNs - dueNs >= 0) {
            isWaiting = false;
            takeSnapshot.run();
        }
    }
}
