package io.balsa.mmap.internal.writer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;

import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.internal.directory.LogLength;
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
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.HeapReserve;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.shared.TimerSlack;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Durations;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage.Identity;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Copies records from the {@linkplain Tail tail} to the current segment, forces them, and publishes the durable
 * position. Group commit needs no timer: the next batch is whatever was appended during the last force.
 *
 * <p>It runs on the log thread. While that thread is parked, the loop may borrow its work and all of its state; see
 * {@link #writeBorrowed}. A {@linkplain PooledTask pooled} log calls {@link #writePooled} instead.
 */
public final class LogWriter implements Runnable {
    // Bounds how long the first entry of a batch waits for the last.
    private static final int BATCH_BYTES = 4 << 20;
    /** The disk counts as quick while this many of its last 32 forces took at most {@link #QUICK_NS}. */
    private static final int QUICK_FORCES = 24;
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
    private final DescriptorShortage shortage;
    private final WriterIdle idle;
    private final LongSupplier clock;
    private final ForcePause pause;
    /** The preallocated message for an {@code Error} that escapes the usual handling, as when the heap is full. */
    private final String lateFailure;
    private final StaleBytes stale;
    private final EntryPacker packer;
    /** Whether each entry keeps a record of its own. */
    private final boolean documentPerEntry;
    private final ForceMeter meter = new ForceMeter();

    private final CRC32C crc = new CRC32C();
    private final RecordHeaderEncoder header = new RecordHeaderEncoder();
    private final ByteBuffer ownBytes = ByteBuffer.allocateDirect(256);
    private final UnsafeBuffer ownRecord = new UnsafeBuffer(ownBytes);

    /** The offset in the current segment past which a record goes to the next segment, if that is ready. */
    private int softEnd;
    /** The {@linkplain Records#storeTag tag} of the current segment. */
    private int storeTag;
    /** The index of the log's next entry, as of the records that were added to {@code batch}. */
    private long nextIndex;
    private long nextRecordSeq;
    private long durableRecordSeq;
    private int prevCrc;
    /** The tail position before which all items were added to {@code batch}. They need not be durable yet. */
    private long written;
    private boolean isReleased;
    /** Has a bit for each of the last 32 forces, which is set if that force was quick. */
    private volatile int quickForces;
    private volatile boolean isShrinkDue;
    private volatile boolean awaitsSegment;
    /**
     * The tail position of the last item with entries that was added to {@code batch}, or {@code Progress.NO_ENTRY}.
     */
    private long lastEntry = Progress.NO_ENTRY;

    public LogWriter(Identity identity, Path runDirectory, MmapConfig config, int maxRecordLength, Tail tail,
                     Progress progress, Journal journal, SegmentPreparer preparer, Disk disk, ZeroedAhead zeros,
                     LogLength length, DirectoryForces directories, Recovered recovered, WriterIdle idle,
                     boolean isPooled, LongSupplier clock) {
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
        this.shortage = preparer.shortage();
        this.idle = idle;
        this.clock = clock;
        this.pause = new ForcePause(progress,
            identity.durability() == Durability.MEMORY_QUORUM ? config.forcePause().toNanos() : 0, clock);
        this.lateFailure = runDirectory + ": a write failed on a mapped page or for lack of "
            + "memory; nothing since counts as durable, stop this node and check the disk and the heap";
        this.packer = new EntryPacker(tail);
        this.documentPerEntry = config.documentPerEntry();
        this.nextIndex = recovered.lastIndex() + 1;
        this.nextRecordSeq = recovered.lastRecordSeq() + 1;
        this.durableRecordSeq = recovered.lastRecordSeq();
        this.prevCrc = recovered.lastCrc();
    }

    /** Returns the sequence number of the last durable record. Other threads may call it once the writer has ended. */
    public long durableRecordSeq() {
        return durableRecordSeq;
    }

    public ForcePause pause() {
        return pause;
    }

    /** Returns whether short entries are packed into shared records. Any thread may call this. */
    public boolean packs() {
        return !documentPerEntry;
    }

    /** Returns how long the forces have taken. Any thread may call this. */
    public Durations forces() {
        return meter.read();
    }

    /**
     * Implements {@link io.balsa.raft.spi.RaftLog#pendingForce}. The number comes from the durable position, so it
     * covers all that precedes a force too, such as a write or a new segment. Any thread may call this.
     */
    public long pendingForce() {
        final long durable = progress.durable();
        final boolean hasWork = progress.appended() != durable;
        final boolean lacksRoom = shortage.holdsWriter() || (awaitsSegment && preparer.isRefused());
        return hasWork && !lacksRoom && !pause.isUnderWay() && !progress.poisoned() ? durable + 1 : 0;
    }

    /** Begins the first segment of this run, on the opener's thread, before the log thread starts. */
    public void begin() throws IOException {
        final int payload = beginSegment();
        shortage.onRunning();
        // Balsa's reader assumes Chronicle Queue's framing, so the first record is read back to check that.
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
            progress.poison(lateFailure, late);
            return !isReleased && write(false);
        }
    }

    /**
     * Returns whether the log is still open. An error in writing fails the log instead of being thrown.
     *
     * @param waitsForMore whether to wait for further records, or to return once all are durable
     */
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
     * Fails the log for good with {@code cause}. Nothing is tried again: after a failed force the kernel may have
     * dropped the pages, and the next force would succeed without them. This only publishes the failure;
     * {@code release} closes the files.
     *
     * @param cause an {@link InternalError} is a mapped page that could not be read or written (SIGBUS)
     */
    public void fail(Throwable cause) {
        if (ThreadGuard.isFullHeap(cause)) { // wording it could initialise a class, which would stay broken
            progress.poison(lateFailure, cause);
            return;
        }
        progress.poison(journal.namedFile() + ": write or force failed: " + Causes.of(cause)
            + "; nothing since counts as durable, stop this node and check the disk", cause);
    }

    /**
     * Returns true when no work is left and {@code waitsForMore} is false. Returns false when the log is closing and
     * all is durable, or when it has failed.
     */
    private boolean writeBatches(boolean waitsForMore) throws IOException {
        while (!progress.poisoned()) {
            final boolean isClosing = progress.closing(); // read first, so that appended covers all earlier items
            final long appended = progress.appended();
            if (isShrinkDue) {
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

    /** Returns the bytes by which a pooled log's write buffer has grown. Any thread may call this. */
    public int grownBytes() {
        return batch.grownBytes();
    }

    /**
     * Asks the writer to shrink its write buffer to the initial size before its next batch. Any thread may call this.
     * It does not wake the writer.
     */
    public void shrinkSoon() {
        isShrinkDue = true;
    }

    /** Returns whether most of the recent forces were quick. Any thread may call this. */
    public boolean isQuick() {
        return Integer.bitCount(quickForces) >= QUICK_FORCES;
    }

    /**
     * Writes and forces one batch on a thread that has {@link Progress#borrow borrowed} this work, and gives it back.
     * What may take long, such as a new segment, is left to the log thread. An error fails the log instead of being
     * thrown.
     *
     * @return whether the caller must wake the log thread, because work is left or the log is closing or has failed
     */
    public boolean writeBorrowed() {
        try {
            return writeAndGiveBack();
        } catch (Error late) { // the JVM throws the fault of a mapped page at a point of its choice; or no memory
            progress.poison(lateFailure, late);
            progress.giveBack();
            return true;
        }
    }

    /** Returns whether the log thread is needed. */
    private boolean writeAndGiveBack() {
        try {
            final long appended = progress.appended();
            if (!progress.poisoned() && appended - written <= softEnd - batch.position()) {
                writeBatch(appended);
                force();
            }
        } catch (IOException | RuntimeException | Error e) {
            fail(e);
        }
        final long reached = written;
        progress.giveBack();
        // A thread that published work while the writer was lent has woken nobody, so this one checks for such work.
        return progress.appended() != reached || progress.closing() || progress.poisoned();
    }

    /** Leaves the batch's force to the caller. It may block if the segment fills meanwhile. */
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

    /** Writes the packer's record, which covers the items from {@code written} to the tail position {@code end}. */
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

    /** Writes the record at {@code written}, which has {@code length} bytes. The caller advances {@code written}. */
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
                // A compaction record leaves nextIndex unchanged.
            }
        }
        completeHeader(tailBuffer, tailBytes, record, length);
        tail.setLocation(written, IndexMap.location(journal.segment(), batch.add(tailBytes, record, length)));
    }

    /** Chains the record to the previous one. {@code buffer} and {@code bytes} are views of the same memory. */
    private void completeHeader(UnsafeBuffer buffer, ByteBuffer bytes, int record, int length) {
        header.wrap(buffer, record).storeTag(storeTag).prevCrc(prevCrc & 0xFFFF_FFFFL).recordSeq(nextRecordSeq)
            .durableSeq(durableRecordSeq);
        prevCrc = Records.crc(crc, bytes, record, length);
        Records.setCrc(buffer, record, prevCrc);
        nextRecordSeq++;
    }

    /** Publishes {@code written} as durable only after the force, and only if the log has not failed meanwhile. */
    private void force() throws IOException {
        final long beganNs = clock.getAsLong();
        meter.begin(beganNs);
        batch.force();
        final long endedNs = clock.getAsLong();
        meter.end(nextIndex - 1, nextRecordSeq - 1 - durableRecordSeq, endedNs);
        final int earlier = quickForces << 1; // one thread at a time forces
        quickForces = endedNs - beganNs <= QUICK_NS ? earlier | 1 : earlier;
        if (progress.poisoned()) { // the preparer forces this file too, and may have got this batch's error
            throw new IOException("the log has failed elsewhere");
        }
        onAllDurable();
        progress.setDurable(written, lastEntry);
    }

    /**
     * While the next segment is not ready, it uses this one's {@linkplain SegmentSpace reserve}, and blocks once that
     * is used up.
     */
    private void rollIfFull(int length) throws IOException {
        final int end = batch.position() + SegmentSpace.footprint(length);
        if (end <= softEnd) {
            return;
        }
        final int next = journal.segment() + 1;
        // The reserve is for what must always fit, and for the headers of a follower's batch.
        if (!preparer.claim(next) && end <= SegmentSpace.hardEnd(segmentBytes)) {
            return;
        }
        // The new segment's header declares all earlier records durable, so they are forced first. This also keeps them
        // from waiting for space that only later records need.
        force();
        while (!preparer.claim(next)) {
            awaitsSegment = true;
            preparer.wakeIfDue(System.nanoTime()); // the loop stops polling when it closes the log
            LockSupport.parkNanos(this, SegmentSpace.WAIT_NANOS);
            Thread.interrupted(); // The flag would end every later park at once, and close the segment.
            if (progress.poisoned()) {
                throw new IOException("the log has failed elsewhere");
            }
            // A close waits for a slow disk as it does for a force, and gives up on a full one.
            if (progress.closing() && preparer.isRefused()) {
                throw new IOException("no space for the next segment");
            }
        }
        awaitsSegment = false;
        active.prepareEnd();
        segments.complete(journal.segment(), SegmentSpace.fileEnd(batch.position()));
        zeros.leave();
        journal.roll(SegmentSpace.fileEnd(batch.position()));
        indexMap.provideChunk();
        softEnd = SegmentSpace.softEnd(segmentBytes);
        beginSegment();
    }

    /** Returns the file offset of the new segment's header record, which is durable by then. */
    private int beginSegment() throws IOException {
        storeTag = Records.storeTag(identity.storeId(), journal.segment());
        new SegmentHeaderEncoder().wrapAndApplyHeader(ownRecord, 0, header)
            .clusterId(identity.clusterId()).storeId(identity.storeId()).firstRecordSeq(nextRecordSeq)
            .nextIndex(nextIndex).segment(journal.segment()).nodeId(identity.nodeId());
        final int length = completeOwnHeader(SegmentHeaderEncoder.BLOCK_LENGTH);
        shortage.outlast(journal::open);
        final int payload = batch.begin(ownRecord, length);
        segments.begin(journal.segment(), journal.file());
        final boolean isReused = preparer.takeReusedFlag(journal.segment());
        preparer.want(journal.segment() + 1);
        shortage.outlast(() -> stale.begin(journal.file(), isReused));
        shortage.outlast(() -> active.begin(journal.file(), payload, batch.position()));
        if (!isReused) {
            zeros.begin(journal.file(), batch.position());
        }
        shortage.outlast(() -> directories.force(runDirectory));
        onAllDurable();
        return payload;
    }

    /** Must precede the publishing of the durable position: {@link LogLength} notes records before they count. */
    private void onAllDurable() {
        durableRecordSeq = nextRecordSeq - 1;
        length.reached(durableRecordSeq);
        publishLimits();
    }

    /** Returns the length of {@code ownRecord}, a segment header or close record. */
    private int completeOwnHeader(int blockLength) {
        header.wrap(ownRecord, 0).bodyLength(blockLength);
        final int length = Records.HEADER + blockLength;
        completeHeader(ownRecord, ownBytes, 0, length);
        return length;
    }

    /** Tells the loop thread up to which tail positions records surely fit on disk. */
    private void publishLimits() {
        // A staggered end holds only when the next segment is ready: without one, this segment is used in full.
        final int left = Math.max(0, SegmentSpace.softEnd(segmentBytes) - batch.position());
        // A record that does not fit here leaves up to its own length unused, here and in the next segment.
        final int leftHere = Math.max(0, softEnd - batch.position() - maxRecordLength);
        final int leftNext = SegmentSpace.softEnd(segmentBytes) - SegmentSpace.BEGIN - maxRecordLength;
        progress.setLimits(written + left, written + leftHere + leftNext);
    }

    /** Writes and forces a close record, from which recovery knows that nothing is missing. The files stay open. */
    private void close() throws IOException {
        new CloseEncoder().wrapAndApplyHeader(ownRecord, 0, header).lastIndex(nextIndex - 1);
        batch.add(ownBytes, 0, completeOwnHeader(CloseEncoder.BLOCK_LENGTH));
        force();
        stale.forceZeros();
    }

    /** Closes the files, also after a failure. An error in closing fails the log. */
    public void release() {
        isReleased = true;
        HeapReserve.awaitRoomAfter(progress.cause());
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
