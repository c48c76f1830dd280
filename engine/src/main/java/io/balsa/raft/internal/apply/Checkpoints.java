package io.balsa.raft.internal.apply;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;

import io.balsa.raft.internal.thread.OffLoop;
import io.balsa.raft.internal.thread.Stop;
import io.balsa.raft.spi.OnDisk;
import io.balsa.raft.spi.StorageException;

/**
 * Decides when an {@code OnDisk} state machine commits its open transaction, and runs its forces outside the loop
 * thread. The object belongs to the loop thread.
 *
 * <p>A <i>checkpoint</i> is such a commit, and its {@linkplain io.balsa.raft.shared.StateMark mark} names the last
 * entry that it covers. A <i>force</i> makes it durable.
 */
public final class Checkpoints {
    /** Bounds the open transaction, and what a restart replays. */
    private static final long MAX_BYTES = 16 << 20;
    /** The age of unsaved changes at which a checkpoint is due, however small they are. */
    private static final long MAX_NS = TimeUnit.SECONDS.toNanos(5);

    private final long everyBytes;
    private final OffLoop.Lane lane;
    private final LongConsumer onForced;
    /** Held during a force, so that the program may close its database once the node has ended. */
    private final ReentrantLock disk = new ReentrantLock();
    /** Guarded by {@link #disk}. A force after a failed one could report pages as durable that the kernel dropped. */
    private boolean mayForce = true;

    /** The size of the entries applied since the last checkpoint. */
    private long bytes;
    private long polledNs;
    /** The time of the last poll that found no changes or preceded a checkpoint. The age of changes counts from it. */
    private long unchangedNs;
    private boolean isOverdue;
    private boolean isForcing;
    /** The newest checkpoint whose force has not begun; null if there is none. */
    private Unforced waiting;
    /** The newest checkpoint, even after it was forced; null before the first. */
    private Unforced newest;

    private record Unforced(long index, OnDisk.Force force) {
    }

    /**
     * Creates a schedule whose forces run on {@code lane}.
     *
     * @param snapshotEveryBytes makes checkpoints more frequent, if it is below 16 MiB and not 0
     * @param onForced           is told the index of each mark that {@code forceNext} has made durable
     */
    public Checkpoints(long snapshotEveryBytes, OffLoop.Lane lane, LongConsumer onForced, long nowNs) {
        everyBytes = snapshotEveryBytes == 0 ? MAX_BYTES : Math.min(snapshotEveryBytes, MAX_BYTES);
        this.lane = lane;
        this.onForced = onForced;
        polledNs = nowNs;
        unchangedNs = nowNs;
    }

    /** Returns after how many bytes of entries a checkpoint is due. */
    public long everyBytes() {
        return everyBytes;
    }

    /** Counts an applied entry toward the next checkpoint. */
    void applied(int entryBytes) {
        bytes += entryBytes;
    }

    /** Makes a checkpoint due, since a state that was just restored has none. */
    void restored() {
        bytes = everyBytes;
    }

    /** Makes a checkpoint due once changes are {@code MAX_NS} old. The loop calls it once in a heartbeat interval. */
    public void poll(long nowNs) {
        polledNs = nowNs;
        if (!hasChanges()) {
            unchangedNs = nowNs;
        }
        isOverdue = nowNs - unchangedNs >= MAX_NS;
    }

    /** Returns whether an entry was applied, or the state restored, since the last checkpoint. */
    boolean hasChanges() {
        return bytes > 0;
    }

    boolean isDue() {
        return bytes >= everyBytes || isOverdue;
    }

    /** Returns whether a force was started whose result has not reached the loop yet. */
    boolean isForcing() {
        return isForcing;
    }

    /**
     * Records a checkpoint after the entry {@code index}. Its {@code force} replaces any that has not begun. The call
     * starts no force.
     */
    void committed(long index, OnDisk.Force force) {
        bytes = 0;
        unchangedNs = polledNs;
        isOverdue = false;
        waiting = new Unforced(index, force);
        newest = waiting;
    }

    /**
     * Starts the waiting force outside the loop, unless another one is running. A failure is thrown on the loop, as a
     * {@code StorageException}.
     */
    void forceNext() {
        if (isForcing || waiting == null) {
            return;
        }
        final Unforced next = waiting;
        waiting = null;
        isForcing = true;
        lane.run(() -> force(next), isDurable -> {
            isForcing = false;
            if (isDurable) {
                onForced.accept(next.index);
            }
            forceNext();
        }, cause -> {
            throw failure(next, cause);
        });
    }

    /**
     * Forces {@code checkpoint}, on any thread. Returns false without forcing after {@link #stop} or a failed force.
     */
    private boolean force(Unforced checkpoint) throws IOException {
        disk.lock();
        try {
            if (!mayForce) {
                return false;
            }
            mayForce = false;
            checkpoint.force.run();
            mayForce = true;
            return true;
        } finally {
            disk.unlock();
        }
    }

    /**
     * Waits for a running force and lets no other begin. Returns whether all forces have succeeded. A second call
     * returns false.
     */
    boolean stop() {
        disk.lock();
        try {
            final boolean wasSound = mayForce;
            mayForce = false;
            return wasSound;
        } finally {
            disk.unlock();
        }
    }

    /**
     * Forces the newest checkpoint on the calling thread, unless the loop has already learned that it is durable.
     * {@link #stop} must have returned true. It does not tell {@code onForced}.
     */
    void forceLast() {
        if (isForcing || waiting != null) {
            try {
                newest.force.run();
            } catch (IOException e) {
                throw failure(newest, e);
            }
        }
    }

    private static StorageException failure(Unforced checkpoint, Throwable cause) {
        return new StorageException("the state after entry " + checkpoint.index + " could not be forced ("
            + Stop.oneLine(cause) + "): this node stops, since it may be lost; check the disk's space and health",
            cause);
    }
}
