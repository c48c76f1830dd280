package io.balsa.raft.internal.scratch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Copies each frame into its receiver's queue. Nothing is lost or refused; the warm-up bounds what is sent. */
public final class ScratchTransport implements Transport {
    private static final int MAX_FRAME_BYTES = 64 << 10;

    private final List<ScratchTransport> members;
    private final Queue<UnsafeBuffer> received = new ArrayDeque<>();

    private ScratchTransport(List<ScratchTransport> members) {
        this.members = members;
    }

    /** Returns connected transports for the members 0 to {@code size - 1}, in that order. */
    public static List<Transport> connect(int size) {
        final List<ScratchTransport> members = new ArrayList<>();
        while (members.size() < size) {
            members.add(new ScratchTransport(members));
        }
        return List.copyOf(members);
    }

    @Override
    public int maxFrameLength(int stream) {
        return MAX_FRAME_BYTES;
    }

    @Override
    public int offer(int to, int stream, DirectBuffer buffer, int offset, int length) {
        final byte[] copy = new byte[length];
        buffer.getBytes(offset, copy);
        members.get(to).received.add(new UnsafeBuffer(copy));
        return ACCEPTED;
    }

    @Override
    public int poll(FrameHandler handler, int limit) {
        final int count = Math.min(limit, received.size());
        for (int i = 0; i < count; i++) {
            final UnsafeBuffer frame = received.remove();
            handler.onFrame(frame, 0, frame.capacity());
        }
        return count;
    }

    /** Returns 0, since {@link #offer} delivers at once. */
    @Override
    public int doWork() {
        return 0;
    }

    @Override
    public void close() {
        received.clear();
    }
}
