package io.balsa.kv.server.forward;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the memory that answers of the leader take on their way through this node. Nobody waits for it: who gets
 * nothing tries again. For any thread.
 */
final class ForwardedReplies {
    /** A shorter answer is not counted: the number of connections bounds those. */
    static final int SMALL_BYTES = 16 << 10;

    private final long all;
    private final AtomicLong left;

    ForwardedReplies(long bytes) {
        all = bytes;
        left = new AtomicLong(bytes);
    }

    /** Returns what was reserved, to be released; -1 when there is too little left. One answer always fits. */
    long reserve(long bytes) {
        final long needed = bytes <= SMALL_BYTES ? 0 : Math.min(bytes, all);
        if (needed == 0 || left.addAndGet(-needed) >= 0) {
            return needed;
        }
        left.addAndGet(needed);
        return -1;
    }

    void release(long reserved) {
        left.addAndGet(reserved);
    }
}
