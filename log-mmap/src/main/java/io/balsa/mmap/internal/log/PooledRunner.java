package io.balsa.mmap.internal.log;

import java.util.concurrent.Executor;

import io.balsa.mmap.internal.tail.Progress;
import io.balsa.mmap.internal.writer.LogWriter;
import io.balsa.mmap.internal.writer.PooledTask;
import io.balsa.mmap.internal.writer.SegmentPreparer;

/**
 * Runs the writer as a task on a pool. A {@linkplain PooledTask pooled} log has no thread that could sleep until a
 * deadline, so the loop's calls start the work that has become due.
 */
final class PooledRunner implements WriterRunner {
    private final PooledTask task;
    private final SegmentPreparer preparer;
    private final Progress progress;
    private final ColdReader coldReader;

    PooledRunner(LogWriter writer, SegmentPreparer preparer, Progress progress, Executor forces,
                 ColdReader coldReader) {
        this.task = new PooledTask(forces, writer::writePooled, writer::fail);
        this.preparer = preparer;
        this.progress = progress;
        this.coldReader = coldReader;
    }

    @Override
    public void start() {
        preparer.setReadyCallback(() -> {
            unpark();
            progress.announceRoom();
        });
    }

    @Override
    public boolean isLendable() {
        return false;
    }

    @Override
    public void wake() {
        task.wake();
    }

    @Override
    public void unpark() {
        task.unpark();
    }

    @Override
    public void onNoRoom() {
        preparer.wakeIfDue(System.nanoTime());
    }

    @Override
    public void onPoll() {
        final long nowNanos = System.nanoTime();
        preparer.wakeIfDue(nowNanos);
        coldReader.dropUnused(nowNanos);
    }

    @Override
    public void awaitEnd() {
        task.awaitEnd();
    }
}
