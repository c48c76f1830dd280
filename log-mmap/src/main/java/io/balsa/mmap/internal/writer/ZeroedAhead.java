package io.balsa.mmap.internal.writer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongSupplier;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.tail.Progress;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.Threads;
import org.agrona.BitUtil;
import org.agrona.IoUtil;

/**
 * Writes and forces zeros in the current segment, ahead of its records, to make the records' forces cheaper.
 *
 * <p>The first write to an allocated but unwritten block changes the file's metadata, which a force must then write
 * too. Over zeros a record is written in place, and its force is one write and a flush. A log that grows fast has long
 * batches and needs the disk's bandwidth, so it gets no zeros until it slows down.
 *
 * <p>The log thread and the {@linkplain SegmentPreparer preparer} write to the same file, and a record must never be
 * zeroed. Each therefore publishes where it will write ({@code reached}, {@code zeroing}) before it reads the other's
 * field, so at least one sees a conflict. The preparer then skips ahead; the log thread waits for one page.
 */
public final class ZeroedAhead implements AutoCloseable {
    private static final int PAGE = 4096;
    /** The bytes of zeros in one force. An entry's force may have to wait for that many. */
    private static final int STEP = 256 << 10;
    /** The distance in bytes that the zeros aim to keep ahead of the records. */
    private static final int AHEAD = 16 * STEP;
    /** The minimum size of a segment that gets zeros. Smaller ones fill before zeros could help. */
    private static final int MIN_SEGMENT_BYTES = 4 * AHEAD;
    /** The gap between records and new zeros. It exceeds what Chronicle writes after a record or before the first. */
    private static final int MARGIN = 64 << 10;
    /** The rate of growth above which the log gets no zeros. */
    private static final double MAX_BYTES_PER_NANO = (8 << 20) / 1e9;
    private static final int NOTHING = Integer.MAX_VALUE;
    private static final int SPINS = 1_000;
    private static final long PARK_NS = 50_000;

    /** Holds both threads' state for the current segment. A segment that was left gets no more zeros. */
    private static final class Segment {
        private final Path file;
        /** The offset up to which the log thread writes, apart from {@link #MARGIN}. The log thread sets it. */
        private volatile int reached;
        /** The offset of the page that the preparer is zeroing now, or {@link #NOTHING}. */
        private volatile int zeroing = NOTHING;
        /** The value of {@code reached} at which the preparer wants to be woken for its next step. */
        private volatile int nextStepAt;
        /** The offset at which the zeros of the latest step end. The preparer sets it before it writes them. */
        private volatile int stepEnd;
        /** The offset before which no more zeros are written. At {@code end}, this segment's zeroing is over. */
        private int zeroedTo;
        /** The value of {@code reached} when the preparer last measured the log's growth, at {@code seenNs}. */
        private int seen;
        private long seenNs;

        Segment(Path file, int reached, long nowNs) {
            this.file = file;
            this.reached = reached;
            seen = reached;
            seenNs = nowNs;
        }
    }

    private final Disk disk;
    private final Progress progress;
    private final LongSupplier clock;
    private final int segmentBytes;
    /** The file offset at which zeroing stops, or 0 if this log gets no zeros. */
    private final int end;
    private final ByteBuffer zeros = ByteBuffer.allocateDirect(PAGE);
    /** The current segment, or null before {@code begin} and after {@code leave}. */
    private volatile Segment inUse;
    private volatile Runnable wakePreparer = () -> {};
    /** The segment whose file the preparer holds in {@code channel} and {@code mapped}, or null. */
    private Segment opened;
    private FileChannel channel;
    /** A mapping used to force only the zeros. An error in writing records must reach the log thread's own force. */
    private MappedByteBuffer mapped;
    private int writtenFrom;
    private int writtenTo;

    /**
     * Creates the zeroing for one log.
     *
     * @param inPlace whether the file system writes over what a file holds; else zeros would take the space that
     *                records need
     * @param clock   in nanoseconds, to see how fast the log grows and how long a step takes
     */
    public ZeroedAhead(Disk disk, Progress progress, int segmentBytes, boolean inPlace, LongSupplier clock) {
        this.disk = disk;
        this.progress = progress;
        this.clock = clock;
        this.segmentBytes = segmentBytes;
        end = inPlace && segmentBytes >= MIN_SEGMENT_BYTES ? segmentBytes - MARGIN : 0;
    }

    /** Sets the callback that wakes the preparer when a {@link #step} is due. */
    void setPreparerWake(Runnable wake) {
        wakePreparer = wake;
    }

    // ---- the log thread --------------------------------------------------------------------------------------------

    /** Makes {@code file} the current segment, whose records end at {@code position}. */
    void begin(Path file, int position) {
        inUse = new Segment(file, position, clock.getAsLong());
        wakePreparer.run();
    }

    /**
     * Announces a write that ends at the offset {@code position}, and waits while the preparer zeroes a page in its
     * way. The writer must call it before each write.
     */
    void reach(int position) {
        final Segment segment = inUse;
        if (segment == null) {
            return;
        }
        final int before = segment.reached;
        segment.reached = position;
        for (int polls = 0; segment.zeroing < position + MARGIN; polls++) {
            if (polls < SPINS) {
                Thread.onSpinWait();
            } else {
                Threads.pause(PARK_NS);
            }
        }
        final int nextStepAt = segment.nextStepAt;
        if (before < nextStepAt && position >= nextStepAt) { // once: it may be resting
            wakePreparer.run();
        }
    }

