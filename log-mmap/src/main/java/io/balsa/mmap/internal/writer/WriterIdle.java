package io.balsa.mmap.internal.writer;

import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

import io.balsa.mmap.internal.tail.Progress;
import io.balsa.raft.spi.RaftException;
import org.agrona.concurrent.IdleStrategy;

/**
 * How the log thread waits: it parks at once, unless the program has named a strategy. Without a core to spare, one
 * that yielded until the next record came would take the processor from whoever makes that record.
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

    /** A batch is durable. */
    void worked() {
        if (strategy.isPresent()) {
            idleBy(strategy.get(), 1);
        }
    }

    /** Waits a little unless something lies beyond {@code seen}. */
    void idle(long seen) {
        if (strategy.isPresent()) {
            idleBy(strategy.get(), 0);
            return;
        }
        progress.markParked();
        // Whoever published before it could see that we park does not wake us.
        if (progress.appended() == seen && !progress.closing()) {
            LockSupport.parkNanos(this, parkNanos);
        }
        while (!progress.markRunning() && !progress.isWriterRunning()) { // the loop is forcing a batch itself
            LockSupport.parkNanos(this, parkNanos);
        }
    }

    private void idleBy(IdleStrategy chosen, int work) {
        try {
            chosen.idle(work);
        } catch (RaftException e) { // which names the strategy, where the log would blame the disk
            progress.poison(e.getMessage(), e);
        }
    }
}
