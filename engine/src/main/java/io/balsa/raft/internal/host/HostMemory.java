package io.balsa.raft.internal.host;

import java.util.concurrent.atomic.AtomicLong;

import io.balsa.raft.SessionLimits;
import io.balsa.raft.shared.MemoryBudget;
import io.balsa.raft.shared.MemoryShares;

/**
 * Holds the budgets of a host. Each kind of memory has its own, so frames that wait for a larger tail cannot take the
 * room of that tail. It is thread-safe.
 *
 * <p>The buffers are the members' tails (see {@code MemberMemory}) and rings of proposals. Frames are messages that
 * wait to be sent, read or appended.
 */
public final class HostMemory {
    /** One member with the default sizes can grow all its buffers within this. */
    static final long MIN_BYTES = 12 << 20;
    /** A budget is the limit for its kind of memory divided by this number. */
    static final int PARTS = 16;
    /** The budget for copies of long entries is that for buffers divided by this number. */
    private static final int COPY_PARTS = 4;

    private final AtomicLong turnNs = new AtomicLong();
    private final long frameBytes;
    private final MemoryBudget replies;
    private final MemoryBudget buffers;
    private final MemoryBudget copies;
    private final MemoryBudget frames;

    /** Makes budgets of {@code replyBytes} for replies, and of {@code bytes} each for buffers and for frames. */
    public HostMemory(long replyBytes, long bytes) {
        frameBytes = bytes;
        replies = new MemoryBudget(replyBytes, this::nowNs);
        buffers = new MemoryBudget(bytes, this::nowNs);
        copies = new MemoryBudget(bytes / COPY_PARTS, this::nowNs);
        frames = new MemoryBudget(bytes, this::nowNs);
    }

    /** Returns the budgets that suit the heap of this JVM. {@link DirectMemory} resizes the buffers. */
    public static HostMemory ofHeap() {
        return new HostMemory(SessionLimits.DEFAULT.replyBytes(),
            Math.max(MIN_BYTES, Runtime.getRuntime().maxMemory() / PARTS));
    }

    /** Resizes the budgets that take direct memory. Some copies are on the heap, so its budget bounds them too. */
    void resizeBuffers(long bytes, long ceilingBytes) {
        buffers.resize(bytes, ceilingBytes);
        copies.resize(Math.min(bytes, frameBytes) / COPY_PARTS, ceilingBytes);
    }

    /** Returns how much the members hold of all budgets together. */
    public long usedBytes() {
        return replies.usedBytes() + buffers.usedBytes() + copies.usedBytes() + frames.usedBytes();
    }

    /** Returns one member's accounts with the four budgets. */
    MemoryShares newShares() {
        return new MemoryShares(replies.newShare(), buffers.newShare(), buffers.newShare(), copies.newShare(),
            frames.newShare(), frames.newShare(), frames.newShare(), frames.newShare());
    }

    /** Sets the budgets' clock to the start of the loop's current turn. */
    void setTime(long nowNs) {
        turnNs.setRelease(nowNs);
    }

    /** Returns when the last turn began. */
    long nowNs() {
        return turnNs.get();
    }
}
