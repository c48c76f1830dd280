package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

import io.balsa.mmap.internal.directory.LogLength;
import io.balsa.mmap.internal.directory.MembersFile;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.log.ColdReader;
import io.balsa.mmap.internal.recovery.ReadableMembers;
import io.balsa.mmap.internal.recovery.Recovered;
import io.balsa.mmap.internal.recovery.Recovery;
import io.balsa.mmap.internal.segment.RecordEntries;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentView;
import io.balsa.mmap.record.RecordHeaderEncoder;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import io.balsa.raft.testkit.fuzz.Pieces;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads changed segments, vote files and members files, also with their checksums made right. */
@Tag("fuzz")
class FilesFuzzTest {
    private static final int NOTE_LENGTH = 32;

    @TempDir(factory = MemoryDir.class)
    private Path dir;

    @Test
    @Tag("system")
    void segments() {
        final List<byte[]> records = recordsOfEveryKind();
        final List<byte[]> samples =
            Stream.of(4, 7, records.size()).map(count -> Pieces.join(records.subList(0, count))).toList();
        fuzzer("records", FilesFuzzTest::segmentOf).run(samples, 300);
        fuzzer("segment", input -> input).run(samples.stream().map(FilesFuzzTest::segmentOf).toList(), 100);
    }

    @Test
    @Tag("system")
    void recordsOfSeveralEntries() {
        Directories.use(Directories.formatted(dir), Directories.PACKED, storage -> {
            final RaftLog log = storage.log();
            final byte[] members = LevelTwoDirectory.JOINT.encode();
            log.beginBatch();
            log.append(1, RaftLog.CONFIGURATION, new UnsafeBuffer(members), 0, members.length);
            Directories.appendBatchDurably(log, 1, 4, 8);
            log.truncateFrom(4);
            Directories.appendBatchDurably(log, 2, 3, 8);
            assertTrue(log.compact(2, 0));
        });
        final List<byte[]> records = timelessRecords(6);
        fuzzer("runs", FilesFuzzTest::segmentOf)
            .run(Stream.of(2, 4, 6).map(count -> Pieces.join(records.subList(0, count))).toList(), 300);
    }

    private List<byte[]> recordsOfEveryKind() {
        Directories.use(Directories.formatted(dir), storage -> {
            final RaftLog log = storage.log();
            final byte[] members = LevelTwoDirectory.JOINT.encode();
            log.append(1, RaftLog.CONFIGURATION, new UnsafeBuffer(members), 0, members.length);
            Directories.appendDurably(log, 1, 2, 8);
            log.truncateFrom(3);
            Directories.appendDurably(log, 2, 1, 8);
            assertTrue(log.compact(3, 0));
            log.reset(9, 2);
            Directories.appendDurably(log, 3, 1, 8);
        });
        return timelessRecords(10);
    }

    private List<byte[]> timelessRecords(int count) {
        Directories.loseNotesOfLength(dir);
        final List<byte[]> records = Directories.records(dir).stream().map(Directories::bytes).toList();
        assertEquals(count, records.size());
        for (int i = 0; i < records.size(); i++) { // what depends on when the disk was forced
            new RecordHeaderEncoder().wrap(new UnsafeBuffer(records.get(i)), 0).durableSeq(i).prevCrc(0).crc32c(0);
        }
        return records;
    }

    /** Frames the pieces of the input as records, with the right lengths and chain of checksums. */
    private static byte[] segmentOf(byte[] input) {
        final ExpandableArrayBuffer file = new ExpandableArrayBuffer();
        file.putLong(0, SegmentView.META_DATA | SegmentView.WORD, ByteOrder.LITTLE_ENDIAN);
        int at = Long.BYTES;
        int crc = 0;
        for (final byte[] record : Pieces.split(input)) {
            if (record.length >= Records.HEADER) {
                new RecordHeaderEncoder().wrap(new UnsafeBuffer(record), 0).prevCrc(Integer.toUnsignedLong(crc))
                    .bodyLength((long) record.length - Records.HEADER);
                crc = Records.crc(new CRC32C(), ByteBuffer.wrap(record), 0, record.length);
                Records.setCrc(new UnsafeBuffer(record), 0, crc);
            }
            file.putInt(at, record.length, ByteOrder.LITTLE_ENDIAN);
            file.putBytes(at + SegmentView.WORD, record);
            at = BitUtil.align(at + SegmentView.WORD + record.length, SegmentView.WORD);
        }
        return Arrays.copyOf(file.byteArray(), at);
    }

    /** Recovery makes an index of 256 KiB at the start and behind each damaged place; the dump recovers too. */
    private Fuzzer fuzzer(String name, UnaryOperator<byte[]> toSegment) {
        final Path file = Directories.segments(dir).getFirst();
        return Fuzzer.prepared(name, input -> {
            Files.write(file, toSegment.apply(input));
            return () -> {
                LogDump.dump(dir, line -> {});
                try (SegmentView view = SegmentView.open(file, SegmentFiles.segmentOf(file).orElseThrow())) {
                    new ReadableMembers(Optional.empty()).read(view);
                }
                return recoversEntries(file);
            };
        }).refusal(LogCorruptException.class).refusal(RaftException.class, "the members of this group")
            .refusal(RaftException.class, "this group is at level").allocates(4 << 20, 512);
    }

