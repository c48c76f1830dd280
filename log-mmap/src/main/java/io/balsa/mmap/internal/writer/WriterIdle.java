package io.balsa.mmap.internal.writer;

import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

import io.balsa.mmap.internal.tail.Progress;
import io.balsa.raft.spi.RaftException;
import org.agrona.concurrent.IdleStrategy;

/**
 * Makes the log thread wait for work. It parks at once, unless the application has chosen an idle strategy. Without a
 * spare core, a yielding thread would take processor time from the thread that produces the next record.
 */
public final class WriterIdle {
    private final Progress progress;
    private final Optional<IdleStrategy> strategy;
    private final long parkNanos;

    public WriterIdle(Progress progress, Optional<IdleStrategy> strategy, long parkNanos) {
        this.progress = progress;
        this.strategy = strategy;
        this.parkNanos = parkNanos;
    }

    /** Tells the idle strategy, if there is one, that a batch was written, which resets its backoff. */
    void worked() {
        if (strategy.isPresent()) {
            runStrategy(strategy.get(), 1);
        }
    }

    /**
     * Waits for work beyond the tail position {@code seen}, and may return without any. Without an idle strategy, the
     * loop may meanwhile {@linkplain Progress#borrow borrow} the writer's state; the log thread owns it again on
     * return.
     */
    void idle(long seen) {
        if (strategy.isPresent()) {
            runStrategy(strategy.get(), 0);
            return;
        }
        progress.markParked();
        // A thread that published before it could see the parked state sends no wake-up, so this one checks again.
        if (progress.appended() == seen && !progress.closing()) {
            park();
        }
        while (!progress.markRunning() && !progress.isWriterRunning()) { // the loop is forcing a batch itself
            park();
        }
    }

    /** Drops an interrupt, which would end every later park at once, and close the segment at its next write. */
    private void park() {
        LockSupport.parkNanos(this, parkNanos);
        Thread.interrupted();
    }

    private void runStrategy(IdleStrategy chosen, int work) {
        try {
            chosen.idle(work);
            Thread.interrupted(); // as after a park
        } catch (RaftException e) { // which names the strategy, where the log would blame the disk
            progress.poison(e.getMessage(), e);
        }
    }
}
