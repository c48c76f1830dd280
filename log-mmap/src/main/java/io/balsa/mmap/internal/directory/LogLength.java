package io.balsa.mmap.internal.directory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.tail.Progress;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.GuardedLogger;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Stores in the vote file how many records of the log are durable, so that recovery notices a log that has lost its
 * end. Each stored count is called a note.
 *
 * <p>The notes lie behind the two slots of the {@link VoteFile}. A program that does not know them passes over them,
 * and a rebuild, which empties the log, makes the file anew. They speak of one
 * {@linkplain io.balsa.mmap.internal.segment.SegmentFiles run}: once a later one has been counted, the vote file itself
 * says how many records that one found.
 *
 * <pre>
 *   page 2     two notes, written in turn by the log thread after each force, before the records count; outlive the
 *              process; after them the flag of a failed force
 *   page 3, 4  written in turn by the preparer, and forced, a second after the log has grown; outlive a power failure
 *
 *   0  crc32c of 4..31     4  version     8  magic     16  run     24  records     little endian
 * </pre>
 *
 * <p>The log thread writes through a mapping, which costs a page fault once a second: a system call would change the
 * file's time with every commit, and wait for the file system's journal now and then. Where a file system copies on
 * write, a page of a mapping may find no space, which would end the log; there the thread uses a system call.
 *
 * <p>The disk surely has the noted number of records, unless a force has failed. It may then have lost writes that it
 * had reported as durable, and the page cache can hide that loss.
 */
public final class LogLength implements AutoCloseable {
    /** The pages of the vote file that hold notes. */
    public static final int FIRST_PAGE = 2;
    public static final int LAST_PAGE = 4;
    /** What {@link #forceWhenDue} returns when there is nothing to force. */
    public static final long NOTHING_DUE = Long.MAX_VALUE;

    private static final System.Logger LOGGER = GuardedLogger.of(LogLength.class);
    private static final int FIRST_FORCED_PAGE = FIRST_PAGE + 1;
    private static final int MAPPED_BYTES = FIRST_FORCED_PAGE * VoteFile.SLOT_DISTANCE;
    /** The distance in bytes between the two notes of the first page. */
    private static final int DISTANCE = 64;
    private static final long MARK_PLACE = place(FIRST_PAGE) + 2 * DISTANCE;
    private static final long MARK = 0x44454C49_41464C42L;
    private static final int NOTE_BYTES = 32;
    private static final int VERSION = 1;
    private static final long MAGIC = 0x4854474E_454C4F4CL;
    private static final long FORCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Holds what the notes of a run say.
     *
     * @param records     how many the log must have at least
     * @param forceFailed whether a force has failed since the directory was last written anew
     */
    public record Noted(long records, boolean forceFailed) {
        /** Returns how many records are surely on disk: {@code records}, or 0 after a failed force. */
        public long proven() {
            return forceFailed ? 0 : records;
        }
    }

    private final VoteFile votes;
    private final Path file;
    private final FileChannel channel;
    private final long run;
    private final Disk disk;
    private final Progress progress;
    private final LongSupplier clock;

    // Only the log thread uses these fields.
    private final ByteBuffer note = newBuffer();
    private final CRC32C crc = new CRC32C();
    private final UnsafeBuffer mappedBuffer = new UnsafeBuffer(0, 0);
    private @Nullable MappedByteBuffer mapped;
    /** Counts the unforced notes; its lowest bit selects the one to overwrite. */
    private int turn;
    private boolean writeFailureLogged;
    // The log thread sets these fields. The preparer reads them, and clears grown.
    private volatile long records;
    private volatile boolean grown;
    // These fields belong to the preparer.
    private volatile Runnable wakePreparer = () -> {};
    private final ByteBuffer forcedNote = newBuffer();
    private final CRC32C forcedCrc = new CRC32C();
    /** Whether the delay before the next forced note is running, counted from {@code grownSinceNanos}. */
    private boolean waiting;
    private long grownSinceNanos;
    /** Counts the attempts at a forced note; its lowest bit selects the page to overwrite. */
    private int forces;

