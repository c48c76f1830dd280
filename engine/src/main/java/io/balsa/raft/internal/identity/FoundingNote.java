package io.balsa.raft.internal.identity;

import java.util.Optional;

import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Storage.Founding;
import io.balsa.raft.spi.StorageException;

/**
 * Holds what this member knows of its group's founding, which is its id and its first state. {@link #keep} stores the
 * changes, if the storage {@linkplain #isDurable keeps a note}. Each tick calls it, so a failed write is repeated.
 */
public final class FoundingNote {
    private final Storage storage;
    private final NodeLog log;
    private final boolean isDurable;
    private Founding known;
    private Founding kept;
    private boolean hasWarned;

    /** Reads the note of {@code storage}. */
    public FoundingNote(Storage storage) {
        this.storage = storage;
        log = new NodeLog(GuardedLogger.of(Storage.class), storage.groupName() + "-" + storage.identity().nodeId());
        final Optional<Founding> found = storage.founding();
        isDurable = found.isPresent();
        known = found.orElse(Founding.UNKNOWN);
        kept = known;
    }

    /** Returns what is known, which may have yet to be stored. */
    public Founding get() {
        return known;
    }

    /** Returns whether the storage keeps the note from one run to the next. */
    public boolean isDurable() {
        return isDurable;
    }

    /** Records the id of the committed founding. */
    public void setId(long id) {
        known = new Founding(id, known.firstIndex(), known.firstHash(), known.firstChecksum());
    }

    /** Records the first state, with the values of {@link Founding}. */
    public void setFirstState(long index, long hash, long checksum) {
        known = new Founding(known.id(), index, hash, checksum);
    }

    /**
     * Stores the note if it has changed, and returns whether it is stored. A member outlives a full disk, so a failure
     * is logged once, and the next call writes the whole note again.
     */
    public boolean keep() {
        if (isDurable && !known.equals(kept)) {
            final Founding newest = known;
            try {
                NodeThread.awaitForce(() -> storage.keepFounding(newest));
                kept = newest;
            } catch (StorageException e) {
                if (!hasWarned) {
                    hasWarned = true;
                    log.warn("the note of the group's founding is not stored yet, since " + e.getMessage());
                }
                return false;
            }
        }
        return true;
    }
}
