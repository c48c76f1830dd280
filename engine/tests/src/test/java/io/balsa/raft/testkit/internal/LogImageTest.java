package io.balsa.raft.testkit.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.balsa.raft.spi.RaftLog;
import org.junit.jupiter.api.Test;

/** Checks that a log which is reset to a snapshot holds the entries that lead to it, whatever it held before. */
final class LogImageTest {
    private final LogImage image = new LogImage();
    private final LogEntry shared = after(null, 1, 10);

    private static LogEntry after(LogEntry previous, long term, int count) {
        LogEntry last = previous;
        for (int i = 0; i < count; i++) {
            last = new LogEntry(last, term, RaftLog.NO_OP, new byte[0], 0);
        }
        return last;
    }

    private void assertResetsTo(LogEntry base) {
        image.resetTo(base);
        assertEquals(base.index(), image.lastIndex());
        assertEquals(base.index() + 1, image.firstIndex());
        for (LogEntry entry = base; entry != null; entry = entry.previous()) {
            assertSame(entry, image.get(entry.index()));
        }
    }

    @Test
    void longerShorterAndDivergentSnapshotsReplaceWhatDiffers() {
        assertResetsTo(shared);
        assertResetsTo(after(shared, 2, 200));
        assertResetsTo(after(shared, 3, 100));
        assertResetsTo(shared);
        assertResetsTo(after(null, 4, 20));
    }

    @Test
    void whatAShorterSnapshotHasCutOffIsNotTakenForInPlace() {
        final LogEntry longer = after(shared, 2, 200);
        assertResetsTo(longer);
        assertResetsTo(after(null, 4, 20));
        assertResetsTo(longer);
    }

    @Test
    void nothingIsKnownBeforeAnUnknownEntry() {
        assertResetsTo(shared);
        assertResetsTo(after(new LogEntry(5, 2), 2, 10));
        for (int index = 1; index < 5; index++) {
            assertNull(image.get(index));
        }
        assertResetsTo(after(shared, 3, 5));
    }
}
