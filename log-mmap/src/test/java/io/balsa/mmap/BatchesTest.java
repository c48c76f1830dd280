package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import io.balsa.mmap.Directories.Place;
import io.balsa.mmap.internal.segment.RecordEntries;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.tail.EntryPacker;
import io.balsa.mmap.record.RecordHeaderDecoder;
import io.balsa.mmap.record.SegmentHeaderDecoder;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A run of entries is one record. */
@ParameterizedClass
@EnumSource(MmapConfig.Writer.class)
@Tag("system")
class BatchesTest {
    private static final int LENGTH = 64;

    @Parameter
    private MmapConfig.Writer writer;
    @TempDir(factory = MemoryDir.class)
    private Path temp;
    private Path dir;
    private final StalledDisk disk = new StalledDisk();

    @BeforeEach
    void format() {
        dir = Directories.formatted(temp.resolve("node"));
    }

    private MmapStorage open() {
        return MmapStorage.open(dir, Directories.PACKED.withWriter(writer), disk);
    }

    /** Returns how many entries each record of entries holds. */
    private List<Integer> entriesOfRecords() {
        return Directories.records(dir).stream().map(place -> new UnsafeBuffer(Directories.bytes(place)))
            .filter(record -> RecordEntries.areIn(record, 0)).map(record -> new RecordEntries().wrap(record, 0))
            .map(entries -> (int) (entries.lastIndex() - entries.index() + 1)).toList();
    }

    @Test
    void entriesShareARecordFromTheFirstBatchOn() {
        try (MmapStorage storage = open()) {
            Directories.appendBatchDurably(storage.log(), 1, 3, LENGTH);
            Directories.appendBatchDurably(storage.log(), 1, 100, LENGTH);
            assertEquals(List.of(2, 2), Directories.versionsOfVoteSlots(dir));
            storage.votes().persist(4, 1);
        }
        try (MmapStorage storage = open()) {
            assertEquals(4, storage.votes().currentTerm());
            assertEquals(103, Directories.terms(storage.log()).size());
            Directories.appendBatchDurably(storage.log(), 4, 5, LENGTH);
        }
        assertEquals(List.of(3, 100, 5), entriesOfRecords());
        assertEquals(List.of(2, 2), Directories.versionsOfVoteSlots(dir));
        assertEquals(60 + 100 * (3 + LENGTH), Directories.records(dir).get(2).length());
    }

    @Test
    void aProgramThatTailsTheLogKeepsADocumentForEachEntry() {
        final MmapConfig config = Directories.PACKED.withDocumentPerEntry(true).withWriter(writer);
        try (MmapStorage storage = MmapStorage.open(dir, config, disk)) {
            Directories.appendBatchDurably(storage.log(), 1, 4, LENGTH);
        }
        assertEquals(List.of(1, 1, 1, 1), entriesOfRecords());
        assertTrue(Records.isEntry(new UnsafeBuffer(Directories.bytes(Directories.records(dir).get(1))), 0));
    }

    @Test
    void aRecordEndsWithItsTermAndAtItsBoundAndALongEntryHasItsOwn() {
        try (MmapStorage storage = open()) {
            final RaftLog log = storage.log();
            log.beginBatch();
            Directories.append(log, 1, LENGTH);
            Directories.append(log, 2, LENGTH);
            Directories.append(log, 2, EntryPacker.MAX_BYTES);
            Directories.appendBatchDurably(log, 2, 500, LENGTH);
        }
        // A record takes whole runs of the tail, here four of 51 entries.
        assertEquals(List.of(1, 1, 1, 204, 204, 92), entriesOfRecords());
    }

    @Test
    void aRecordNeverWaitsToFillAndIsNeverExtended() {
        try (MmapStorage storage = open()) {
            Directories.appendDurably(storage.log(), 1, 3, LENGTH);
        }
        assertEquals(List.of(1, 1, 1), entriesOfRecords());
    }

    @Test
    void everyBatchIsOnTheDiskToItsLastByteWhenItIsReported() throws IOException {
        final PowerCut power = new PowerCut(dir, new SplittableRandom(1));
        try (MmapStorage storage = MmapStorage.open(dir, Directories.PACKED.withWriter(writer), power)) {
            final Promised promised = new Promised(storage);
            for (int batch = 0; batch < 4; batch++) {
                promised.appendBatchDurably(1, 1);
                final Path left = temp.resolve("left-" + batch);
                power.lookAtForced(left, false);
                Directories.use(left, after -> promised.assertKept(left.toString(), after));
            }
        }
    }

