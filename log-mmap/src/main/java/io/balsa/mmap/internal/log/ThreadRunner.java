package io.balsa.mmap.internal.log;

import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;

import io.balsa.mmap.internal.tail.Progress;
import io.balsa.mmap.internal.writer.LogWriter;
import io.balsa.mmap.internal.writer.SegmentPreparer;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.spi.Durability;

/**
 * Runs the writer on the log thread. The {@linkplain SegmentPreparer preparer} then has a thread too, which wakes
 * itself when its work is due.
 */
final class ThreadRunner implements WriterRunner {
    private final LogWriter writer;
    private final SegmentPreparer preparer;
    private final Progress progress;
    private final Optional<ThreadFactory> factory;
    private final String name;
    private final boolean isLendable;
    private Thread thread;

    ThreadRunner(LogWriter writer, SegmentPreparer preparer, Progress progress, Optional<ThreadFactory> factory,
                 String name, Durability durability) {
        this.writer = writer;
        this.preparer = preparer;
        this.progress = progress;
        this.factory = factory;
        this.name = name;
        // The work stays on a thread that the program chose, and commits that count in memory must wait for no force.
        this.isLendable = factory.isEmpty() && durability != Durability.MEMORY_QUORUM;
    }

    @Override
    public void start() {
        // The JVM throws the fault of a mapped page at a point of its choice, which may lie in the writer's handlers.
        final Runnable write = ThreadGuard.ending(writer, writer::fail);
        // The thread is a daemon, so that a log left open by a failed start does not keep the process alive.
        thread = factory.isPresent() ? Threads.start(factory.get(), name, write)
            : Thread.ofPlatform().name(name).daemon().start(write);
        preparer.setReadyCallback(this::unpark);
    }

    @Override
    public boolean isLendable() {
        return isLendable;
    }

    @Override
    public void wake() {
        if (progress.markRunning()) {
            unpark();
        }
    }

    @Override
    public void unpark() {
        LockSupport.unpark(thread);
    }

    @Override
    public void onNoRoom() {
    }

    @Override
    public void onPoll() {
    }

    @Override
    public void awaitEnd() {
        unpark();
        Threads.join(thread);
    }
}
