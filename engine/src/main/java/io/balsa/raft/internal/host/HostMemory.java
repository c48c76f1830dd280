package io.balsa.raft.internal.host;

import java.util.concurrent.atomic.AtomicLong;

import io.balsa.raft.SessionLimits;
import io.balsa.raft.spi.MemoryBudget;
import io.balsa.raft.spi.MemoryShares;

/**
 * Holds the budgets of a host. Each kind of memory has its own, so frames that wait for a larger tail cannot take the
 * room of that tail. It is thread-safe.
 */
public final class HostMemory {
    /** One member with the default sizes can grow all its buffers within this. */
    private static final long MIN_BYTES = 12 << 20;
    private static final int HEAP_PARTS = 16;
    /** The budget for copies of long entries is that for buffers divided by this number. */
    private static final int COPY_PARTS = 4;

    private final AtomicLong turnNs = new AtomicLong();
    private final MemoryBudget replies;
    private final MemoryBudget buffers;
    private final MemoryBudget copies;
    private final MemoryBudget frames;

    /** Makes budgets of {@code replyBytes} for replies, and of {@code bytes} each for buffers and for frames. */
    public HostMemory(long replyBytes, long bytes) {
        replies = new MemoryBudget(replyBytes, this::nowNs);
        buffers = new MemoryBudget(bytes, this::nowNs);
        copies = new MemoryBudget(bytes / COPY_PARTS, this::nowNs);
        frames = new MemoryBudget(bytes, this::nowNs);
    }

    /** Returns the budgets that suit the heap of this JVM. */
    static HostMemory ofHeap() {
        return new HostMemory(SessionLimits.DEFAULT.replyBytes(),
            Math.max(MIN_BYTES, Runtime.getRuntime().maxMemory() / HEAP_PARTS));
    }

    /** Returns how much the members hold of all budgets together. */
    public long usedBytes() {
        return replies.usedBytes() + buffers.usedBytes() + copies.usedBytes() + frames.usedBytes();
    }

    MemoryShares newShares() {
        return new MemoryShares(replies.newShare(), buffers.newShare(), buffers.newShare(), copies.newShare(),
            frames.newShare(), frames.newShare(), frames.newShare(), frames.newShare());
    }

    /** Sets the budgets' clock to the start of the loop's current turn. */
    void at(long nowNs) {
        turnNs.setRelease(nowNs);
    }

    /** Returns when the last turn began. */
    long nowNs() {
        return turnNs.get();
    }
}
