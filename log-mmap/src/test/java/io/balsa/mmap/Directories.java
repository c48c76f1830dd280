package io.balsa.mmap;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.balsa.harness.Child;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import io.balsa.mmap.internal.directory.FileWatch;
import io.balsa.mmap.internal.directory.LogLength;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentView;
import io.balsa.mmap.internal.tail.Tail;
import io.balsa.mmap.internal.writer.SegmentPreparer;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Storage.Identity;
import io.balsa.raft.spi.Storage.Standing;
import org.agrona.concurrent.UnsafeBuffer;

/** Node directories as tests need them. */
public final class Directories {
    public static final Identity IDENTITY = new Identity(0xBA15A, 3, 0x5704E, Standing.VOTER);
    /** Small enough to roll, to wrap and to evict within a test. */
    public static final MmapConfig PACKED = new MmapConfig(512 << 10, 512 << 10);
    /** Gives each entry a record, so that a test knows the records whatever the log thread finds waiting. */
    public static final MmapConfig SMALL = PACKED.withDocumentPerEntry(true);

    private Directories() {
    }

    public static Path formatted(Path dir) {
        return formatted(dir, IDENTITY);
    }

    public static Path formatted(Path dir, Identity identity) {
        MmapStorage.format(dir, identity);
        return dir;
    }

    /**
     * What another process finds when this one is killed now: every byte written so far, forced or not, in a directory
     * of its own, since the killed process still runs here.
     *
     * @param disk stalled meanwhile, so that nothing becomes durable between the first byte copied and the last
     */
    public static Path asKilledNow(Path dir, Path copy, StalledDisk disk) {
        disk.stall();
        try {
            while (!tryCopy(dir, copy)) {
                delete(copy);
            }
            return copy;
        } finally {
            disk.goOn();
        }
    }

    /** As above, for a log that has nothing left to write. */
    public static Path copy(Path dir, Path copy) {
        return asKilledNow(dir, copy, new StalledDisk());
    }