    private LogLength(VoteFile votes, Path file, FileChannel channel, Disk disk, Progress progress,
                      LongSupplier clock) {
        this.votes = votes;
        this.file = file;
        this.channel = channel;
        this.run = votes.bootCounter();
        this.disk = disk;
        this.progress = progress;
        this.clock = clock;
    }

    /** Forces the current run's first notes, with {@code durableRecords}, and clears the flag of a failed force. */
    public static LogLength begin(Path dir, VoteFile votes, long durableRecords, Disk disk, Progress progress,
                                  LongSupplier clock)
        throws IOException {
        final Path file = VoteFile.path(dir);
        final FileChannel channel = disk.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            final LogLength length = new LogLength(votes, file, channel, disk, progress, clock);
            for (int page = FIRST_PAGE; page <= LAST_PAGE; page++) {
                length.write(place(page), length.note, length.crc, durableRecords);
            }
            mark(channel, 0, disk);
            disk.force(channel, true);
            if (disk.writesInPlace(dir)) {
                length.mapped = disk.map(channel, MAPPED_BYTES);
                length.mappedBuffer.wrap(length.mapped);
            }
            return length;
        } catch (IOException | RuntimeException | Error e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Reads the highest count that was noted in {@code run}, or 0 without a valid note, and the flag of a failed force.
     *
     * @param run the vote file's boot counter
     */
    public static Noted noted(Path dir, long run, Disk disk) throws IOException {
        final Path file = VoteFile.path(dir);
        try (FileChannel channel = disk.open(file, StandardOpenOption.READ)) {
            long records = 0;
            for (int page = FIRST_PAGE; page <= LAST_PAGE; page++) {
                records = Math.max(records, noted(file, channel, place(page), run, disk));
            }
            records = Math.max(records, noted(file, channel, place(FIRST_PAGE) + DISTANCE, run, disk));
            final ByteBuffer mark = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            return new Noted(records,
                VoteFile.readAt(file, channel, MARK_PLACE, mark, disk) && mark.getLong(0) == MARK);
        }
    }

    /** Returns the offset of a page in the vote file. */
    private static long place(int page) {
        return (long) page * VoteFile.SLOT_DISTANCE;
    }

    /** Returns the count in the note at the offset {@code place}, or 0 if the note is damaged or of another run. */
    private static long noted(Path file, FileChannel channel, long place, long run, Disk disk) throws IOException {
        final ByteBuffer bytes = newBuffer();
        if (!VoteFile.readAt(file, channel, place, bytes, disk)) {
            return 0;
        }
        final boolean counts = bytes.getInt(0) == crc(new CRC32C(), bytes) && bytes.getInt(4) == VERSION
            && bytes.getLong(8) == MAGIC && bytes.getLong(16) == run;
        return counts ? bytes.getLong(24) : 0;
    }

    /**
     * Sets the flag of a failed force, which stays until a start has rewritten what the disk may lack. The flag is not
     * forced, since it matters only while the page cache hides such a loss. An I/O error is only logged.
     */
    static void distrust(Path dir, Disk disk) {
        final Path file = VoteFile.path(dir);
        try (FileChannel channel = disk.open(file, StandardOpenOption.WRITE)) {
            mark(channel, MARK, disk);
        } catch (IOException e) {
            LOGGER.log(System.Logger.Level.WARNING, file + ": a failed force cannot be noted: " + Causes.of(e) + "; "
                + FileFailures.advice(e, "check the disk before this node is started again")
                + (FileFailures.isOfProcess(e) ? "; check the disk first if the force had another cause" : ""));
        }
    }

    /** Writes the flag of a failed force: {@link #MARK} sets it, and 0 clears it. */
    private static void mark(FileChannel channel, long mark, Disk disk) throws IOException {
        VoteFile.write(channel, ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(0, mark),
            MARK_PLACE, disk);
    }

    /** Sets the callback that wakes the preparer when {@link #forceWhenDue} has work. */
    public void setPreparerWake(Runnable wake) {
        wakePreparer = wake;
    }

    /**
     * Notes {@code durableRecords} without a force. The log thread calls it before it reports those records to the loop
     * thread. A failed write is logged the first time, and otherwise ignored.
     */
    public void reached(long durableRecords) {
        records = durableRecords;
        try {
            writeUnforced(durableRecords);
        } catch (IOException e) {
            if (!writeFailureLogged) { // a full disk that copies on write
                LOGGER.log(System.Logger.Level.WARNING, file + ": the length of the log cannot be noted: "
                    + Causes.of(e)
                    + "; if the log lost its end now, the next start would not notice; check the disk's space");
            }
            writeFailureLogged = true;
        }
        if (!grown) {
            grown = true;
            wakePreparer.run();
        }
    }

    /**
     * Makes a note that outlives a power failure, if the log has grown and it is time. Called by the preparer. It is
     * time {@code FORCE_NANOS} after the first call that saw the growth. Nothing is due once the vote file has failed,
     * and a failed force fails the log.
     *
     * @return the nanoseconds until it is time, or {@link #NOTHING_DUE}, also after this call has forced a note
     */
    public long forceWhenDue() {
        if (!grown || votes.hasFailed()) {
            return NOTHING_DUE;
        }
        final long now = clock.getAsLong();
        if (!waiting) {
            waiting = true;
            grownSinceNanos = now;
        }
        final long left = grownSinceNanos + FORCE_NANOS - now;
        if (left > 0) {
            return left;
        }
        waiting = false;
        grown = false; // cleared before records is read, so that later growth sets it again
        force();
        return NOTHING_DUE;
    }

    /** A failed write is ignored, but a failed force fails the log. */
    private void force() {
        final long place = place(FIRST_FORCED_PAGE + (forces++ & 1));
        try {
            write(place, forcedNote, forcedCrc, records);
        } catch (IOException noSpace) {
            return; // the log thread says so
        }
        try {
            disk.force(channel, false);
        } catch (IOException e) {
            progress.poison(file + ": the length of the log could not be made durable: " + Causes.of(e)
                + "; stop this node and check the disk", e);
        }
    }

    private void writeUnforced(long durableRecords) throws IOException {
        final int offset = (turn++ & 1) * DISTANCE;
        if (mapped == null) {
            write(place(FIRST_PAGE) + offset, note, crc, durableRecords);
        } else {
            fill(note, crc, durableRecords);
            mappedBuffer.putBytes(FIRST_PAGE * VoteFile.SLOT_DISTANCE + offset, note, 0, NOTE_BYTES);
        }
    }

    private void write(long place, ByteBuffer bytes, CRC32C sum, long durableRecords) throws IOException {
        fill(bytes, sum, durableRecords);
        VoteFile.write(channel, bytes, place, disk);
    }

    /** Leaves {@code bytes} ready to be written. */
    private void fill(ByteBuffer bytes, CRC32C sum, long durableRecords) {
        bytes.clear();
        bytes.putInt(4, VERSION).putLong(8, MAGIC).putLong(16, run).putLong(24, durableRecords);
        bytes.putInt(0, crc(sum, bytes));
        bytes.clear();
    }

    /** Moves the buffer's position to the note's end. */
    private static int crc(CRC32C sum, ByteBuffer bytes) {
        sum.reset();
        bytes.limit(NOTE_BYTES).position(Integer.BYTES);
        sum.update(bytes);
        return (int) sum.getValue();
    }

    private static ByteBuffer newBuffer() {
        return ByteBuffer.allocateDirect(NOTE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Unmaps and closes the file. The log thread must have ended. */
    @Override
    public void close() throws IOException {
        IoUtil.unmap(mapped);
        mapped = null;
        channel.close();
    }
}
