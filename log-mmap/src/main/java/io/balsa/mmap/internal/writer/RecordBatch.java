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
 * Records on their way into a segment, framed as Chronicle Queue frames its documents. Those of a batch go there
 * together, and are durable when the call returns that writes them; only if they are too long for that are some written
 * before. Belongs to the log thread.
 */
final class RecordBatch {
    private static final int WORD = SegmentView.WORD;
    private static final int SMALL_BYTES = 16 << 10;

    private final Journal journal;
    private final ActiveSegment active;
    private final ByteBuffer first;
    private ByteBuffer staged;
    private volatile int grownBytes;
    private boolean mayGrow;

    // Where the first word that is staged belongs.
    private int stagedFrom;
    private int position;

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
     * Begins a segment with a record, which is written at once.
     *
     * @return where in the segment's file the record lies
     */
    int begin(UnsafeBuffer buffer, int length) throws IOException {
        final int payload = journal.begin(buffer, length);
        position = payload + length;
        stagedFrom = SegmentSpace.fileEnd(position);
        return payload;
    }

    /**
     * Adds a record.
     *
     * @param bytes holds it; its limits are moved
     * @return where in the segment's file the record comes to lie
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

    /** The records are accepted, so they are written even when other groups have used up the direct memory. */
    private void grow(int bytes) {
        try {
            moveTo(allocate(bytes));
            mayGrow = bytes < active.stepBytes();
        } catch (OutOfMemoryError refused) {
            mayGrow = false; // each refusal takes half a second
            // The appender needs whole records. Calls take parts, and would copy the heap to direct memory.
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

    /** Returns by how much the buffer exceeds the first one. Any thread. */
    int grownBytes() {
        return grownBytes;
    }

    /** Returns to the first buffer, between two batches. */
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

    /** Where the last record ends in the segment's file, written or not. */
    int position() {
        return position;
    }
}
