package io.balsa.raft.internal;

import io.balsa.raft.internal.status.SnapshotMeters;
import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import org.jspecify.annotations.Nullable;

/** Logs when a member begins and ends to restore a snapshot, since it applies and serves nothing in between. */
final class RestoreLines {
    /**
     * A shorter snapshot is logged at {@code DEBUG} if its restore is routine: a host's start restores one for each of
     * its groups, and each start of a young group its first state.
     */
    static final long LEAST_ROUTINE_BYTES = 16 << 20;

    private final NodeLog log;
    private long begunIndex = -1;
    private long endedIndex = -1;

    RestoreLines(NodeLog log) {
        this.log = log;
    }

    /** Logs what is new of the last restore that has {@code ended}, and of the last that has {@code begun}. */
    synchronized void poll(SnapshotMeters.@Nullable Restored ended, @Nullable Snapshot begun, boolean isRoutine) {
        if (ended != null && ended.snapshot().index() > endedIndex) {
            endedIndex = ended.snapshot().index();
            logBeginning(ended.snapshot(), isRoutine);
            log("has restored the snapshot of entry " + endedIndex + " in " + ended.tookNs() / 1_000_000 + " ms",
                ended.snapshot(), isRoutine);
        }
        if (begun != null) {
            logBeginning(begun, isRoutine);
        }
    }

    private void logBeginning(Snapshot snapshot, boolean isRoutine) {
        if (snapshot.index() > begunIndex) {
            begunIndex = snapshot.index();
            log("restores the snapshot of entry " + begunIndex + ", which has " + snapshot.length() + " bytes",
                snapshot, isRoutine);
        }
    }

    private void log(String line, Snapshot snapshot, boolean isRoutine) {
        if (!isRoutine || snapshot.length() >= LEAST_ROUTINE_BYTES) {
            log.info(line);
        } else if (log.showsDebug()) { // a line that nobody sees would take room in the queue that all groups share
            log.debug(line);
        }
    }
}
