package io.balsa.kv.server.net;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.ArrayDeque;

import io.balsa.kv.resp.ProtocolException;
import org.agrona.BufferUtil;

/**
 * Buffers what a client sends while its connection is busy. All chunks but the first are off the heap, which is needed
 * for the state and the requests being served. Only the thread that has the connection may call this class.
 */
final class ReadAhead {
    private static final int CHUNK_BYTES = 64 << 10;
    /** The first chunk is small, on the heap and outside the budget, since it usually stays empty. */
    private static final int PROBE_BYTES = 1 << 10;
    /** After an overflow, {@link #fill} returns once it has discarded this many bytes. */
    private static final int MAX_DROPPED_BYTES = 4 << 20;

    private final ClientBudget.Account budget;
    /** The buffered input, oldest first. A chunk's unread bytes lie between its position and its limit. */
    private final ArrayDeque<ByteBuffer> chunks = new ArrayDeque<>(1);
    private long received;
    private boolean ended;
    private boolean overflowed;

    /** Takes its memory from a budget that all connections of the node share. */
    ReadAhead(ClientBudget.Account budget) {
        this.budget = budget;
    }

    /**
     * Buffers all available input without blocking, or discards input after an {@link #overflow}. Returns false if the
     * budget has no room for another chunk. At the end of input it returns true; see {@code hasEnded}.
     */
    boolean fill(ReadableByteChannel channel) throws IOException {
        int dropped = 0;
        while (!ended && dropped < MAX_DROPPED_BYTES) {
            if ((chunks.isEmpty() || chunks.getLast().limit() == chunks.getLast().capacity()) && !addChunk()) {
                return false;
            }
            final ByteBuffer last = chunks.getLast();
            final int length = channel.read(last.duplicate().clear().position(last.limit()));
            ended = length < 0;
            if (length <= 0) {
                break;
            }
            received += length;
            if (overflowed) {
                dropped += length;
            } else {
                last.limit(last.limit() + length);
            }
        }
        return true;
    }

    /**
     * Appends an empty chunk. Returns false if the budget refuses it. If {@code chunks} is empty, the new chunk is on
     * the heap and needs no budget.
     */
    private boolean addChunk() {
        if (chunks.isEmpty()) {
            chunks.add(ByteBuffer.allocate(overflowed ? CHUNK_BYTES : PROBE_BYTES).limit(0));
        } else if (budget.reserve(CHUNK_BYTES)) {
            chunks.add(ByteBuffer.allocateDirect(CHUNK_BYTES).limit(0));
        } else {
            return false;
        }
        return true;
    }

    /** Returns the total bytes that {@link #fill} has read, including discarded ones. */
    long received() {
        return received;
    }

    /** Tells whether this connection holds a part of the shared budget. */
    boolean usesBudget() {
        return !chunks.isEmpty() && chunks.getLast().isDirect();
    }

    /** Tells whether {@link #fill} has reached the end of the client's input. */
    boolean hasEnded() {
        return ended;
    }

    /**
     * Tells whether bytes are buffered or an overflow is to be reported, so that {@code take} has to be called before
     * the socket is read again.
     */
    boolean hasInput() {
        return overflowed || (!chunks.isEmpty() && chunks.getFirst().hasRemaining());
    }

    /**
     * Moves bytes of the oldest chunk to {@code into}, and returns their count. Throws after an {@link #overflow}. Call
     * it only if {@link #hasInput} is true.
     */
    int take(ByteBuffer into) throws ProtocolException {
        if (overflowed) {
            throw new ProtocolException("the pipeline is too long: this node keeps " + (budget.total() >> 20)
                + " MiB of requests for all clients that do not read. This request and the later ones were not "
                + "executed; read replies while sending, or send shorter pipelines");
        }
        final ByteBuffer first = chunks.getFirst();
        final int length = Math.min(first.remaining(), into.remaining());
        into.put(first.slice(first.position(), length));
        first.position(first.position() + length);
        // If the input ended with a full chunk, fill() has left an empty one behind it.
        while (!chunks.isEmpty() && !chunks.getFirst().hasRemaining()) {
            free(chunks.removeFirst());
        }
        return length;
    }

    /** Discards the buffered and all later input, so that the client can finish sending and read the error. */
    void overflow() {
        clear();
        overflowed = true;
    }

    /** Frees all chunks, and ends an {@link #overflow}. */
    void clear() {
        overflowed = false;
        while (!chunks.isEmpty()) {
            free(chunks.removeFirst());
        }
    }

    /** Frees an off-heap chunk at once and returns its bytes to {@code budget}. A heap chunk is left alone. */
    private void free(ByteBuffer chunk) {
        if (chunk.isDirect()) {
            BufferUtil.free(chunk);
            budget.release(CHUNK_BYTES);
        }
    }
}
