package io.balsa.raft.internal.host;

import java.util.concurrent.atomic.AtomicLong;

import io.balsa.raft.SessionLimits;
import io.balsa.raft.spi.MemoryBudget;
import io.balsa.raft.spi.MemoryShares;

/**
 * Holds the budgets of a host. Each kind of memory has its own, so frames that wait for a larger tail cannot take the
 * room of that tail. Any thread.
 */
final class HostMemory {
    /** One member with the default sizes can grow all its buffers within this. */
    private static final long MIN_BYTES = 12 << 20;
    private static final int HEAP_PARTS = 16;
    /** The copies of long entries get one in so many parts of what the other buffers get. */
    private static final int COPY_PARTS = 4;

    private final AtomicLong turnNs = new AtomicLong();
    private final MemoryBudget replies = new MemoryBudget(SessionLimits.DEFAULT.replyBytes(), this::nowNs);
    private final MemoryBudget buffers;
    private final MemoryBudget copies;
    private final MemoryBudget frames;

    HostMemory(long heapBytes) {
        final long bytes = Math.max(MIN_BYTES, heapBytes / HEAP_PARTS);
        buffers = new MemoryBudget(bytes, this::nowNs);
        copies = new MemoryBudget(bytes / COPY_PARTS, this::nowNs);
        frames = new MemoryBudget(bytes, this::nowNs);
    }

    MemoryShares newShares() {
        return new MemoryShares(replies.newShare(), buffers.newShare(), buffers.newShare(), copies.newShare(),
            frames.newShare(), frames.newShare(), frames.newShare(), frames.newShare());
    }

    /** Notes that a turn of the loop begins. */
    void at(long nowNs) {
        turnNs.setRelease(nowNs);
    }

    /** Returns when the last turn began. */
    long nowNs() {
        return turnNs.get();
    }
}
