package io.balsa.raft.internal.host;

import java.util.ArrayDeque;
import java.util.Deque;

import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableRingBuffer;

/**
 * Shares one transport stream to one host among the groups. Each group has a short queue, and the lane sends one frame
 * of each in turn, so a group that floods delays another by one frame. The lane's monitor guards all of its queues.
 */
final class Lane {
    /** A queue that holds this much takes no further frame. */
    static final int QUEUE_BYTES = 96 << 10;
    /** Frames wait so long for a connection, since the one for snapshots is made at their first offer. */
    static final long CONNECT_NS = 250_000_000;

    private static final long NEVER = Long.MAX_VALUE;

    private final Transport transport;
    private final int host;
    private final int stream;
    private final Runnable wakeLoop;
    /** The queues that hold frames, in the order of their turns. */
    private final Deque<Queue> turns = new ArrayDeque<>();
    private final ExpandableRingBuffer.MessageConsumer send = (buffer, offset, length, head) -> send(buffer, offset,
        length);
    /** The transport's last answer. */
    private volatile int answer = Transport.NOT_CONNECTED;
    /** Whether frames wait here or in the transport. */
    private volatile boolean isBusy;
    private long dropNs = NEVER;
    private long sentPosition;
    private long deliveredPosition;

    /** Holds the frames of one group. For the thread that visits its member. */
    final class Queue {
        private final Runnable wakeMember;
        private ExpandableRingBuffer frames = FrameQueue.newBuffer();
        /** Where this group's last frame ends in the lane. */
        private long endPosition;
        private boolean wasFull;

        Queue(Runnable wakeMember) {
            this.wakeMember = wakeMember;
        }

        /** Queues a frame, and answers as {@link Transport#offer} does. */
        int offer(DirectBuffer buffer, int offset, int length) {
            return offer(buffer, offset, length, QUEUE_BYTES);
        }

        /** Queues a frame unless the queue holds {@code maxBytes} already. */
        int offer(DirectBuffer buffer, int offset, int length, int maxBytes) {
            synchronized (Lane.this) {
                final boolean isFirst = frames.isEmpty();
                if (!isFirst && dropNs != NEVER) {
                    return Transport.NOT_CONNECTED;
                }
                if (frames.size() >= maxBytes) {
                    wasFull = true;
                    return Transport.BACK_PRESSURED;
                }
                frames.append(buffer, offset, length);
                if (!isFirst) {
                    return Transport.ACCEPTED;
                }
                turns.add(this);
                isBusy = true;
            }
            wakeLoop.run();
            return Transport.ACCEPTED;
        }

        /** Needs no lock, since only the member changes the capacity. */
        int grownBytes() {
            return frames.capacity() - FrameQueue.FIRST_BYTES;
        }

        /** Moves a few short frames along, since an idle member has often just queued a heartbeat or a handshake. */
        void shrink() {
            synchronized (Lane.this) {
                if (grownBytes() > 0 && frames.size() <= FrameQueue.FIRST_BYTES / 2) {
                    final ExpandableRingBuffer small = FrameQueue.newBuffer();
                    frames.consume((buffer, offset, length, head) -> small.append(buffer, offset, length),
                        Integer.MAX_VALUE);
                    frames = small;
                }
            }
        }

        /** Counts up to this group's last frame. Later traffic of others must not put off its repetitions. */
        long undeliveredBytes() {
            synchronized (Lane.this) {
                return isConnected() ? frames.size() + Math.max(0, endPosition - deliveredPosition) : 0;
            }
        }
    }

    Lane(Transport transport, int host, int stream, Runnable wakeLoop) {
        this.transport = transport;
        this.host = host;
        this.stream = stream;
        this.wakeLoop = wakeLoop;
    }

    /** Whether the host was connected at the last frame. Any thread. */
    boolean isConnected() {
        return answer != Transport.NOT_CONNECTED;
    }

    /** Whether frames wait for room in the transport. */
    boolean isBackPressured() {
        return answer == Transport.BACK_PRESSURED;
    }

    /** Gives the transport as many frames as it takes, and returns their number. For the loop. */
    int flush(long nowNs) {
        return isBusy ? sendInTurn(nowNs) : 0;
    }

    private synchronized int sendInTurn(long nowNs) {
        int sent = 0;
        while (!turns.isEmpty() && sendFirstOf(turns.element())) {
            sent++;
        }
        if (turns.isEmpty() || isConnected()) {
            dropNs = NEVER;
        } else if (dropNs == NEVER) {
            dropNs = nowNs + CONNECT_NS;
        } else if (nowNs >= dropNs) {
            dropNs = NEVER;
            while (!turns.isEmpty()) {
                final ExpandableRingBuffer frames = turns.remove().frames;
                frames.reset(frames.capacity());
            }
        }
        deliveredPosition = isConnected()
            ? Math.max(deliveredPosition, sentPosition - transport.undeliveredBytes(host, stream)) : sentPosition;
        isBusy = !turns.isEmpty() || deliveredPosition < sentPosition;
        return sent;
    }

    private boolean sendFirstOf(Queue queue) {
        queue.frames.consume(send, 1);
        if (answer != Transport.ACCEPTED) {
            return false;
        }
        queue.endPosition = sentPosition;
        turns.remove();
        if (!queue.frames.isEmpty()) {
            turns.add(queue);
        } else if (queue.wasFull) {
            queue.wasFull = false;
            queue.wakeMember.run();
        }
        return true;
    }

    private boolean send(DirectBuffer buffer, int offset, int length) {
        final int code =
            transport.hasPeer(host) ? transport.offer(host, stream, buffer, offset, length) : Transport.NOT_CONNECTED;
        if (code != answer) {
            answer = code;
        }
        sentPosition += code == Transport.ACCEPTED ? length : 0;
        return code == Transport.ACCEPTED;
    }
}
