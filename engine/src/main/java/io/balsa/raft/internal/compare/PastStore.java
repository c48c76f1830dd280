package io.balsa.raft.internal.compare;

import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.internal.identity.FoundingNote;
import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.internal.thread.OffLoop;
import io.balsa.raft.internal.thread.Stop;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage;

/**
 * Reads and writes this member's {@link Past}. Losing it loses no data, so a failed write is only logged, once. While
 * the member runs, another thread writes, and no command waits for it.
 */
public final class PastStore {
    private static final byte[] NOTHING = {};

    private final RaftConfig config;
    private final Storage storage;
    private final FoundingNote note;
    private final int hashVersion;
    private final OffLoop.Lane lane;
    private final NodeLog log;
    private final boolean isKept;
    private final Optional<Past> found;
    /** Orders the last write of a close behind those of the lane. */
    private final ReentrantLock file = new ReentrantLock();

    /** Guarded by {@link #file}. */
    private boolean isClosed;
    private boolean hasWarned;
    private boolean isWriting;

    /** Reads the record of the former run. One that the operator has waived is deleted, or it could return later. */
    public PastStore(RaftConfig config, Storage storage, FoundingNote note, int hashVersion, OffLoop.Lane lane) {
        this.config = config;
        this.storage = storage;
        this.note = note;
        this.hashVersion = hashVersion;
        this.lane = lane;
        log = new NodeLog(GuardedLogger.of(Storage.class), storage.groupName() + "-" + config.nodeId());
        final Optional<byte[]> stored = storage.past();
        isKept = stored.isPresent();
        final Optional<Past> any = stored.flatMap(Past::decode);
        final boolean isWaived = any.isPresent() && (config.stateHashEvery() == 0 || isAccepted(any.get().index()));
        if (isWaived) {
            storage.keepPast(NOTHING);
        }
        found = isWaived ? Optional.empty()
            : any.filter(past -> past.founding() == note.get().id() && past.hashVersion() == hashVersion);
    }

    /** Returns the entry after which a stored record was taken. It is committed, since the member has applied it. */
    public static Optional<Storage.Committed> entryOf(byte[] record) {
        return Past.decode(record).map(past -> new Storage.Committed(past.index(), past.term()));
    }

    /** Returns the record of a former run, if it is of this founding and this version of the hash. */
    Optional<Past> found() {
        return found;
    }

    /** Returns whether the storage keeps records. */
    boolean isKept() {
        return isKept;
    }

    /** An accepted index gets no new record, so that the option is harmless when it is left on. */
    boolean isAccepted(long index) {
        return config.acceptedReplays().contains(index);
    }

    boolean isWriting() {
        return isWriting;
    }

    /** Begins to write a record. Only the loop calls it, and only while no write is running. */
    void write(long index, long term, Fingerprint fingerprint) {
        final byte[] record = encode(index, term, fingerprint);
        try {
            lane.run(() -> keepUnlessClosed(record), done -> isWriting = false, noMemory -> isWriting = false);
            isWriting = true;
        } catch (RuntimeException | OutOfMemoryError noThread) {
            // The former record stays valid.
        }
    }

    /** Writes the last record of this run, on the calling thread. */
    void closeWith(long index, long term, Fingerprint fingerprint) {
        close();
        keep(encode(index, term, fingerprint));
    }

    /** Deletes the record, on the calling thread, and lets no other follow in this run. */
    void closeAndDelete() {
        close();
        keep(NOTHING);
    }

    /** Waits for a running write of the lane, and lets no other begin. */
    void close() {
        file.lock();
        try {
            isClosed = true;
        } finally {
            file.unlock();
        }
    }

    private byte[] encode(long index, long term, Fingerprint fingerprint) {
        return new Past(note.get().id(), index, term, hashVersion, fingerprint).encode();
    }

    private boolean keepUnlessClosed(byte[] record) {
        file.lock();
        try {
            if (!isClosed) {
                keep(record);
            }
            return !isClosed;
        } finally {
            file.unlock();
        }
    }

    private void keep(byte[] record) {
        try {
            storage.keepPast(record);
        } catch (RaftException e) {
            if (!hasWarned) {
                hasWarned = true;
                log.warn("the digest of the state is not recorded, so the next start may miss a changed apply: "
                    + Stop.oneLine(e));
            }
        }
    }
}
