package io.balsa.raft.internal;

import io.balsa.raft.internal.status.SnapshotMeters;
import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import org.jspecify.annotations.Nullable;

/** Logs when a member begins and ends to restore a snapshot, since it applies and serves nothing in between. */
final class RestoreLines {
    /** A host logs shorter snapshots at {@code DEBUG}, since its start restores one for each of its groups. */
    static final long LEAST_HOSTED_BYTES = 16 << 20;

    private final NodeLog log;
    private long begunIndex = -1;
    private long endedIndex = -1;

    RestoreLines(NodeLog log) {
        this.log = log;
    }

    /** Logs what is new of the last restore that has {@code ended}, and of the last that has {@code begun}. */
    synchronized void poll(SnapshotMeters.@Nullable Restored ended, @Nullable Snapshot begun, boolean isHosted) {
        if (ended != null && ended.snapshot().index() > endedIndex) {
            endedIndex = ended.snapshot().index();
            logBeginning(ended.snapshot(), isHosted);
            log("has restored the snapshot of entry " + endedIndex + " in " + ended.tookNs() / 1_000_000 + " ms",
                ended.snapshot(), isHosted);
        }
        if (begun != null) {
            logBeginning(begun, isHosted);
        }
    }

    private void logBeginning(Snapshot snapshot, boolean isHosted) {
        if (snapshot.index() > begunIndex) {
            begunIndex = snapshot.index();
            log("restores the snapshot of entry " + begunIndex + ", which has " + snapshot.length() + " bytes",
                snapshot, isHosted);
        }
    }

    private void log(String line, Snapshot snapshot, boolean isHosted) {
        if (!isHosted || snapshot.length() >= LEAST_HOSTED_BYTES) {
            log.info(line);
        } else if (log.showsDebug()) { // a line that nobody sees would take room in the queue that all groups share
            log.debug(line);
        }
    }
}
