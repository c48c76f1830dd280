package io.balsa.node;

import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;

/** Connects a member to nobody. */
final class NoPeers implements Transport {
    private static final int FRAME_BYTES = 64 << 10;

    @Override
    public int maxFrameLength(int stream) {
        return FRAME_BYTES;
    }

    @Override
    public int offer(int to, int stream, DirectBuffer buffer, int offset, int length) {
        return NOT_CONNECTED;
    }

    @Override
    public int poll(FrameHandler handler, int limit) {
        return 0;
    }

    @Override
    public int doWork() {
        return 0;
    }

    @Override
    public void close() {
        // This transport opens nothing.
    }
}
