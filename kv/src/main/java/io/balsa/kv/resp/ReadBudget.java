package io.balsa.kv.resp;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the memory that all connections of a node together hold in requests read and not yet answered. A caller is
 * refused instead of waiting, so half-read commands cannot block each other.
 */
public final class ReadBudget {
    /** A shorter command is not counted: the number of connections bounds those. */
    public static final int SMALL_BYTES = 16 << 10;

    private final long total;
    private final AtomicLong left;

    public ReadBudget(long bytes) {
        total = bytes;
        left = new AtomicLong(bytes);
    }

    public long total() {
        return total;
    }

    public boolean reserve(int bytes) {
        if (left.addAndGet(-bytes) >= 0) {
            return true;
        }
        left.addAndGet(bytes);
        return false;
    }

    public void release(int bytes) {
        if (bytes != 0) {
            left.addAndGet(bytes);
        }
    }

    public long left() {
        return left.get();
    }
}
