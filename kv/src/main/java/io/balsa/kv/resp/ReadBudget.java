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

    /**
     * Reserves all of {@code bytes} or nothing. It counts small amounts too, since {@code SMALL_BYTES} is for callers
     * to apply. It may refuse an amount that fits while another thread's larger one is being refused.
     */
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

    /** Returns the unreserved bytes, which are briefly negative while a reservation is being refused. */
    public long left() {
        return left.get();
    }
}
