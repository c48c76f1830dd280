package io.balsa.kv.server.net;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.ArrayDeque;

import io.balsa.kv.resp.ProtocolException;
import org.agrona.BufferUtil;

/**
 * Keeps what a client sends while its connection is busy. The bytes lie outside the heap, which is shared out among the
 * state and the requests being served. For the one thread that has the connection.
 */
final class ReadAhead {
    private static final int CHUNK_BYTES = 64 << 10;
    /** The first chunk is small, on the heap and not counted: mostly it only shows that nothing has come. */
    private static final int PROBE_BYTES = 1 << 10;
    /** After an overflow, one call drops this much before the caller has its turn again. */
    private static final int DROPPED_BYTES = 4 << 20;

    private final ClientBudget.Account budget;
    /** Each stands ready to be read from. */
    private final ArrayDeque<ByteBuffer> chunks = new ArrayDeque<>(1);
    private long received;
    private boolean ended;
    private boolean overflowed;

    /** Takes its memory from a budget that all connections of the node share. */
    ReadAhead(ClientBudget.Account budget) {
        this.budget = budget;
    }

    /** Takes all that has come, without waiting. Returns false when the budget is used up. */
    boolean fill(ReadableByteChannel channel) throws IOException {
        int dropped = 0;
        while (!ended && dropped < DROPPED_BYTES) {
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

    /** Counts the bytes that have come. */
    long received() {
        return received;
    }

    /** Tells whether this connection holds a part of the shared budget. */
    boolean usesBudget() {
        return !chunks.isEmpty() && chunks.getLast().isDirect();
    }

    /** Tells whether the client has closed its side. */
    boolean hasEnded() {
        return ended;
    }

    /** Tells whether {@link #take} has to be called before the socket is read again. */
    boolean hasInput() {
        return overflowed || (!chunks.isEmpty() && chunks.getFirst().hasRemaining());
    }

    /** Moves the oldest bytes, and returns how many. */
    int take(ByteBuffer into) throws ProtocolException {
        if (overflowed) {
            throw new ProtocolException("the pipeline is too long: this node keeps " + (budget.total() >> 20)
                + " MiB of requests for all clients that do not read. This request and the later ones were not "
                + "executed; read replies while sending, or send shorter pipelines");
        }
        final ByteBuffer first = chunks.getFirst();
        final int length = Math.min(first.remaining(), into.remaining());
        into.put(first.slice(first.position(), length));
        if (!first.position(first.position() + length).hasRemaining()) {
            free(chunks.removeFirst());
        }
        return length;
    }

    /** Drops what is kept and all that follows, so that the client can finish sending and read the reason. */
    void overflow() {
        clear();
        overflowed = true;
    }

    void clear() {
        overflowed = false;
        while (!chunks.isEmpty()) {
            free(chunks.removeFirst());
        }
    }

    private void free(ByteBuffer chunk) {
        if (chunk.isDirect()) {
            BufferUtil.free(chunk);
            budget.release(CHUNK_BYTES);
        }
    }
}
