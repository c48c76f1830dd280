package io.balsa.mmap.internal.writer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

import io.balsa.mmap.internal.segment.SegmentSpace;
import io.balsa.mmap.internal.segment.SegmentView;
import io.balsa.mmap.internal.tail.SpareBuffers;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Stages records in a buffer, framed as Chronicle Queue frames its documents, until {@link #force} writes them together
 * and makes them durable. If the buffer fills, its records are written earlier. Only the writer uses it.
 */
final class RecordBatch {
    private static final int WORD = SegmentView.WORD;
    private static final int SMALL_BYTES = 16 << 10;

    private final Journal journal;
    private final ActiveSegment active;
    /** The initial staging buffer, to which {@code shrink} returns. */
    private final ByteBuffer first;
    private ByteBuffer staged;
    private volatile int grownBytes;
    /** Whether {@code add} may enlarge the buffer. It is false at the full size, and after a failed allocation. */
    private boolean mayGrow;

    // The first byte of staged belongs at the file offset stagedFrom.
    private int stagedFrom;
    private int position;

    /** With {@code startsSmall}, the buffer grows on demand. */
    RecordBatch(Journal journal, ActiveSegment active, boolean startsSmall) {
        this.journal = journal;
        this.active = active;
        this.staged = allocate(startsSmall ? SMALL_BYTES : active.stepBytes());
        this.first = staged;
        this.mayGrow = startsSmall;
    }

    private static ByteBuffer allocate(int bytes) {
        return SpareBuffers.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Writes a new segment's first record at once through {@code journal}, without forcing it. Later records are staged
     * to follow it.
     *
     * @return the file offset of the record's first byte, after its length word
     */
    int begin(UnsafeBuffer buffer, int length) {
        final int payload = journal.begin(buffer, length);
        position = payload + length;
        stagedFrom = SegmentSpace.fileEnd(position);
        return payload;
    }

    /**
     * Stages a record, and forces nothing. A record that exceeds the whole buffer is written at once.
     *
     * @param bytes holds the record; its position and limit are changed
     * @return the file offset of the record's first byte, after its length word
     */
    int add(ByteBuffer bytes, int offset, int length) throws IOException {
        final int footprint = SegmentSpace.footprint(length);
        if (mayGrow && staged.remaining() < footprint) {
            grow(Math.min(active.stepBytes(), BitUtil.findNextPositivePowerOfTwo(staged.position() + footprint)));
        }
        if (footprint > staged.remaining()) {
            writeStaged();
        }
        final int payload = stagedFrom + staged.position() + WORD;
        position = payload + length;
        staged.putInt(length);
        bytes.limit(offset + length).position(offset);
        if (footprint > staged.capacity()) {
            writeStaged();
            active.write(bytes, payload);
            stagedFrom = SegmentSpace.fileEnd(position);
        } else {
            staged.put(bytes);
            while (staged.position() % WORD != 0) {
                staged.put((byte) 0);
            }
        }
        return payload;
    }

    /** A lack of direct memory only ends the growth, because accepted records must be written. */
    private void grow(int bytes) {
        try {
            moveTo(allocate(bytes));
            mayGrow = bytes < active.stepBytes();
        } catch (OutOfMemoryError refused) {
            mayGrow = false; // each refusal takes half a second
            // The appender needs whole records. System calls take parts, and would copy a heap buffer to direct memory.
            if (active instanceof SegmentByMapping) {
                moveTo(ByteBuffer.allocate(active.stepBytes()).order(staged.order()));
            }
        }
    }

    private void moveTo(ByteBuffer next) {
        next.put(staged.flip());
        if (grownBytes > 0) {
            SpareBuffers.release(staged);
        }
        staged = next;
        grownBytes = next.capacity() - first.capacity();
    }

    /** Returns the bytes by which the staging buffer exceeds its initial size. Any thread may call this. */
    int grownBytes() {
        return grownBytes;
    }

    /** Returns to the initial buffer. It must be called between batches. */
    void shrink() {
        if (grownBytes > 0) {
            moveTo(first.clear());
            mayGrow = true;
        }
    }

    private void writeStaged() throws IOException {
        active.write(staged.flip(), stagedFrom);
        advance();
    }

    /** Writes what was added and makes it durable. */
    void force() throws IOException {
        active.writeAndForce(staged.flip(), stagedFrom);
        advance();
    }

    private void advance() {
        stagedFrom += staged.limit();
        staged.clear();
    }

    /**
     * Returns the file offset at which the last added record ends, whether it is written or still staged. The padding
     * after the record does not count.
     */
    int position() {
        return position;
    }
}