    /** @return false when a file was renamed in between: the next segment taken into use */
    private static boolean tryCopy(Path dir, Path copy) {
        try (Stream<Path> files = Files.walk(dir)) {
            // The vote file before the log, which must have all that is noted there.
            final Comparator<Path> order = Comparator.comparing(file -> !file.equals(dir));
            for (final Path file : files.sorted(order.thenComparing(file -> !file.equals(VoteFile.path(dir))))
                .toList()) {
                final Path target = copy.resolve(dir.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(file, target);
                }
            }
            return true;
        } catch (NoSuchFileException | UncheckedIOException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void delete(Path dir) {
        if (!Files.exists(dir)) {
            return;
        }
        try (Stream<Path> files = Files.walk(dir)) {
            for (final Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static List<Path> segments(Path dir) {
        try {
            return new ArrayList<>(SegmentFiles.list(dir).values());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the version in each slot of the vote file, which is what an older program looks at. */
    public static List<Integer> versionsOfVoteSlots(Path dir) {
        return Stream.of(0, VoteFile.SLOT_DISTANCE)
            .map(slot -> bytes(new Place(VoteFile.path(dir), slot + Integer.BYTES, Integer.BYTES)))
            .map(version -> ByteBuffer.wrap(version).order(ByteOrder.LITTLE_ENDIAN).getInt()).toList();
    }

    /** Opens the directory, lets {@code use} work with it, and stops cleanly. */
    public static void use(Path dir, Consumer<MmapStorage> use) {
        use(dir, SMALL, use);
    }

    public static void use(Path dir, MmapConfig config, Consumer<MmapStorage> use) {
        try (MmapStorage storage = MmapStorage.open(dir, config)) {
            use.accept(storage);
        }
    }

    /** Appends {@code count} commands of {@code length} bytes that tell their index, each durable before the next. */
    public static void appendDurably(RaftLog log, long term, int count, int length) {
        for (int i = 0; i < count; i++) {
            append(log, term, length);
            awaitPersisted(log, log.lastIndex());
        }
    }

    /** Appends such commands as one batch, and waits until it is durable. */
    public static void appendBatchDurably(RaftLog log, long term, int count, int length) {
        awaitRoom(log, count * Tail.itemLength(Records.ENTRY_OVERHEAD + length));
        log.beginBatch();
        for (int i = 0; i < count; i++) {
            append(log, term, length);
        }
        log.endBatch();
        awaitPersisted(log, log.lastIndex());
    }

    public static void append(RaftLog log, long term, int length) {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[Math.max(length, Long.BYTES)]);
        command.putLong(0, log.lastIndex() + 1);
        log.append(term, RaftLog.COMMAND, command, 0, command.capacity());
    }

    /** Lets the tail grow for the longest command. A pooled log is busy meanwhile, although its memory is not full. */
    public static void awaitGrownTail(RaftLog log) {
        awaitRoom(log, log.maxCommandLength());
    }

    public static void awaitRoom(RaftLog log, int bytes) {
        Poll.await("the log has room", () -> log.roomFor(bytes) == RaftLog.Room.YES);
    }

    /** Returns the log's first answer other than {@code BUSY}. */
    public static RaftLog.Room settledRoom(RaftLog log, int bytes) {
        return Poll.awaitValue("the log catches up",
            () -> Optional.of(log.roomFor(bytes)).filter(room -> room != RaftLog.Room.BUSY));
    }

    public static void awaitPersisted(RaftLog log, long atLeast) {
        final long[] persisted = {0};
        Poll.await("entry " + atLeast + " is reported durable", () -> {
            log.pollPersisted((index, term) -> persisted[0] = index);
            return persisted[0] >= atLeast;
        });
    }

    /** Polls the log, as its node does, until the condition holds. The log's reports are dropped. */
    public static void pollUntil(RaftLog log, String event, BooleanSupplier condition) {
        Poll.await(event, () -> {
            log.pollPersisted((index, term) -> {});
            return condition.getAsBoolean();
        });
    }

    /** Returns the log's part of this type, for a test of what the log does not show. */
    public static <T> T partOf(Object log, Class<T> type) {
        return type.cast(valueOf(log, field -> field.getType() == type));
    }

    public static Thread logThreadOf(RaftLog log) {
        return partOf(valueOf(log, field -> field.getName().equals("runner")), Thread.class);
    }

    private static Object valueOf(Object owner, Predicate<Field> isWanted) {
        final Field field = Stream.of(owner.getClass().getDeclaredFields()).filter(isWanted).findFirst().orElseThrow();
        field.setAccessible(true);
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The term of every entry, having checked that each command tells its index. */
    public static List<Long> terms(RaftLog log) {
        final List<Long> terms = new ArrayList<>();
        if (log.lastIndex() >= log.firstIndex()) {
            log.read(log.firstIndex(), log.lastIndex(), (index, term, kind, buffer, offset, length) -> {
                if (kind == RaftLog.COMMAND && buffer.getLong(offset) != index) {
                    throw new AssertionError("entry " + index + " holds the command of " + buffer.getLong(offset));
                }
                return terms.add(term);
            });
        }
        return terms;
    }

    /** What the segments take on the disk, with the one that stands ready; of a log that is at rest. */
    public static long diskBytes(Path dir) {
        final List<String> command = new ArrayList<>(List.of("du", "--block-size=1", "--total"));
        try (Stream<Path> files = Files.walk(SegmentFiles.logDirectory(dir))) {
            files.filter(file -> SegmentFiles.segmentOf(file).isPresent()
                || file.toString().endsWith(SegmentFiles.PREPARED_SUFFIX))
                .forEach(file -> command.add(file.toString()));
            try (Child du = Launch.of(command).errorsTo(Redirect.DISCARD).start()) {
                final String total = du.output().lines().toList().getLast();
                return Long.parseLong(total.substring(0, total.indexOf('\t')));
            }
        } catch (NoSuchFileException | UncheckedIOException changing) {
            return Long.MAX_VALUE;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Where a record lies. */
    public record Place(Path file, int payload, int length) {
    }

    /** The places of all records, in order. */
    public static List<Place> records(Path dir) {
        final List<Place> places = new ArrayList<>();
        try {
            for (final Map.Entry<Integer, Path> segment : SegmentFiles.list(dir).entrySet()) {
                try (SegmentView view = SegmentView.open(segment.getValue(), segment.getKey())) {
                    int payload = view.firstPayload();
                    while (payload != SegmentView.NONE) {
                        places.add(new Place(segment.getValue(), payload,
                            (int) Records.recordLength(view.buffer(), view.at(payload))));
                        payload = view.nextPayload(payload);
                    }
                }
            }
            return places;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The record, as it is on the disk. */
    public static byte[] bytes(Place record) {
        try (RandomAccessFile file = new RandomAccessFile(record.file().toFile(), "r")) {
            final byte[] bytes = new byte[record.length()];
            file.seek(record.payload());
            file.readFully(bytes);
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The record of this sequence number that lies at {@code payload} in one of the segments. */
    public static Place placeOf(Path dir, int payload, long recordSeq) {
        try {
            for (final Map.Entry<Integer, Path> segment : SegmentFiles.list(dir).entrySet()) {
                try (SegmentView view = SegmentView.open(segment.getValue(), segment.getKey())) {
                    if (view.isRecord(payload) && Records.recordSeq(view.buffer(), view.at(payload)) == recordSeq) {
                        return new Place(segment.getValue(), payload,
                            (int) Records.recordLength(view.buffer(), view.at(payload)));
                    }
                }
            }
            throw new AssertionError("no record " + recordSeq + " at " + payload);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Overwrites part of a file, as a failing disk might. */
    public static void overwrite(Path file, long position, byte[] bytes) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(bytes), position);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Takes back the notes of how long the log is, which a power failure may do to those of the last second. A record
     * that is damaged then passes for one that was never forced.
     */
    public static void loseNotesOfLength(Path dir) {
        for (int page = LogLength.FIRST_PAGE; page <= LogLength.LAST_PAGE; page++) {
            overwrite(VoteFile.path(dir), (long) page * VoteFile.SLOT_DISTANCE, new byte[VoteFile.SLOT_DISTANCE]);
        }
    }

    public static void flipBit(Path file, long position) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            final ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, position);
            one.put(0, (byte) (one.get(0) ^ 0x10)).flip();
            channel.write(one, position);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the segment after the active one stands ready, so that faults from now on meet only the log. */
    public static void awaitNextSegment(RaftLog log) {
        Poll.await("the next segment stands ready", partOf(log, SegmentPreparer.class)::isNextReady);
    }

    /** Waits until the preparer's thread has made the next segment, and has only its timers left. */
    public static void awaitIdlePreparer(RaftLog log) {
        awaitNextSegment(log);
        final Thread thread = partOf(partOf(log, SegmentPreparer.class), Thread.class);
        Poll.await("the preparer is idle", () -> LockSupport.getBlocker(thread) instanceof LogLength
            || LockSupport.getBlocker(thread) instanceof FileWatch);
    }
}
