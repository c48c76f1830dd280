package io.balsa.kv.resp;

import java.util.concurrent.atomic.AtomicLong;

/** Lends memory up to a fixed total, to whoever asks first. For any thread. */
public final class ReadBudget implements Memory {
    /** A shorter command or reply is not counted: the number of connections bounds those. */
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

    @Override
    public boolean reserve(long bytes) {
        if (left.addAndGet(-bytes) >= 0) {
            return true;
        }
        left.addAndGet(bytes);
        return false;
    }

    @Override
    public void release(long bytes) {
        if (bytes != 0) {
            left.addAndGet(bytes);
        }
    }

    public long left() {
        return left.get();
    }
}
