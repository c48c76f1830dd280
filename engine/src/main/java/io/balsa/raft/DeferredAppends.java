package io.balsa.raft;

import java.util.ArrayDeque;
import java.util.Queue;

import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps a leader's frames in order while this follower's log is busy. Dropping one would make the leader send its whole
 * window again. To Raft these frames are merely late, and the leader's window bounds them.
 */
final class DeferredAppends {
    private final RaftLog log;
    private final long mostBytes;
    private final Queue<Frame> frames = new ArrayDeque<>();
    private long bytes;
    private boolean replaying;

    private record Frame(UnsafeBuffer buffer, int commandBytes) {
    }

    DeferredAppends(RaftLog log, int windowBytes) {
        this.log = log;
        mostBytes = (long) windowBytes + Window.MOST_UNDELIVERED + log.maxCommandLength();
    }

    /**
     * Takes a frame if it has to wait, for room in the log or behind others. One beyond any window is dropped.
     *
     * @param commandBytes the room that it needs
     * @return false if the caller is to handle it now
     */
    boolean defer(DirectBuffer buffer, int offset, int length, int commandBytes) {
        if (replaying || (frames.isEmpty() && !isBusy(commandBytes))) {
            return false;
        }
        if (bytes + length <= mostBytes) {
            final byte[] copy = new byte[length];
            buffer.getBytes(offset, copy);
            frames.add(new Frame(new UnsafeBuffer(copy), commandBytes));
            bytes += length;
        }
        return true;
    }

    boolean areWaiting() {
        return !frames.isEmpty();
    }

    /** Hands over the frames whose wait has ended, at most {@code limit}. Returns how many. */
    int replay(Transport.FrameHandler handler, int limit) {
        int done = 0;
        for (; done < limit && !frames.isEmpty() && !isBusy(frames.peek().commandBytes); done++) {
            final UnsafeBuffer frame = frames.remove().buffer;
            bytes -= frame.capacity();
            replaying = true;
            handler.onFrame(frame, 0, frame.capacity());
            replaying = false;
        }
        return done;
    }

    private boolean isBusy(int commandBytes) {
        return log.roomFor(commandBytes) == RaftLog.Room.BUSY;
    }
}