    @Test
    void everySegmentNamesTheEntryThatFollowsTheRecordsBeforeIt() {
        try (MmapStorage storage = open()) {
            while (Directories.segments(dir).size() < 3) {
                Directories.appendBatchDurably(storage.log(), 1, 500, LENGTH);
            }
        }
        long nextIndex = 1;
        for (final Place place : Directories.records(dir)) {
            final UnsafeBuffer record = new UnsafeBuffer(Directories.bytes(place));
            if (RecordEntries.areIn(record, 0)) {
                nextIndex = RecordEntries.lastIndex(record, 0) + 1;
            } else if (Records.templateId(record, 0) == SegmentHeaderDecoder.TEMPLATE_ID) {
                assertEquals(nextIndex,
                    new SegmentHeaderDecoder().wrapAndApplyHeader(record, 0, new RecordHeaderDecoder()).nextIndex());
            }
        }
    }

    @Test
    void everyEntryOfARecordIsFoundOnceItHasLeftTheTail() {
        try (MmapStorage storage = open()) {
            final RaftLog log = storage.log();
            while (log.lastIndex() * LENGTH < 3L * Directories.PACKED.tailBytes()) {
                Directories.appendBatchDurably(log, 1, 500, LENGTH);
            }
            for (long next = log.lastIndex(); next > 0; next -= 37) {
                final long wanted = next;
                assertEquals(wanted, assertDoesNotThrow(() -> log.read(wanted, wanted,
                    (index, term, kind, buffer, offset, length) -> buffer.getLong(offset) == wanted)));
            }
        }
    }

    @Test
    void truncationAndCompactionFallInsideARecord() {
        try (MmapStorage storage = open()) {
            final RaftLog log = storage.log();
            Directories.appendBatchDurably(log, 1, 200, LENGTH);
            log.truncateFrom(151);
            Directories.appendBatchDurably(log, 2, 100, LENGTH);
            assertTrue(log.compact(70, 0));
        }
        try (MmapStorage storage = open()) {
            final RaftLog log = storage.log();
            assertEquals(71, log.firstIndex());
            assertEquals(Stream.concat(Collections.nCopies(80, 1L).stream(), Collections.nCopies(100, 2L).stream())
                .toList(), Directories.terms(log));
            for (long wanted = log.lastIndex(); wanted >= log.firstIndex(); wanted--) {
                assertEquals(wanted,
                    log.read(wanted, wanted,
                        (index, term, kind, buffer, offset, length) -> buffer.getLong(offset) == index
                            && term == (index < 151 ? 1 : 2)));
            }
        }
        assertEquals(List.of(), LogVerify.verifyLog(dir));
    }

    private Path killedAfterTwoBatches() {
        try (MmapStorage storage = open()) {
            Directories.appendBatchDurably(storage.log(), 1, 10, LENGTH);
            Directories.appendBatchDurably(storage.log(), 1, 20, LENGTH);
            return Directories.asKilledNow(dir, temp.resolve("killed"), disk);
        }
    }

    @Test
    void aTornRecordIsDroppedAsAWholeUnlessItIsKnownToHaveBeenDurable() {
        dir = killedAfterTwoBatches();
        final Place last = Directories.records(dir).getLast();
        Directories.flipBit(last.file(), last.payload() + last.length() - 1L);
        assertThrows(LogCorruptException.class, this::open);
        Directories.loseNotesOfLength(dir);
        Directories.use(dir, after -> assertEquals(10, Directories.terms(after.log()).size()));
    }

    @Test
    void damageToARecordBeforeTheLastForceIsNamed() {
        dir = killedAfterTwoBatches();
        Directories.loseNotesOfLength(dir);
        final Place first = Directories.records(dir).get(1);
        Directories.flipBit(first.file(), first.payload() + 300L);
        final String message = assertThrows(LogCorruptException.class, this::open).getMessage();
        assertTrue(message.startsWith("entry 1 (record 2) in " + first.file() + " at " + first.payload()), message);
    }

    @Test
    void aColdReadVerifiesTheRecord() {
        dir = killedAfterTwoBatches();
        final Place second = Directories.records(dir).get(2);
        try (MmapStorage storage = open()) {
            Directories.flipBit(second.file(), second.payload() + 300L);
            final String message =
                assertThrows(LogCorruptException.class, () -> Directories.terms(storage.log())).getMessage();
            assertTrue(message.startsWith("entry 11 in ") && message.contains("checksum"), message);
        }
    }

    @Test
    void theToolsShowEachEntryOfARecord() {
        dir = killedAfterTwoBatches();
        final List<String> lines = new ArrayList<>();
        LogDump.dump(dir, lines::add);
        assertEquals(30, lines.stream().filter(line -> line.endsWith("term 1 command 64 bytes")).count());
        lines.clear();
        assertTrue(LogDump.dumpEntry(dir, 17, lines::add));
        assertEquals(1, lines.size());
        assertTrue(lines.getFirst().matches("record 3 .* entry index 17 term 1 command 64 bytes: .*"), lines::toString);
        assertFalse(LogDump.dumpEntry(dir, 31, lines::add));
        assertEquals(30, LogStats.read(dir).entries());
        assertEquals(2, LogStats.read(dir).recordsByKind().get("entries"));
    }
}
