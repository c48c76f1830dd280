package io.balsa.raft;

import io.balsa.raft.spi.DurationRecorder;
import io.balsa.raft.spi.Durations;
import io.balsa.raft.spi.SnapshotStore.Snapshot;

/** Times the writing and restoring of snapshots, and reports both to Flight Recorder. Belongs to the loop. */
final class SnapshotMeters {
    private final DurationRecorder written = new DurationRecorder();
    private final DurationRecorder restored = new DurationRecorder();

    void written(Snapshot snapshot, long tookNs) {
        record(written, "write", snapshot, tookNs);
    }

    void restored(Snapshot snapshot, long tookNs) {
        record(restored, "restore", snapshot, tookNs);
    }

    private static void record(DurationRecorder recorder, String action, Snapshot snapshot, long tookNs) {
        recorder.record(tookNs);
        if (FlightEvents.areWanted()) {
            FlightEvents.Snapshot.report(action, snapshot.index(), snapshot.length(), tookNs);
        }
    }

    RaftMetrics.Disk read(boolean diskFull, Durations forces) {
        return new RaftMetrics.Disk(diskFull, forces, written.read(), restored.read());
    }
}
