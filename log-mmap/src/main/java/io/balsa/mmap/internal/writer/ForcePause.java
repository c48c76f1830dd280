package io.balsa.mmap.internal.writer;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

import io.balsa.mmap.internal.tail.Progress;

/**
 * Keeps a minimum time between the starts of two forces under {@code MEMORY_QUORUM}. Commits do not normally wait for
 * those forces, which would take processor time from the commands if they ran back to back. The loop thread ends the
 * pause when a force is needed soon.
 */
public final class ForcePause {
    private final Progress progress;
    private final long pauseNs;
    private final LongSupplier clock;
    /**
     * The items of the {@linkplain io.balsa.mmap.internal.tail.Tail tail} before this position are to be forced at
     * once. Written by the loop thread.
     */
    private volatile long urgent;
    private volatile boolean isUnderWay;
    private long endNs;

    ForcePause(Progress progress, long pauseNs, LongSupplier clock) {
        this.progress = progress;
        this.pauseNs = pauseNs;
        this.clock = clock;
        this.endNs = clock.getAsLong();
    }

    /**
     * Exempts the items before the tail position {@code position} from the pause. Returns whether the caller must wake
     * the writer for that.
     */
    public boolean endBefore(long position) {
        if (pauseNs == 0 || position <= urgent) {
            return false;
        }
        urgent = position;
        return true;
    }

    /** Returns whether the writer pauses now. Any thread may call this. */
    boolean isUnderWay() {
        return isUnderWay;
    }

    /**
     * Waits until the items from the tail position {@code written} on may be forced, and then starts the next pause.
     * The writer calls it before a force.
     */
    void await(long written) {
        if (pauseNs == 0) {
            return;
        }
        long nowNs = clock.getAsLong();
        while (endNs - nowNs > 0 && urgent <= written && !progress.closing() && !progress.poisoned()) {
            isUnderWay = true;
            LockSupport.parkNanos(this, endNs - nowNs);
            isUnderWay = false;
            Thread.interrupted(); // The flag would end every later park at once, and close the segment.
            nowNs = clock.getAsLong();
        }
        endNs = nowNs + pauseNs;
    }
}
