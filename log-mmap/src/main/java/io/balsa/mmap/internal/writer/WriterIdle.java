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
     * Waits for work on the log thread. With an idle strategy, it runs that once and returns. Otherwise it marks the
     * thread as parked, which lets the Raft loop write and force a batch in its place. It parks for up to
     * {@code parkNanos}, unless {@code progress.appended()} has moved on from {@code seen} or the log is closing. It
     * then waits until the loop has finished any such batch, and returns with the thread marked as running.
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

    /**
     * Runs {@code chosen} once with the work count {@code work}. A {@code RaftException} from it fails the log and is
     * not rethrown.
     */
    private void runStrategy(IdleStrategy chosen, int work) {
        try {
            chosen.idle(work);
            Thread.interrupted(); // as after a park
        } catch (RaftException e) { // which names the strategy, where the log would blame the disk
            progress.poison(e.getMessage(), e);
        }
    }
}
