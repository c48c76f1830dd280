package io.balsa.aeron.internal.driver;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * Reads a run of datagrams by one system call from a socket with Linux's {@code UDP_GRO}, and hands them out singly.
 * The option and this reader stay for the socket's life, since a run that waits in the socket remains joined.
 */
final class RunReader {
    private static final int MAX_BYTES = 1 << 16;

    private final Function<ByteBuffer, InetSocketAddress> socket;
    /** Holds the datagrams that are yet to be handed out between its position and its limit. */
    private final ByteBuffer run = ByteBuffer.allocateDirect(MAX_BYTES).limit(0);
    private InetSocketAddress source;
    private int spacing;

    /** Takes the socket's read, which returns the source, or null if the socket is empty. */
    RunReader(Function<ByteBuffer, InetSocketAddress> socket) {
        this.socket = socket;
    }

    /**
     * Puts the next datagram between 0 and the position of {@code buffer}, and returns its source, or null if there is
     * none. A malformed run comes as one empty datagram, which the gate or Aeron counts and drops.
     */
    InetSocketAddress next(ByteBuffer buffer) {
        buffer.clear();
        if (!hasMore()) {
            try {
                source = socket.apply(run.clear());
            } finally {
                run.flip();
            }
            spacing = RunCuts.spacing(run);
            if (spacing == RunCuts.MALFORMED || spacing > buffer.capacity()) {
                run.limit(0);
            }
        }
        final int length = Math.min(spacing, run.remaining());
        buffer.put(0, run, run.position(), length).position(length);
        run.position(run.position() + length);
        return source;
    }

    /** Returns whether datagrams of the last read wait here, where no selector sees them. */
    boolean hasMore() {
        return run.hasRemaining();
    }
}
