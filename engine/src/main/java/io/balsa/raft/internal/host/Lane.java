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
    /** Frames wait this long for a connection before they are dropped. Snapshots connect only at their first offer. */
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
    /** Holds the result of the last {@link Transport#offer}. */
    private volatile int answer = Transport.NOT_CONNECTED;
    /** Records whether frames wait here or in the transport. */
    private volatile boolean isBusy;
    /** When the queued frames are dropped for lack of a connection, or {@code NEVER} while none is awaited. */
    private long dropNs = NEVER;
    /** The bytes of all frames that the transport has accepted from this lane. */
    private long sentPosition;
    /** The part of {@code sentPosition} that has arrived, or was lost with a connection. */
    private long deliveredPosition;

    /** Holds the frames of one group. Only the thread that {@linkplain Visits visits} its member calls it. */
    final class Queue {
        private final Runnable wakeMember;
        private ExpandableRingBuffer frames = FrameQueue.newBuffer();
        /** The lane's {@code sentPosition} after the last frame of this group that the transport accepted. */
        private long endPosition;
        /** Records that an offer was back-pressured, so the member is woken once the queue has been sent. */
        private boolean wasFull;

        Queue(Runnable wakeMember) {
            this.wakeMember = wakeMember;
        }

        int offer(DirectBuffer buffer, int offset, int length) {
            return offer(buffer, offset, length, QUEUE_BYTES);
        }

        /**
         * Queues a frame and returns {@code ACCEPTED}, and wakes the loop if the queue was empty. While the lane awaits
         * a connection, a queue that has a frame returns {@code NOT_CONNECTED}. Otherwise one that holds
         * {@code maxBytes} already returns {@code BACK_PRESSURED}, and wakes its member once it has sent everything. An
         * accepted frame is still dropped after {@code CONNECT_NS} without a connection.
         */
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

        /**
         * Returns the capacity beyond the initial size. It needs no lock, since only the member changes the capacity.
         */
        int grownBytes() {
            return frames.capacity() - FrameQueue.FIRST_BYTES;
        }

        /**
         * Shrinks the buffer to its initial size if it is nearly empty. Keeps the queued frames, since an idle member
         * has often just queued a heartbeat or a handshake.
         */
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

        /**
         * Returns the bytes in this queue plus the lane's undelivered bytes up to this group's last frame, or 0 without
         * a connection. Later frames of other groups do not count, since they must not delay this group's
         * retransmissions.
         */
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

    /**
     * Returns whether the host was connected at the last frame. Any thread may call it. It is false before the first
     * frame.
     */
    boolean isConnected() {
        return answer != Transport.NOT_CONNECTED;
    }

    /** Returns whether frames wait for room in the transport. */
    boolean isBackPressured() {
        return answer == Transport.BACK_PRESSURED;
    }

    /**
     * Gives the transport as many frames as it takes, and returns their number. Only the loop calls it. It drops all
     * frames after {@code CONNECT_NS} without a connection.
     */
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

    /** Returns whether the transport accepted the frame, which ends the queue's turn. */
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
