package io.balsa.mmap.internal.tail;

import java.nio.ByteBuffer;

import io.balsa.raft.shared.HeapReserve;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.spi.StorageException;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds the state that the loop thread and the log thread share: positions in the {@link Tail}, which thread may write
 * to disk, and the first failure. Each position has one writer, and a pair of cache lines of its own.
 *
 * <p>The <i>writer</i> is the log thread, or a thread that has borrowed its work.
 */
public final class Progress {
    /** Stands for the position of an entry when there is none. Real positions begin at 0. */
    public static final long NO_ENTRY = -1;

    // These constants are byte offsets in the buffer fields, whose size is LENGTH.
    private static final int APPENDED = 128;
    private static final int DURABLE = 256;
    private static final int DURABLE_ENTRY = 384;
    private static final int LIMIT_ALONE = 512;
    private static final int LIMIT_WITH_NEXT = 640;
    private static final int WRITER = 768;
    private static final int LENGTH = 896;
    // The field WRITER says who may write to disk: the log thread, nobody, or a thread that borrowed its work.
    private static final int RUNNING = 0;
    private static final int PARKED = 1;
    private static final int LENT = 2;

    private final UnsafeBuffer fields = new UnsafeBuffer(ByteBuffer.allocateDirect(LENGTH));
    /** The message of the first failure, or null. Setting it publishes {@code cause}. */
    private volatile String failure;
    private Throwable cause;
    // Only the loop thread uses failureTold.
    private boolean failureTold;
    private volatile boolean closing;
    private volatile Runnable listener = () -> {};

    public Progress() {
        HeapReserve.renew();
        fields.putLong(DURABLE_ENTRY, NO_ENTRY);
    }

    /** Publishes that the writer may take all items before {@code position}. The loop thread calls it. */
    public void setAppended(long position) {
        // This needs a full fence. The log thread stores WRITER and then loads APPENDED, and this thread does the
        // reverse, so at least one sees the other's store.
        fields.putLongVolatile(APPENDED, position);
    }

    /** Returns the position before which the writer may take all items. */
    public long appended() {
        return fields.getLongVolatile(APPENDED);
    }

    /**
     * Publishes that all items before {@code position} are durable, and runs the listener on this thread. The writer
     * calls it.
     *
     * @param lastEntry the position of the last of those items that holds entries, or {@link #NO_ENTRY}
     */
    public void setDurable(long position, long lastEntry) {
        fields.putLongRelease(DURABLE_ENTRY, lastEntry);
        fields.putLongRelease(DURABLE, position);
        listener.run();
    }

    /** Sets the callback that wakes the loop thread after a force, a failure or {@link #announceRoom}. */
    public void setListener(Runnable wake) {
        listener = wake;
    }

    /** Tells the loop thread that the log may have room again. Any thread. */
    public void announceRoom() {
        listener.run();
    }

    /** Returns the position before which all items are durable. */
    public long durable() {
        return fields.getLongAcquire(DURABLE);
    }

    /**
     * Returns the position of the last item with entries before {@code durable}, a result of {@link #durable()}.
     * Returns {@link #NO_ENTRY} if there is none, or if the writer has since published a later one. The writer's call
     * of the listener then makes the loop ask again.
     */
    public long entryBefore(long durable) {
        final long entry = fields.getLongAcquire(DURABLE_ENTRY);
        return entry < durable ? entry : NO_ENTRY;
    }

    /**
     * Publishes the tail positions up to which records surely fit on disk: {@code alone} in the current segment, and
     * {@code withNext} if the next segment is prepared too.
     */
    public void setLimits(long alone, long withNext) {
        fields.putLongRelease(LIMIT_WITH_NEXT, withNext);
        fields.putLongRelease(LIMIT_ALONE, alone);
    }

    /** Returns the tail position up to which records surely fit into the current segment. */
    public long limitAlone() {
        return fields.getLongAcquire(LIMIT_ALONE);
    }

    /** Returns the tail position up to which records surely fit if the next segment is prepared too. */
    public long limitWithNext() {
        return fields.getLongAcquire(LIMIT_WITH_NEXT);
    }

    /** Marks the log thread as parked, so that its work can be borrowed. It does not block. */
    public void markParked() {
        fields.putIntVolatile(WRITER, PARKED);
    }

    /** Returns whether the log thread is marked as parked. It is false while that thread's work is borrowed. */
    public boolean parked() {
        return fields.getIntVolatile(WRITER) == PARKED;
    }

    /**
     * Changes the log thread's state from parked to running, and returns whether it did. It does not wake the thread.
     * Any thread may call this.
     */
    public boolean markRunning() {
        return parked() && fields.compareAndSetInt(WRITER, PARKED, RUNNING);
    }

    /** Takes over the work and state of the log thread until {@link #giveBack}. Returns false if that is not parked. */
    public boolean borrow() {
        return fields.compareAndSetInt(WRITER, PARKED, LENT);
    }

    /** Ends a {@link #borrow}, and leaves the log thread marked as parked. */
    public void giveBack() {
        fields.compareAndSetInt(WRITER, LENT, PARKED);
    }

    /** Returns whether the log thread owns the writer's state: it is neither parked nor has lent its work. */
    public boolean isWriterRunning() {
        return fields.getIntVolatile(WRITER) == RUNNING;
    }

    /**
     * Fails the log for good and wakes the loop thread. Only the first failure is kept. Any thread may call this, and
     * it allocates nothing.
     */
    public synchronized void poison(String message, Throwable thrown) {
        if (failure == null) {
            cause = thrown;
            failure = message;
            listener.run();
        }
    }

    /** Returns what has caused the first failure, or null. */
    public synchronized Throwable cause() {
        return cause;
    }

    public boolean poisoned() {
        return failure != null;
    }

    /** Throws a {@link StorageException} if the log has failed, on every call. The loop thread calls it. */
    public void checkHealthy() {
        final String found = failure;
        if (found != null) {
            failureTold = true;
            throw new StorageException(cause != null && ThreadGuard.isFullHeap(cause)
                ? "the log has stopped, since the heap was full; open it again with more memory" : found, cause);
        }
    }

    /** Returns whether {@link #checkHealthy} has thrown. */
    public boolean failureTold() {
        return failureTold;
    }

    /** Asks the writer to finish its work and stop. It neither wakes the writer nor waits for it. */
    public void close() {
        closing = true;
    }

    public boolean closing() {
        return closing;
    }
}
