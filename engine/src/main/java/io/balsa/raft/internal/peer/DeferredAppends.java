package io.balsa.raft.internal.peer;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.IntPredicate;

import io.balsa.raft.shared.MemoryBudget;
import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps a leader's frames in order while this follower's log is busy. Dropping one would make the leader send its whole
 * window again. To Raft these frames are merely late, and those that are dropped here are lost.
 */
public final class DeferredAppends {
    /** The part offset of a message without entries. It sorts before entries with the same {@code prevLogIndex}. */
    public static final int EMPTY = -1;

    private final IntPredicate isBusy;
    private final long maxBytes;
    private final long electionTimeoutNs;
    private final Deque<Frame> frames = new ArrayDeque<>();
    /** The empty AppendEntries with the newest commit index that callers may wait for, or null. It is replayed last. */
    private UnsafeBuffer commitNotice;
    private long noticeCommitIndex;
    private long bytes;
    private long term;
    /** When the last message of the leader of {@code term} arrived. */
    private long heardNs;
    private boolean replaying;
    private MemoryBudget.Share share = MemoryBudget.UNBOUNDED;
    /** While fewer bytes than this are queued, a frame needs no permission from {@code share}. */
    private int entryBytes;

    private record Frame(UnsafeBuffer buffer, long prevLogIndex, int partOffset, int commandBytes) {
        boolean precedes(long otherIndex, int otherOffset) {
            return prevLogIndex < otherIndex || (prevLogIndex == otherIndex && partOffset < otherOffset);
        }
    }

    /**
     * Makes an empty queue that holds up to {@code maxBytes} of frames.
     *
     * @param isBusy takes a number of bytes, and returns whether the log lacks room for them just now
     */
    public DeferredAppends(IntPredicate isBusy, long maxBytes, long electionTimeoutNs) {
        this.isBusy = isBusy;
        this.maxBytes = maxBytes;
        this.electionTimeoutNs = electionTimeoutNs;
    }

    /**
     * Charges the queued frames to {@code hostShare}. A new frame needs its permission, unless fewer than
     * {@code reservedBytes} are queued. The limit of {@code maxBytes} applies in either case.
     */
    public void borrowFrom(MemoryBudget.Share hostShare, int reservedBytes) {
        share = hostShare;
        entryBytes = reservedBytes;
    }

    /**
     * Notes any message of a leader, including a heartbeat, and drops the frames of earlier terms.
     *
     * @return whether the message may be deferred; false if it is being replayed, or is of an earlier term
     */
    public boolean onArrival(long leaderTerm, long nowNs) {
        if (replaying || leaderTerm < term) {
            return false;
        }
        if (leaderTerm > term) {
            term = leaderTerm;
            clear();
        }
        heardNs = nowNs;
        return true;
    }

    /**
     * Queues a copy of a frame that must wait, for room in the log or behind other frames. Such a frame is dropped if
     * it is a duplicate or exceeds the memory limit. Any frame counts as a duplicate unless it follows the last queued
     * one by {@code prevLogIndex}, and then by {@code partOffset}.
     *
     * @param partOffset where the frame's part begins within an entry that is sent in parts; {@link #EMPTY} for a
     *     message without entries
     * @param commandBytes the room that the frame needs in the log
     * @return true if the frame was queued or dropped; false if the caller must handle it now
     */
    public boolean defer(DirectBuffer buffer, int offset, int length, long prevLogIndex, int partOffset,
                         int commandBytes) {
        if (frames.isEmpty() && !isBusy.test(commandBytes)) {
            return false;
        }
        final boolean fits = bytes + length <= maxBytes && (bytes < entryBytes || share.allows(length));
        if (fits && (frames.isEmpty() || frames.getLast().precedes(prevLogIndex, partOffset))) {
            frames.add(new Frame(copyOf(buffer, offset, length), prevLogIndex, partOffset, commandBytes));
            bytes += length;
            share.hold(bytes);
        }
        return true;
    }

    /**
     * Keeps an AppendEntries without entries that brings a newer commit index. {@link #defer} may have dropped that
     * message as a duplicate, and the leader tells of a commit only once.
     */
    public void keepWordOf(long commitIndex, DirectBuffer buffer, int offset, int length) {
        if (areWaiting() && commitIndex > noticeCommitIndex) {
            noticeCommitIndex = commitIndex;
            commitNotice = copyOf(buffer, offset, length);
        }
    }

    private static UnsafeBuffer copyOf(DirectBuffer buffer, int offset, int length) {
        final byte[] copy = new byte[length];
        buffer.getBytes(offset, copy);
        return new UnsafeBuffer(copy);
    }

    public boolean areWaiting() {
        return !frames.isEmpty();
    }

    /** Passes up to {@code limit} queued frames to {@code handler} while the log has room, and returns their number. */
    public int replay(Transport.FrameHandler handler, int limit, long nowNs) {
        if (areWaiting() && nowNs - heardNs >= electionTimeoutNs / 2) {
            clear(); // each would count as a sign of life, and put off the election
        }
        int done = 0;
        for (; done < limit && !frames.isEmpty() && !isBusy.test(frames.peek().commandBytes); done++) {
            final UnsafeBuffer frame = frames.remove().buffer;
            bytes -= frame.capacity();
            share.hold(bytes);
            replayFrame(handler, frame);
        }
        if (commitNotice != null && frames.isEmpty()) {
            replayFrame(handler, commitNotice);
            clear();
        }
        return done;
    }

    /** Passes {@code frame} to {@code handler} with {@code replaying} set, so that it is not deferred again. */
    private void replayFrame(Transport.FrameHandler handler, UnsafeBuffer frame) {
        replaying = true;
        handler.onFrame(frame, 0, frame.capacity());
        replaying = false;
    }

    private void clear() {
        frames.clear();
        bytes = 0;
        share.hold(0);
        commitNotice = null;
        noticeCommitIndex = 0;
    }
}
