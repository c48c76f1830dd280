package io.balsa.raft.internal.snapshot;

import java.util.function.Consumer;

import io.balsa.raft.internal.thread.OffLoop;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads a snapshot beside the loop, one block ahead of its sender, so that the path does not wait for the disk. */
final class SnapshotBlocks {
    private static final int BLOCK = 1 << 20;
    private static final long NONE = -1;

    private final SnapshotStore store;
    private final OffLoop.Lane lane;
    private final Snapshot snapshot;
    private final Consumer<Throwable> failed;
    /** For the even and the odd blocks. A buffer gets its memory with its first block. */
    private final UnsafeBuffer[] buffers = {new UnsafeBuffer(new byte[0]), new UnsafeBuffer(new byte[0])};
    private final long[] loaded = {NONE, NONE};
    private boolean reading;

    /** @param failed told why a block cannot be read; no more are read then */
    SnapshotBlocks(SnapshotStore store, OffLoop.Lane lane, Snapshot snapshot, Consumer<Throwable> failed) {
        this.store = store;
        this.lane = lane;
        this.snapshot = snapshot;
        this.failed = failed;
    }

    /** Returns how many bytes from this position on are ready in one block, and has the missing blocks read. */
    int prepare(long position) {
        final long block = position / BLOCK;
        load(block);
        load(block + 1);
        return loaded[slotOf(block)] == block ? lengthOf(block) - offsetOf(position) : 0;
    }

    DirectBuffer bufferOf(long position) {
        return buffers[slotOf(position / BLOCK)];
    }

    static int offsetOf(long position) {
        return (int) (position % BLOCK);
    }

    private void load(long block) {
        final int slot = slotOf(block);
        final int length = lengthOf(block);
        if (reading || loaded[slot] == block || length == 0) {
            return;
        }
        reading = true;
        loaded[slot] = NONE;
        if (buffers[slot].capacity() < length) {
            buffers[slot].wrap(new byte[length]);
        }
        lane.run(() -> {
            store.read(snapshot, block * BLOCK, buffers[slot], 0, length);
            return block;
        }, read -> {
            reading = false;
            loaded[slot] = read;
        }, failed);
    }

    private int lengthOf(long block) {
        return Math.clamp(snapshot.length() - block * BLOCK, 0, BLOCK);
    }

    private static int slotOf(long block) {
        return (int) (block & 1);
    }
}
