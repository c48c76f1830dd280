package io.balsa.aeron;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.Function;

/** Reads one socket through its gate. A socket that was found empty rests for the other turns of that batch. */
final class SocketReader {
    /** The driver reads one datagram a turn. Dropped ones must neither use that turn up nor prolong it without end. */
    private static final int DROPS_PER_TURN = 64;

    private final Function<ByteBuffer, InetSocketAddress> socket;
    private final Gate gate;
    private long emptyInBatch = -1;

    SocketReader(Function<ByteBuffer, InetSocketAddress> socket, Gate gate) {
        this.socket = socket;
        this.gate = gate;
    }

    /** Returns the source of the next datagram that the gate admits, or null when there is no such datagram now. */
    InetSocketAddress next(ByteBuffer buffer, long batch) {
        for (int i = 0; i < DROPS_PER_TURN && batch != emptyInBatch; i++) {
            final InetSocketAddress source = socket.apply(buffer);
            if (source == null) {
                emptyInBatch = batch;
            } else if (gate.admit(buffer, source)) {
                return source;
            }
        }
        return null;
    }
}
