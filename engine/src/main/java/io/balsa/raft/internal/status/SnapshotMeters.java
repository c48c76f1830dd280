package io.balsa.raft.internal.status;

import io.balsa.raft.RaftMetrics;
import io.balsa.raft.spi.DurationRecorder;
import io.balsa.raft.spi.Durations;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import org.jspecify.annotations.Nullable;

/** Times the writing and restoring of snapshots, and reports both to Flight Recorder. Belongs to the loop. */
public final class SnapshotMeters {
    private final DurationRecorder written = new DurationRecorder();
    private final DurationRecorder restored = new DurationRecorder();
    private volatile @Nullable Restored lastRestored;

    /** Describes a restore that has succeeded. */
    public record Restored(Snapshot snapshot, long tookNs) {
    }

    public void written(Snapshot snapshot, long tookNs) {
        record(written, "write", snapshot, tookNs);
    }

    public void restored(Snapshot snapshot, long tookNs) {
        record(restored, "restore", snapshot, tookNs);
        lastRestored = new Restored(snapshot, tookNs);
    }

    /** Returns the last restore, or null before the first. Any thread may call it. */
    public @Nullable Restored lastRestored() {
        return lastRestored;
    }

    private static void record(DurationRecorder recorder, String action, Snapshot snapshot, long tookNs) {
        recorder.record(tookNs);
        if (FlightEvents.areWanted()) {
            FlightEvents.Snapshot.report(action, snapshot.index(), snapshot.length(), tookNs);
        }
    }

    public RaftMetrics.Disk read(boolean diskFull, Durations forces) {
        return new RaftMetrics.Disk(diskFull, forces, written.read(), restored.read());
    }
}
