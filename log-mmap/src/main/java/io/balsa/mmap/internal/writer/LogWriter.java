package io.balsa.mmap.internal.writer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;

import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.internal.directory.LogLength;
import io.balsa.mmap.internal.directory.LogLevel;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.recovery.Recovered;
import io.balsa.mmap.internal.segment.IndexMap;
import io.balsa.mmap.internal.segment.RecordEntries;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.segment.SegmentSpace;
import io.balsa.mmap.internal.segment.SegmentTable;
import io.balsa.mmap.internal.segment.SegmentView;
import io.balsa.mmap.internal.tail.EntryPacker;
import io.balsa.mmap.internal.tail.Progress;
import io.balsa.mmap.internal.tail.Tail;
import io.balsa.mmap.record.CloseEncoder;
import io.balsa.mmap.record.EntryDecoder;
import io.balsa.mmap.record.RecordHeaderEncoder;
import io.balsa.mmap.record.ResetDecoder;
import io.balsa.mmap.record.SegmentHeaderEncoder;
import io.balsa.mmap.record.TruncateDecoder;
import io.balsa.raft.spi.Causes;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Durations;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage.Identity;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.spi.TimerSlack;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The log thread: brings records from the tail to the segment, forces, says so. Group commit needs no timer: the next
 * batch is whatever came in during the last force. While it sleeps, the loop may {@link #writeBorrowed borrow} its
 * work, and with it all that belongs to the log thread. A pooled log has {@link #writePooled tasks} in its place.
 */
public final class LogWriter implements Runnable {
    // Bounds how long the first entry of a batch waits for the last.
    private static final int BATCH_BYTES = 4 << 20;
    /**
     * The disk counts as quick after so many forces in a row that took this long at most. So fewer than one force in a
     * hundred is slow on the loop of a leader, where it delays commits that the other disks could have made.
     */
    private static final int QUICK_FORCES = 100;
    private static final long QUICK_NS = 1_000_000;

    private final Identity identity;
    private final Path runDirectory;
    private final int segmentBytes;
    private final int maxRecordLength;
    private final Tail tail;
    private final Progress progress;
    private final Journal journal;
    private final SegmentPreparer preparer;
    private final IndexMap indexMap;
    private final SegmentTable segments;
    private final Disk disk;
    private final ZeroedAhead zeros;
    private final ActiveSegment active;
    private final RecordBatch batch;
    private final LogLength length;
    private final DirectoryForces directories;
    private final WriterIdle idle;
    private final LongSupplier clock;
    private final ForcePause pause;
    private final LogLevel level;
    private final Progress.Failure lateFailure;
    private final StaleBytes stale;
    private final EntryPacker packer;
    private final boolean documentPerEntry;
    private final ForceMeter meter = new ForceMeter();

    private final CRC32C crc = new CRC32C();
    private final RecordHeaderEncoder header = new RecordHeaderEncoder();
    private final ByteBuffer ownBytes = ByteBuffer.allocateDirect(256);
    private final UnsafeBuffer ownRecord = new UnsafeBuffer(ownBytes);

    private int softEnd;
    private int storeTag;
    private long nextIndex;
    private long nextRecordSeq;
    private long durableRecordSeq;
    private int prevCrc;
    private long written;
    private boolean isReleased;
    private int quickForces;
    private volatile boolean isQuick;
    private volatile boolean isShrinkDue;
    private long lastEntry = Progress.NO_ENTRY;

    public LogWriter(Identity identity, Path runDirectory, MmapConfig config, int maxRecordLength, Tail tail,
                     Progress progress, Journal journal, SegmentPreparer preparer, Disk disk, ZeroedAhead zeros,
                     LogLength length, DirectoryForces directories, Recovered recovered, WriterIdle idle,
                     LogLevel level, boolean isPooled, LongSupplier clock) {
        this.identity = identity;
        this.runDirectory = runDirectory;
        this.segmentBytes = config.segmentBytes();
        this.softEnd = SegmentSpace.firstSoftEnd(segmentBytes, identity.nodeId());
        this.maxRecordLength = maxRecordLength;
        this.tail = tail;
        this.progress = progress;
        this.journal = journal;
        this.preparer = preparer;
        this.indexMap = recovered.indexMap();
        this.segments = recovered.segments();
        this.disk = disk;
        this.zeros = zeros;
        this.stale = new StaleBytes(disk);
        this.active = switch (config.writer()) {
            case MAPPED -> new SegmentByMapping(journal, disk, zeros, stale, segmentBytes, maxRecordLength);
            case CALLS -> new SegmentByCalls(disk, zeros, stale);
        };
        this.batch = new RecordBatch(journal, active, isPooled);
        this.length = length;
        this.directories = directories;
        this.idle = idle;
        this.clock = clock;
        this.pause = new ForcePause(progress,
            identity.durability() == Durability.MEMORY_QUORUM ? config.forcePause().toNanos() : 0, clock);
        this.level = level;
        this.lateFailure = new Progress.Failure(runDirectory + ": a write failed on a mapped page or for lack of "
            + "memory; nothing since counts as durable, stop this node and check the disk and the heap", null);
        this.packer = new EntryPacker(tail);
        this.documentPerEntry = config.documentPerEntry();
        this.nextIndex = recovered.lastIndex() + 1;
        this.nextRecordSeq = recovered.lastRecordSeq() + 1;
        this.durableRecordSeq = recovered.lastRecordSeq();
        this.prevCrc = recovered.lastCrc();
    }

    /** The record sequence up to which everything is durable; for the thread that waited for this one to end. */
    public long durableRecordSeq() {
        return durableRecordSeq;
    }

    public ForcePause pause() {
        return pause;
    }

    public LogLevel level() {
        return level;
    }

    /** Returns whether entries are packed, as they then are for good. Any thread. */
    public boolean packs() {
        return level.isReached() && !documentPerEntry;
    }

    /** Returns how long the forces have taken. Any thread. */
    public Durations forces() {
        return meter.read();
    }

    /** Begins the first segment of this run, on the opener's thread, before the log thread starts. */
    public void begin() throws IOException {
        final int payload = beginSegment();
        // The library's framing is an assumption of ours: see that we can read what it wrote before relying on it.
        try (SegmentView view = SegmentView.open(journal.file(), journal.segment(), disk)) {
            if (view.firstPayload() != payload || !view.isRecord(payload)) {
                throw new RaftException("a record written to " + journal.file() + " cannot be read back; "
                    + "use the Chronicle Queue version this log was built for");
            }
        }
    }

    @Override
    public void run() {
        TimerSlack.lower();
        write(true);
    }

    /** Writes and forces all that was handed over, as a {@link PooledTask}; returns false once the log has ended. */
    public boolean writePooled() {
        try {
            return write(false);
        } catch (Error late) { // see writeBorrowed
            progress.poison(lateFailure);
            return !isReleased && write(false);
        }
    }

    private boolean write(boolean waitsForMore) {
        boolean goesOn = false;
        try {
            goesOn = writeBatches(waitsForMore);
            if (!goesOn && !progress.poisoned()) {
                close();
            }
        } catch (IOException | RuntimeException | Error e) {
            fail(e);
        } finally {
            if (!goesOn) {
                release();
            }
        }
        return goesOn;
    }

    /**
     * Ends the log. Nothing is tried again: after a failed force the kernel may have dropped the pages, and the next
     * force would succeed without them.
     *
     * @param cause an {@link InternalError} is a mapped page that could not be read or written (SIGBUS)
     */
    public void fail(Throwable cause) {
        progress.poison(journal.namedFile() + ": write or force failed: " + Causes.of(cause)
            + "; nothing since counts as durable, stop this node and check the disk", cause);
    }

    /** Returns false when the log is closing and all is durable, or when it has failed. */
    private boolean writeBatches(boolean waitsForMore) throws IOException {
        while (!progress.poisoned()) {
            final boolean isClosing = progress.closing(); // first: all that was handed over before it is seen below
            final long appended = progress.appended();
            if (level.isDue()) {
                reachLevel();
            } else if (isShrinkDue) {
                isShrinkDue = false;
                batch.shrink();
            } else if (written != appended) {
                if (appended - written < BATCH_BYTES) {
                    pause.await(written);
                }
                writeBatch(progress.appended());
                force();
                idle.worked();
            } else if (isClosing) {
                return false;
            } else if (waitsForMore) {
                idle.idle(appended);
            } else {
                return true;
            }
        }
        return false;
    }

    /** Returns by how much a pooled log's buffer for writes has grown. Any thread. */
    public int grownBytes() {
        return batch.grownBytes();
    }

    /** Has the writer give that memory back before its next batch. Any thread. */
    public void shrinkSoon() {
        isShrinkDue = true;
    }

    /** Returns whether the last forces were all short. Any thread. */
    public boolean isQuick() {
        return isQuick;
    }

    /**
     * Writes and forces one batch on a thread that has {@link Progress#borrow borrowed} this work, and gives it back.
     * What may take long, such as a new segment, is left to the log thread.
     *
     * @return whether the log thread is needed now
     */
    public boolean writeBorrowed() {
        try {
            return writeAndGiveBack();
        } catch (Error late) { // the JVM throws the fault of a mapped page at a point of its choice; or no memory
            progress.poison(lateFailure);
            progress.giveBack();
            return true;
        }
    }

    private boolean writeAndGiveBack() {
        try {
            final long appended = progress.appended();
            if (!progress.poisoned() && !level.isDue() && appended - written <= softEnd - batch.position()) {
                writeBatch(appended);
                force();
            }
        } catch (IOException | RuntimeException | Error e) {
            fail(e);
        }
        final long reached = written;
        progress.giveBack();
        // Whoever found the work lent has woken nobody.
        return progress.appended() != reached || progress.closing() || progress.poisoned() || level.isDue();
    }

    private void reachLevel() {
        try {
            level.reach();
        } catch (StorageException e) { // which names the vote file
            progress.poison(e.getMessage(), e);
        }
    }

    private void writeBatch(long appended) throws IOException {
        final long enough = written + BATCH_BYTES;
        final boolean packs = packs();
        while (written != appended && written < enough) {
            final int length = tail.recordLength(written);
            final long packed = packs && length > 0 ? packer.pack(written, appended) : written;
            if (packed != written) {
                writePacked(packed);
            } else {
                if (length > 0) {
                    writeItem(length);
                }
                written = tail.next(written);
            }
        }
    }

    /** Writes the record that holds the entries of the tail up to a position. */
    private void writePacked(long end) throws IOException {
        final int length = packer.length();
        rollIfFull(length);
        lastEntry = packer.lastEntry();
        nextIndex = RecordEntries.lastIndex(tail.buffer(lastEntry), tail.record(lastEntry)) + 1;
        completeHeader(packer.record(), packer.bytes(), 0, length);
        final long location = IndexMap.location(journal.segment(), batch.add(packer.bytes(), 0, length));
        for (; written != end; written = tail.next(written)) {
            if (tail.recordLength(written) > 0) {
                tail.setLocation(written, location);
            }
        }
    }

    private void writeItem(int length) throws IOException {
        rollIfFull(length);
        final UnsafeBuffer tailBuffer = tail.buffer(written);
        final ByteBuffer tailBytes = tail.bytes(written);
        final int record = tail.record(written);
        switch (Records.templateId(tailBuffer, record)) {
            case EntryDecoder.TEMPLATE_ID -> {
                lastEntry = written;
                nextIndex = Records.entryIndex(tailBuffer, record) + 1;
            }
            case TruncateDecoder.TEMPLATE_ID -> nextIndex = Records.truncatedFrom(tailBuffer, record);
            case ResetDecoder.TEMPLATE_ID -> nextIndex = Records.resetTo(tailBuffer, record) + 1;
            default -> {
                // a compaction: the next entry is the one it was
            }
        }
        completeHeader(tailBuffer, tailBytes, record, length);
        tail.setLocation(written, IndexMap.location(journal.segment(), batch.add(tailBytes, record, length)));
    }

    private void completeHeader(UnsafeBuffer buffer, ByteBuffer bytes, int record, int length) {
        header.wrap(buffer, record).storeTag(storeTag).prevCrc(prevCrc & 0xFFFF_FFFFL).recordSeq(nextRecordSeq)
            .durableSeq(durableRecordSeq);
        prevCrc = Records.crc(crc, bytes, record, length);
        Records.setCrc(buffer, record, prevCrc);
        nextRecordSeq++;
    }

    /** Writes what is still to be written, makes it durable, and only then says so. */
    private void force() throws IOException {
        final long beganNs = clock.getAsLong();
        meter.begin(beganNs);
        batch.force();
        final long endedNs = clock.getAsLong();
        meter.end(nextIndex - 1, nextRecordSeq - 1 - durableRecordSeq, endedNs);
        quickForces = endedNs - beganNs <= QUICK_NS ? Math.min(quickForces + 1, QUICK_FORCES) : 0;
        if (isQuick != (quickForces == QUICK_FORCES)) {
            isQuick = quickForces == QUICK_FORCES;
        }
        if (progress.poisoned()) { // by who forces zeros in the same file: what it was told of may be ours
            throw new IOException("the log has failed elsewhere");
        }
        onAllDurable();
        progress.setDurable(written, lastEntry);
    }

    private void rollIfFull(int length) throws IOException {
        final int end = batch.position() + SegmentSpace.footprint(length);
        if (end <= softEnd) {
            return;
        }
        final int next = journal.segment() + 1;
        // The reserve is for what must always fit. Everything else was refused by roomFor.
        if (!preparer.claim(next) && end <= SegmentSpace.hardEnd(segmentBytes)) {
            return;
        }
        // The new segment's header says that everything before it is durable, so that must be true first; nor shall
        // what is written wait for space that only its successors need.
        force();
        while (!preparer.claim(next)) {
            preparer.wakeIfDue(System.nanoTime()); // the loop stops polling when it closes the log
            LockSupport.parkNanos(this, SegmentSpace.WAIT_NANOS);
            if (progress.poisoned()) {
                throw new IOException("the log has failed elsewhere");
            }
            // A close waits for a slow disk as it does for a force, and gives up on a full one.
            if (progress.closing() && preparer.isRefused()) {
                throw new IOException("no space for the next segment");
            }
        }
        active.prepareEnd();
        segments.complete(journal.segment(), SegmentSpace.fileEnd(batch.position()));
        zeros.leave();
        journal.roll(SegmentSpace.fileEnd(batch.position()));
        indexMap.provideChunk();
        softEnd = SegmentSpace.softEnd(segmentBytes);
        beginSegment();
    }

    private int beginSegment() throws IOException {
        storeTag = Records.storeTag(identity.storeId(), journal.segment());
        new SegmentHeaderEncoder().wrapAndApplyHeader(ownRecord, 0, header)
            .clusterId(identity.clusterId()).storeId(identity.storeId()).firstRecordSeq(nextRecordSeq)
            .nextIndex(nextIndex).segment(journal.segment()).nodeId(identity.nodeId());
        final int length = completeOwnHeader(SegmentHeaderEncoder.BLOCK_LENGTH);
        final int payload = batch.begin(ownRecord, length);
        segments.begin(journal.segment(), journal.file());
        final boolean isReused = preparer.isReused(journal.segment());
        preparer.want(journal.segment() + 1);
        stale.begin(journal.file(), isReused);
        active.begin(journal.file(), payload, batch.position());
        if (!isReused) {
            zeros.begin(journal.file(), batch.position());
        }
        directories.force(runDirectory);
        onAllDurable();
        return payload;
    }

    private void onAllDurable() {
        durableRecordSeq = nextRecordSeq - 1;
        length.reached(durableRecordSeq);
        publishLimits();
    }

    private int completeOwnHeader(int blockLength) {
        header.wrap(ownRecord, 0).bodyLength(blockLength);
        final int length = Records.HEADER + blockLength;
        completeHeader(ownRecord, ownBytes, 0, length);
        return length;
    }

    private void publishLimits() {
        // A staggered end holds only when the next segment is ready: without one, this segment is used in full.
        final int left = Math.max(0, SegmentSpace.softEnd(segmentBytes) - batch.position());
        // A record that does not fit here leaves up to its own length unused, here and in the next segment.
        final int leftHere = Math.max(0, softEnd - batch.position() - maxRecordLength);
        final int leftNext = SegmentSpace.softEnd(segmentBytes) - SegmentSpace.BEGIN - maxRecordLength;
        progress.setLimits(written + left, written + leftHere + leftNext);
    }

    /** Marks a clean stop: recovery then knows that nothing is missing. */
    private void close() throws IOException {
        new CloseEncoder().wrapAndApplyHeader(ownRecord, 0, header).lastIndex(nextIndex - 1);
        batch.add(ownBytes, 0, completeOwnHeader(CloseEncoder.BLOCK_LENGTH));
        force();
        stale.forceZeros();
    }

    /** Lets go of the files, also when the log failed. */
    public void release() {
        isReleased = true;
        zeros.leave();
        try {
            try (stale) {
                journal.close();
            } finally {
                active.close();
            }
        } catch (IOException | RuntimeException | InternalError e) {
            progress.poison(runDirectory + ": could not be closed: " + Causes.of(e), e);
        }
    }
}
