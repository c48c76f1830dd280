package io.balsa.raft.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.ResourceBundle;

import io.balsa.raft.internal.status.SnapshotMeters.Restored;
import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import org.junit.jupiter.api.Test;

class RestoreLinesTest {
    private final List<String> shown = new ArrayList<>();
    private boolean showsDebug;
    private final RestoreLines lines = new RestoreLines(new NodeLog(new System.Logger() {
        @Override
        public String getName() {
            return "test";
        }

        @Override
        public boolean isLoggable(Level level) {
            return level != Level.DEBUG || showsDebug;
        }

        @Override
        public void log(Level level, ResourceBundle bundle, String message, Throwable thrown) {
            shown.add(level + " " + message.replaceFirst(" the snapshot of entry (\\d+).*", " $1"));
        }

        @Override
        public void log(Level level, ResourceBundle bundle, String format, Object... values) {
            log(level, bundle, format, (Throwable) null);
        }
    }, "a"));

    private void restore(long index, long bytes, boolean isHosted) {
        final Snapshot snapshot = new Snapshot(index, 1, 0, 0, bytes);
        lines.poll(new Restored(snapshot, 0), snapshot, isHosted);
    }

    @Test
    void aRestoreBetweenTwoPollsHasBothLinesBeforeTheNextOne() {
        lines.poll(new Restored(new Snapshot(5, 1, 0, 0, 1), 0), new Snapshot(9, 1, 0, 0, 1), false);
        restore(9, 1, false);
        restore(9, 1, false);
        assertEquals(List.of("INFO a: restores 5", "INFO a: has restored 5", "INFO a: restores 9",
            "INFO a: has restored 9"), shown);
    }

    @Test
    void aHostLogsShortSnapshotsOnlyAtDebug() {
        restore(1, RestoreLines.LEAST_ROUTINE_BYTES - 1, true);
        restore(2, RestoreLines.LEAST_ROUTINE_BYTES, true);
        showsDebug = true;
        restore(3, 1, true);
        assertEquals(List.of("INFO a: restores 2", "INFO a: has restored 2", "DEBUG a: restores 3",
            "DEBUG a: has restored 3"), shown);
    }
}
