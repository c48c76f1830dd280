package io.balsa.mmap.internal.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;

import io.balsa.mmap.Directories;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.internal.segment.RecordEntries;
import io.balsa.mmap.internal.tail.Tail;
import io.balsa.mmap.internal.tail.TailRun;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The short entries of a batch share an item of the tail. */
class TailRunTest {
    private static final int CAPACITY = 1 << 16;
    private static final UnsafeBuffer COMMAND = new UnsafeBuffer(new byte[64]);

    @TempDir(factory = MemoryDir.class)
    private Path temp;
    private final Tail tail = new Tail(CAPACITY);
    private final TailRun run = new TailRun(tail);

    private MmapStorage open() {
        return MmapStorage.open(Directories.formatted(temp), Directories.PACKED);
    }

    /** Fills a run at a position with commands of one length, and returns their number. */
    private int fill(long position, int length) {
        run.begin(position, position, 1, 1);
        int count = 0;
        do {
            run.add(RaftLog.COMMAND, COMMAND, 0, length);
            count++;
        } while (run.endWith(1, length) != TailRun.NONE);
        run.close();
        return count;
    }

    @Test
    void emptyEntriesTakeAsMuchOfTheTailAsItsPlacesCountOn() {
        final int count = fill(0, 0);
        assertTrue(count > 1);
        assertEquals(count, RecordEntries.lastIndex(tail.buffer(0), tail.record(0)));
        assertEquals(count, Tail.maxEntries((int) tail.next(0)));
    }

    @Test
    void aRunEndsWithTheRing() {
        assertEquals(3, fill(CAPACITY - 320, 64));
        assertTrue(tail.next(CAPACITY - 320) <= CAPACITY);
    }

    @Test
    void eachRunHasItsOwnTermCountAndRoom() {
        long position = 0;
        for (int term = 1; term <= 3; term++) {
            run.begin(position, position, 10L * term, term);
            final long end = run.add(RaftLog.COMMAND, COMMAND, 0, 64);
            assertTrue(run.endWith(term, 64) > end);
            assertEquals(TailRun.NONE, run.endWith(term + 1L, 64));
            run.close();
            assertEquals(TailRun.NONE, run.endWith(term, 64), "the log thread may have the run by now");
            assertEquals(10L * term, RecordEntries.lastIndex(tail.buffer(position), tail.record(position)));
            position = end;
        }
        run.begin(CAPACITY - 320, CAPACITY - 320, 40, 4);
        run.add(RaftLog.COMMAND, COMMAND, 0, 64);
        assertEquals(TailRun.NONE, run.endWith(4, 320), "the ring ends before");
    }

    @Test
    void aRunEndsWithItsTermAndWhenTheTailGrows() {
        run.begin(0, 0, 1, 1);
        final long end = run.add(RaftLog.COMMAND, COMMAND, 0, 64);
        assertTrue(run.endWith(1, 64) > end);
        assertEquals(TailRun.NONE, run.endWith(2, 64));
        tail.growAt(end, ByteBuffer.allocateDirect(2 * CAPACITY));
        assertEquals(TailRun.NONE, run.endWith(1, 64));
        run.close();
        assertEquals(end, tail.next(0));
    }

    @Test
    @Tag("system")
    void aCommandOutsideItsBufferLeavesTheRunAsItWas() {
        try (MmapStorage storage = open()) {
            final RaftLog log = storage.log();
            log.beginBatch();
            for (int i = 0; i < 2; i++) {
                assertThrows(IndexOutOfBoundsException.class, () -> log.append(1, RaftLog.COMMAND, COMMAND, 8, 64));
                Directories.append(log, 1, 64);
            }
            log.endBatch();
            Directories.awaitPersisted(log, 2);
        }
        Directories.use(temp, storage -> assertEquals(List.of(1L, 1L), Directories.terms(storage.log())));
    }

    @Test
    void aReadBeginsAndStopsAtAnyEntryOfAnOpenRun() {
        try (MmapStorage storage = open()) {
            final RaftLog log = storage.log();
            log.beginBatch();
            for (int i = 0; i < 120; i++) {
                Directories.append(log, 1, 8 + i);
            }
            for (long first = 1; first <= 120; first++) {
                final long refused = first + 2;
                assertEquals(Math.min(120, first + 1), log.read(first, 120, (index, term, kind, bytes, at, length) -> {
                    assertEquals(index, bytes.getLong(at));
                    assertEquals(7 + index, length);
                    return index != refused;
                }));
            }
        }
    }

    @Test
    @Tag("system")
    void aRunThatWasCutShortIsReadFromTheTailAndThenFromTheDisk() {
        try (MmapStorage storage = open()) {
            final RaftLog log = storage.log();
            Directories.appendBatchDurably(log, 1, 10, 64);
            log.truncateFrom(4);
            while (Directories.partOf(log, EntryPlaces.class).firstHot() < 100) {
                Directories.appendBatchDurably(log, 2, 500, 64);
                final List<Long> terms = Directories.terms(log);
                assertEquals(List.of(1L, 1L, 1L), terms.subList(0, 3));
                assertEquals(Collections.nCopies((int) log.lastIndex() - 3, 2L), terms.subList(3, terms.size()));
            }
        }
    }
}