    /**
     * Returns the file offset up to which zeros may have brought a new segment's pages into the page cache. It is 0 if
     * this log gets no zeros.
     */
    int cachedTo() {
        final Segment segment = inUse;
        return Math.max(Math.min(2 * STEP, end), segment == null ? 0 : segment.stepEnd);
    }

    /** Stops the zeroing of the current segment, and waits for a page that is being zeroed. */
    void leave() {
        reach(end);
        inUse = null;
    }

    // ---- the preparer ----------------------------------------------------------------------------------------------

    /** Returns whether the records have come close enough to the end of the zeros for another {@link #step}. */
    boolean isDue() {
        final Segment segment = inUse;
        return segment != null && segment.zeroedTo < end && segment.reached >= segment.nextStepAt
            && !progress.poisoned();
    }

    /** Closes the file of a segment that was left, so that it can be deleted or reused. */
    void letGo() throws IOException {
        if (opened != inUse) {
            close();
        }
    }

    /** Zeroes the beginning of a segment that is not yet in use, without forcing it. */
    void prepare(FileChannel prepared) throws IOException {
        for (int at = 0; at < Math.min(2 * STEP, end); at += PAGE) {
            disk.zero(prepared, zeros.clear(), at);
        }
    }

    /**
     * Writes and forces up to {@link #STEP} bytes of zeros, unless the log grows fast. A failed write only ends the
     * zeroing of this segment; a failed force fails the log.
     *
     * @return the nanoseconds that the step took, or 0 if it attempted no force; the caller derives a pause from
     *     this, so that the log's own forces find the disk free meanwhile
     */
    long step() {
        final Segment segment = inUse;
        if (segment == null) {
            return 0;
        }
        final long startNs = clock.getAsLong();
        try {
            if (opened != segment) {
                close(); // in any case: the file that was left may be deleted, and its space wanted
            }
            if (detectFastGrowth(segment, startNs)) {
                segment.nextStepAt = segment.seen + AHEAD;
                return 0;
            }
            if (opened != segment) {
                open(segment);
            }
            if (!writeZeros(segment)) {
                return 0;
            }
        } catch (IOException | RuntimeException | Error e) {
            segment.zeroedTo = end; // nothing is lost but speed
            return 0;
        }
        try {
            disk.forcePart(channel, mapped, writtenFrom, writtenTo);
        } catch (IOException | RuntimeException | Error e) {
            progress.poison(segment.file + ": force failed: " + Causes.of(e)
                + "; nothing since counts as durable, stop this node and check the disk", e);
        }
        return clock.getAsLong() - startNs;
    }

    /** Returns whether the log has grown too fast for zeros since the last measurement. */
    private static boolean detectFastGrowth(Segment segment, long nowNs) {
        final int grown = segment.reached - segment.seen;
        if (grown < STEP) {
            return false;
        }
        final long lastedNs = nowNs - segment.seenNs;
        segment.seen += grown;
        segment.seenNs = nowNs;
        return grown > MAX_BYTES_PER_NANO * lastedNs;
    }

    private void open(Segment segment) throws IOException {
        channel = disk.open(segment.file, StandardOpenOption.READ, StandardOpenOption.WRITE);
        mapped = disk.map(channel, segmentBytes);
        opened = segment;
        segment.zeroedTo = 2 * STEP;
    }

    /** Returns whether it wrote any zeros, and leaves their range in {@code writtenFrom} and {@code writtenTo}. */
    private boolean writeZeros(Segment segment) throws IOException {
        final int from = Math.max(segment.zeroedTo, BitUtil.align(segment.reached + MARGIN, PAGE));
        final int to = Math.min(from + STEP, end);
        segment.stepEnd = to;
        int at = from;
        while (at < to && zeroPage(segment, at)) {
            at += PAGE;
        }
        // If the records have caught up, the zeros skip far enough ahead not to be caught again at once.
        final int next = at < to ? BitUtil.align(segment.reached + AHEAD / 2, PAGE) : at;
        segment.zeroedTo = Math.min(Math.max(next, segment.zeroedTo), end);
        segment.nextStepAt = segment.zeroedTo - AHEAD + STEP;
        writtenFrom = from;
        writtenTo = at;
        return at > from;
    }

    /**
     * Zeroes the page at the offset {@code at}. Returns false, and writes nothing, if the records are too close to it.
     */
    private boolean zeroPage(Segment segment, int at) throws IOException {
        segment.zeroing = at;
        try {
            if (segment.reached + MARGIN > at) {
                return false;
            }
            disk.zero(channel, zeros.clear(), at);
            return true;
        } finally {
            segment.zeroing = NOTHING;
        }
    }

    /**
     * Closes the file that the preparer has open. It does not end the zeroing: a later {@code step} opens the current
     * segment.
     */
    @Override
    public void close() throws IOException {
        opened = null;
        IoUtil.unmap(mapped);
        mapped = null;
        if (channel != null) {
            channel.close();
            channel = null;
        }
    }
}
