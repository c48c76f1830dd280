package io.balsa.raft;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.IntPredicate;

import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps a leader's frames in order while this follower's log is busy. Dropping one would make the leader send its whole
 * window again. To Raft these frames are merely late, and those that are dropped here are lost.
 */
final class DeferredAppends {
    /** The part offset of a message without entries, which so precedes the entries behind the same index. */
    static final int EMPTY = -1;

    private final IntPredicate isBusy;
    private final long mostBytes;
    private final long electionTimeoutNs;
    private final Deque<Frame> frames = new ArrayDeque<>();
    private long bytes;
    private long term;
    private long heardNs;
    private boolean replaying;

    private record Frame(UnsafeBuffer buffer, long prevLogIndex, int partOffset, int commandBytes) {
        boolean precedes(long otherIndex, int otherOffset) {
            return prevLogIndex < otherIndex || (prevLogIndex == otherIndex && partOffset < otherOffset);
        }
    }

    /**
     * Makes an empty queue.
     *
     * @param isBusy whether the log lacks room for so many bytes just now
     */
    DeferredAppends(IntPredicate isBusy, long mostBytes, long electionTimeoutNs) {
        this.isBusy = isBusy;
        this.mostBytes = mostBytes;
        this.electionTimeoutNs = electionTimeoutNs;
    }

    /**
     * Notes a message of a leader, heartbeats too, and drops the frames of earlier terms.
     *
     * @return whether it may be deferred: it has just arrived, and is of the newest term
     */
    boolean onArrival(long leaderTerm, long nowNs) {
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
     * Takes a frame if it has to wait, for room in the log or behind others. Repeats are dropped, and so is what
     * exceeds the memory.
     *
     * @param commandBytes the room that it needs
     * @return false if the caller is to handle it now
     */
    boolean defer(DirectBuffer buffer, int offset, int length, long prevLogIndex, int partOffset, int commandBytes) {
        if (frames.isEmpty() && !isBusy.test(commandBytes)) {
            return false;
        }
        if (bytes + length <= mostBytes && (frames.isEmpty() || frames.getLast().precedes(prevLogIndex, partOffset))) {
            final byte[] copy = new byte[length];
            buffer.getBytes(offset, copy);
            frames.add(new Frame(new UnsafeBuffer(copy), prevLogIndex, partOffset, commandBytes));
            bytes += length;
        }
        return true;
    }

    boolean areWaiting() {
        return !frames.isEmpty();
    }

    /** Hands over the frames whose wait has ended, at most {@code limit}. Returns how many. */
    int replay(Transport.FrameHandler handler, int limit, long nowNs) {
        if (areWaiting() && nowNs - heardNs >= electionTimeoutNs / 2) {
            clear(); // each would count as a sign of life, and put off the election
        }
        int done = 0;
        for (; done < limit && !frames.isEmpty() && !isBusy.test(frames.peek().commandBytes); done++) {
            final UnsafeBuffer frame = frames.remove().buffer;
            bytes -= frame.capacity();
            replaying = true;
            handler.onFrame(frame, 0, frame.capacity());
            replaying = false;
        }
        return done;
    }

    private void clear() {
        frames.clear();
        bytes = 0;
    }
}
