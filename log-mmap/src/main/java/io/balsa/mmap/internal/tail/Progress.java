package io.balsa.mmap.internal.tail;

import java.nio.ByteBuffer;

import io.balsa.raft.spi.StorageException;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What the loop thread and the log thread tell each other: positions in the {@link Tail}, each with one writer and a
 * pair of cache lines of its own.
 */
public final class Progress {
    /** In place of the position of an entry; positions begin at 0. */
    public static final long NO_ENTRY = -1;

    private static final int APPENDED = 128;
    private static final int DURABLE = 256;
    private static final int DURABLE_ENTRY = 384;
    private static final int LIMIT_ALONE = 512;
    private static final int LIMIT_WITH_NEXT = 640;
    private static final int WRITER = 768;
    private static final int LENGTH = 896;
    // Who may write: the log thread, nobody, or the thread that borrowed its work.
    private static final int RUNNING = 0;
    private static final int PARKED = 1;
    private static final int LENT = 2;

    /** Where the poisoned log failed. */
    public record Failure(String message, Throwable cause) {
        StorageException toException() {
            return new StorageException(message, cause);
        }
    }

    private final UnsafeBuffer fields = new UnsafeBuffer(ByteBuffer.allocateDirect(LENGTH));
    private volatile Failure failure;
    // Of the loop thread.
    private boolean failureTold;
    private volatile boolean closing;
    private volatile Runnable listener = () -> {};

    public Progress() {
        fields.putLong(DURABLE_ENTRY, NO_ENTRY);
    }

    /** All items before this position may be written. Set by the loop thread. */
    public void setAppended(long position) {
        // A full fence: the log thread announces that it parks and then looks here, we publish and then look there.
        fields.putLongVolatile(APPENDED, position);
    }

    public long appended() {
        return fields.getLongVolatile(APPENDED);
    }

    /**
     * All items before {@code position} are durable; the last entry among them ends the item at
     * {@code lastEntry}, or {@link #NO_ENTRY}. Set by the log thread.
     */
    public void setDurable(long position, long lastEntry) {
        fields.putLongRelease(DURABLE_ENTRY, lastEntry);
        fields.putLongRelease(DURABLE, position);
        listener.run();
    }

    /** Names what to run whenever there is something new for the loop thread. */
    public void setListener(Runnable wake) {
        listener = wake;
    }

    /** Tells the loop thread that the log may have room again. Any thread. */
    public void announceRoom() {
        listener.run();
    }

    public long durable() {
        return fields.getLongAcquire(DURABLE);
    }

    /**
     * Returns the last entry before a position that {@link #durable()} has returned. If the log thread has named a
     * later one since, it returns {@link #NO_ENTRY}, and the listener is about to run.
     */
    public long entryBefore(long durable) {
        final long entry = fields.getLongAcquire(DURABLE_ENTRY);
        return entry < durable ? entry : NO_ENTRY;
    }

    /** How far the tail may grow so that the disk surely takes it: without and with the next segment prepared. */
    public void setLimits(long alone, long withNext) {
        fields.putLongRelease(LIMIT_WITH_NEXT, withNext);
        fields.putLongRelease(LIMIT_ALONE, alone);
    }

    public long limitAlone() {
        return fields.getLongAcquire(LIMIT_ALONE);
    }

    public long limitWithNext() {
        return fields.getLongAcquire(LIMIT_WITH_NEXT);
    }

    /** The log thread has nothing to write and is about to park. */
    public void markParked() {
        fields.putIntVolatile(WRITER, PARKED);
    }

    public boolean parked() {
        return fields.getIntVolatile(WRITER) == PARKED;
    }

    /** Gives a parked log thread its work back, and returns whether it was parked. Any thread. */
    public boolean markRunning() {
        return parked() && fields.compareAndSetInt(WRITER, PARKED, RUNNING);
    }

    /** Takes over the work of a parked log thread, with all its state, until {@link #giveBack}. */
    public boolean borrow() {
        return fields.compareAndSetInt(WRITER, PARKED, LENT);
    }

    public void giveBack() {
        fields.compareAndSetInt(WRITER, LENT, PARKED);
    }

    /** Whether the log thread may touch its state. */
    public boolean isWriterRunning() {
        return fields.getIntVolatile(WRITER) == RUNNING;
    }

    /** The first failure stays, whichever thread meets it. */
    public void poison(String message, Throwable cause) {
        poison(new Failure(message, cause));
    }

    /** As above, without taking memory. */
    public synchronized void poison(Failure first) {
        if (failure == null) {
            failure = first;
            listener.run();
        }
    }

    public boolean poisoned() {
        return failure != null;
    }

    /** Tells the loop thread of a failure, each time it asks. */
    public void checkHealthy() {
        final Failure found = failure;
        if (found != null) {
            failureTold = true;
            throw found.toException();
        }
    }

    /** Whether the loop thread has been told of a failure. */
    public boolean failureTold() {
        return failureTold;
    }

    public void close() {
        closing = true;
    }

    public boolean closing() {
        return closing;
    }
}
