package io.balsa.mmap.internal.writer;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

import io.balsa.mmap.internal.tail.Progress;

/**
 * Keeps a minimum time between the starts of two forces under {@code MEMORY_QUORUM}. Commits do not normally wait for
 * those forces, which would take processor time from the commands if they ran back to back. The loop thread ends the
 * pause when a force is needed soon. The tail is the log's ring of recent records in memory, and a position in it
 * counts bytes since the log was opened.
 */
public final class ForcePause {
    private final Progress progress;
    private final long pauseNs;
    private final LongSupplier clock;
    /** The items of the tail before this position are to be forced at once. Written by the loop thread. */
    private volatile long urgent;
    private long endNs;

    ForcePause(Progress progress, long pauseNs, LongSupplier clock) {
        this.progress = progress;
        this.pauseNs = pauseNs;
        this.clock = clock;
        this.endNs = clock.getAsLong();
    }

    /**
     * Exempts the items before the tail position {@code position} from the pause. Returns whether the caller must wake
     * the writer for that. It returns false, and does nothing, if {@code pauseNs} is 0 or those items are exempt
     * already.
     */
    public boolean endBefore(long position) {
        if (pauseNs == 0 || position <= urgent) {
            return false;
        }
        urgent = position;
        return true;
    }

    /**
     * Waits until the items from the tail position {@code written} on may be forced, and then starts the next pause.
     * The wait ends early if one of them is urgent, or the log closes or fails. The writer calls it before a force. It
     * returns at once if {@code pauseNs} is 0.
     */
    void await(long written) {
        if (pauseNs == 0) {
            return;
        }
        long nowNs = clock.getAsLong();
        while (endNs - nowNs > 0 && urgent <= written && !progress.closing() && !progress.poisoned()) {
            LockSupport.parkNanos(this, endNs - nowNs);
            Thread.interrupted(); // The flag would end every later park at once, and close the segment.
            nowNs = clock.getAsLong();
        }
        endNs = nowNs + pauseNs;
    }
}
