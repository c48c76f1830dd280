package io.balsa.aeron.internal.driver;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.Function;

import io.balsa.aeron.internal.seal.Gate;

/**
 * Reads one socket through its gate. A socket that was found empty rests for the other turns of that batch, and in
 * later batches while the {@link SocketBell} vouches for it.
 */
final class SocketReader {
    /** The driver reads one datagram a turn. Dropped ones must neither use that turn up nor prolong it without end. */
    private static final int DROPS_PER_TURN = 64;
    /** So many datagrams without a gap show that more arrive than the turns read. */
    private static final int QUEUE = 4;

    private final Function<ByteBuffer, InetSocketAddress> socket;
    private final Gate gate;
    private long emptyInBatch = -1;
    private boolean isDrained;
    private int sinceEmpty;

    SocketReader(Function<ByteBuffer, InetSocketAddress> socket, Gate gate) {
        this.socket = socket;
        this.gate = gate;
    }

    /**
     * Returns whether the batch should take another turn, within its bound. A loop whose cycles are long would else
     * read ever older datagrams, and a leader would take its followers for gone.
     */
    boolean isBehind() {
        return sinceEmpty == QUEUE;
    }

    /** The bell has seen a datagram in this socket. */
    void onReadable() {
        isDrained = false;
    }

    /**
     * Returns the source of the next datagram that the gate admits, or null when there is no such datagram now.
     *
     * @param trustsBell whether the bell has looked at all sockets just now
     */
    InetSocketAddress next(ByteBuffer buffer, long batch, boolean trustsBell) {
        if (trustsBell && isDrained) {
            return null;
        }
        for (int i = 0; i < DROPS_PER_TURN && batch != emptyInBatch; i++) {
            final InetSocketAddress source = socket.apply(buffer);
            isDrained = source == null;
            if (source == null) {
                emptyInBatch = batch;
                sinceEmpty = 0;
            } else if (gate.admit(buffer, source)) {
                sinceEmpty = Math.min(sinceEmpty + 1, QUEUE);
                return source;
            }
        }
        return null;
    }
}
