package io.balsa.raft.internal.snapshot;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

import io.balsa.raft.spi.SnapshotStore;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Buffers the received bytes of a snapshot until the disk takes them. Grows block by block, and reuses the blocks. */
final class UnwrittenBytes {
    private static final int BLOCK = 128 << 10;
    /** The sender's window moves after each write, so a write is a fraction of it. */
    private static final int BLOCKS_PER_WRITE = 8;

    private final Deque<Block> waiting = new ArrayDeque<>();
    private final Deque<Block> spare = new ArrayDeque<>();

    /** Consecutive bytes of the snapshot. Its memory grows as they arrive, so a short message takes little. */
    static final class Block {
        private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer(0);
        private int length;

        void writeTo(SnapshotStore.Receiving target) {
            target.write(bytes, 0, length);
        }
    }

    void add(DirectBuffer source, int offset, int length) {
        if (waiting.isEmpty() || waiting.getLast().length + length > BLOCK) {
            waiting.add(spare.isEmpty() ? new Block() : spare.pop());
        }
        final Block last = waiting.getLast();
        last.bytes.putBytes(last.length, source, offset, length);
        last.length += length;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Removes the oldest blocks for one write. They belong to the writer until {@link #reuse}. */
    List<Block> take() {
        final List<Block> blocks = new ArrayList<>(BLOCKS_PER_WRITE);
        while (blocks.size() < BLOCKS_PER_WRITE && !waiting.isEmpty()) {
            blocks.add(waiting.remove());
        }
        return blocks;
    }

    void reuse(List<Block> written) {
        for (final Block block : written) {
            block.length = 0;
            spare.push(block);
        }
    }

    /** Drops the bytes and frees the memory. */
    void clear() {
        waiting.clear();
        spare.clear();
    }
}