    private boolean recoversEntries(Path file) throws IOException {
        final VoteFile.Slot vote = new VoteFile.Slot(0, 3, VoteFile.NOBODY, Directories.IDENTITY, 1, 0);
        final Recovered log = Recovery.scan(dir, vote, RealDisk.REAL).recovered();
        assertTrue(log.firstIndex() >= 1 && log.firstIndex() <= log.lastIndex() + 1 && log.baseTerm() >= 0);
        if (log.firstIndex() <= log.lastIndex()) {
            try (ColdReader reader = new ColdReader(log.indexMap(), segment -> file, Directories.IDENTITY.storeId(),
                RealDisk.REAL)) {
                reader.read(log.firstIndex(), log.lastIndex(), (index, term, kind, buffer, offset, length) -> {
                    assertTrue(liesInItsRecord(buffer, offset, length), "the command ends with or in its record");
                    assertTrue(term >= 0 && kind >= 0);
                    return true;
                });
            }
        }
        return log.lastIndex() > 0;
    }

    /** Looks for the record before a command that holds it; that of a single entry ends with it. */
    private static boolean liesInItsRecord(DirectBuffer buffer, int offset, int length) {
        final int tag = Records.storeTag(Directories.IDENTITY.storeId(), 1);
        for (int record = offset - RecordEntries.RUN_OVERHEAD; record >= 0; record--) {
            if (Records.storedTag(buffer, record) == tag && RecordEntries.areIn(buffer, record)) {
                final long rest = record + Records.recordLength(buffer, record) - offset - length;
                if (rest == 0 || (rest > 0 && !Records.isEntry(buffer, record))) {
                    return true;
                }
            }
        }
        return false;
    }

    @Test
    @Tag("system")
    void aSegmentThatSomethingMadeHugeIsRead() {
        recordsOfEveryKind();
        Directories.overwrite(Directories.segments(dir).getFirst(), 3L << 30, new byte[1]);
        assertEquals(List.of(), LogVerify.verifyLog(dir));
    }

    @Test
    void voteAndNotesOfLength() throws IOException {
        Directories.use(Directories.formatted(dir), storage -> storage.votes().persist(5, 2));
        final byte[] file = Files.readAllBytes(VoteFile.path(dir));
        final byte[] sample = Pieces.join(IntStream.rangeClosed(0, LogLength.FIRST_PAGE).mapToObj(page -> Arrays
            .copyOfRange(file, page * VoteFile.SLOT_DISTANCE, page * VoteFile.SLOT_DISTANCE + usedOf(page))).toList());
        Fuzzer.prepared("vote", input -> {
            writePages(Pieces.split(input));
            return () -> {
                final VoteFile.Slot slot = VoteFile.read(dir);
                assertTrue(slot.currentTerm() >= 0 && slot.bootCounter() >= 0 && slot.votedFor() >= VoteFile.NOBODY);
                return LogLength.noted(dir, slot.bootCounter(), RealDisk.REAL).records() > 0;
            };
        }).refusal(LogCorruptException.class).allocates(32 << 10, 0).run(List.of(sample), 300);
    }

    private static int usedOf(int page) {
        return page < LogLength.FIRST_PAGE ? VoteFile.SLOT_LENGTH : NOTE_LENGTH;
    }

    /** Pieces that still have their length get the right checksum. */
    private void writePages(List<byte[]> pieces) throws IOException {
        Files.write(VoteFile.path(dir), new byte[0]);
        for (int page = 0; page < pieces.size() && page <= LogLength.LAST_PAGE; page++) {
            final byte[] piece = pieces.get(page);
            if (piece.length == usedOf(page)) {
                final CRC32C crc = new CRC32C();
                crc.update(piece, Integer.BYTES, piece.length - Integer.BYTES);
                ByteBuffer.wrap(piece).order(ByteOrder.LITTLE_ENDIAN).putInt((int) crc.getValue());
            }
            Directories.overwrite(VoteFile.path(dir), (long) page * VoteFile.SLOT_DISTANCE, piece);
        }
    }

    @Test
    void members() {
        Fuzzer.prepared("members", input -> {
            Files.write(MembersFile.path(dir), input);
            return this::readMembers;
        }).refusal(RaftException.class).words(",", "=", "\n").run(Stream.of("0,1,2\n", "0=10.0.0.1:9000\n1=\n")
            .map(text -> text.getBytes(StandardCharsets.UTF_8)).toList(), 500);
    }

    @Test
    void aMembersFileOfThousandsOfIdsIsRefused() throws IOException {
        for (final String repeated : List.of("1,", "1=\n")) {
            Files.writeString(MembersFile.path(dir), repeated.repeat(20_000) + "x");
            assertThrows(RaftException.class, this::readMembers);
        }
    }

    private boolean readMembers() {
        MembersFile.addresses(dir, RealDisk.REAL);
        MembersFile.requireFounders(dir, Set.of(0, 1, 2), RealDisk.REAL);
        return true;
    }
}
