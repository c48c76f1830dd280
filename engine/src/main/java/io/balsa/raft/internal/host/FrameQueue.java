package io.balsa.raft.internal.host;

import java.util.function.LongSupplier;

import io.balsa.raft.shared.MemoryBudget;
import io.balsa.raft.wire.AppendEntriesDecoder;
import io.balsa.raft.wire.AppendPartDecoder;
import io.balsa.raft.wire.ForwardDecoder;
import io.balsa.raft.wire.ForwardRunDecoder;
import io.balsa.raft.wire.InstallSnapshotDecoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableRingBuffer;

/**
 * Carries received frames from the host's loop to one member, in order. The member reads one buffer while the loop
 * fills the other, so a handler that waits holds no lock.
 *
 * <p>The buffers grow within the host's budget, and further frames are lost. Whatever the budget says, there is room
 * for votes and heartbeats, and a member that reads its frames has room for its largest entry.
 */
final class FrameQueue {
    /** Frames beyond this many bytes are dropped. Only a stalled member gets so far behind. */
    static final int MAX_BYTES = 4 << 20;
    static final int FIRST_BYTES = 1 << 10;
    /** A member counts as stalled once a frame has waited for this time. */
    static final long STANDSTILL_NS = 1_000_000_000;

    /** This many bytes are reserved for frames that carry neither commands nor a snapshot. */
    private static final int CONTROL_BYTES = 8 << 10;
    private static final int HEARTBEAT_BYTES = MessageHeaderDecoder.ENCODED_LENGTH + AppendEntriesDecoder.BLOCK_LENGTH
        + AppendEntriesDecoder.EntriesDecoder.HEADER_SIZE;

    private final MemoryBudget.Share share;
    private final LongSupplier clock;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private ExpandableRingBuffer filled = newBuffer();
    private ExpandableRingBuffer read = newBuffer();
    /** Records whether a frame was added since the last {@code swap}. */
    private volatile boolean isFilled;
    /** When the first frame after the last {@code swap} was added. */
    private long filledSinceNs;
    /** The length of the frames in {@link #filled} that carry neither commands nor a snapshot. */
    private int controlBytes;
    /** The room that {@code reserveForEntry} has reserved. */
    private int entryBytes;

    FrameQueue(MemoryBudget.Share share, LongSupplier clock) {
        this.share = share;
        this.clock = clock;
    }

    /** Returns a buffer that grows as needed; its user bounds it. */
    static ExpandableRingBuffer newBuffer() {
        return new ExpandableRingBuffer(FIRST_BYTES, ExpandableRingBuffer.MAX_CAPACITY, false);
    }

    private static void shrinkIfEmpty(ExpandableRingBuffer buffer) {
        if (buffer.isEmpty()) {
            buffer.reset(FIRST_BYTES);
        }
    }

    /**
     * Sets how many bytes of entries the queue accepts even when the host's budget is spent. A stalled member gets no
     * such room.
     */
    synchronized void reserveForEntry(int bytes) {
        entryBytes = bytes;
    }

    /**
     * Copies a frame into the queue, or drops it if there is no room. Also drops a stalled member's backlog when the
     * budget recalls its memory. Only the loop calls it.
     */
    synchronized void add(DirectBuffer buffer, int offset, int length) {
        if (!isFilled) {
            filledSinceNs = clock.getAsLong();
        }
        final boolean standsStill = clock.getAsLong() - filledSinceNs >= STANDSTILL_NS;
        if (standsStill && filled.capacity() > 2 * CONTROL_BYTES && share.isRecalled()) {
            filled.reset(FIRST_BYTES); // the member cannot give it back, and its peers repeat what matters
            controlBytes = 0;
        }
        final boolean isControl = isControl(buffer, offset, length);
        final int end =
            filled.size() + length + 2 * ExpandableRingBuffer.HEADER_LENGTH + (isControl ? 0 : CONTROL_BYTES);
        final boolean isReserved =
            isControl ? controlBytes < CONTROL_BYTES : !standsStill && filled.size() - controlBytes < entryBytes;
        if (end <= MAX_BYTES
            && (isReserved || end <= filled.capacity() || share.allows((long) filled.capacity() + length))) {
            filled.append(buffer, offset, length);
            controlBytes += isControl ? length : 0;
            isFilled = true;
        }
        reportCapacity();
    }

    private boolean isControl(DirectBuffer buffer, int offset, int length) {
        return switch (header.wrap(buffer, offset).templateId()) {
            case AppendEntriesDecoder.TEMPLATE_ID -> length <= HEARTBEAT_BYTES;
            case AppendPartDecoder.TEMPLATE_ID, ForwardDecoder.TEMPLATE_ID, ForwardRunDecoder.TEMPLATE_ID,
                InstallSnapshotDecoder.TEMPLATE_ID -> false;
            default -> true;
        };
    }

    private void reportCapacity() {
        share.hold(filled.capacity() + read.capacity() - 2L * FIRST_BYTES);
    }

    /**
     * Passes up to {@code limit} frames to {@code consumer}. Only the thread that {@linkplain Visits visits} the member
     * calls it. One call reads one buffer, so newer frames may have to wait for the next call.
     */
    void poll(ExpandableRingBuffer.MessageConsumer consumer, int limit) {
        if (read.isEmpty() && isFilled) {
            swap();
        }
        read.consume(consumer, limit);
    }

    private synchronized void swap() {
        final ExpandableRingBuffer empty = read;
        empty.reset(empty.capacity());
        read = filled;
        filled = empty;
        controlBytes = 0;
        isFilled = false;
    }

    /** Shrinks the empty buffers to their initial size. The member calls it between two polls. */
    synchronized void shrink() {
        shrinkIfEmpty(read);
        shrinkIfEmpty(filled);
        reportCapacity();
    }
}
