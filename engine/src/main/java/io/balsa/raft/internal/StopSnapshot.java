package io.balsa.raft.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.snapshot.Snapshots;
import io.balsa.raft.internal.status.StateChecks;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.StorageException;

/**
 * Decides on the loop whether a graceful stop writes a snapshot, and has it written. {@link StopPreparation} drives it
 * from the stopping thread. A <i>veto</i> is a reason against that snapshot. It counts until the file is complete.
 */
public final class StopSnapshot {
    /** So many small commands replay in under a second. {@code LONG_BYTES} is the limit for large ones. */
    static final long LONG_ENTRIES = 100_000;
    private static final long LONG_BYTES = 64 << 20;
    /** The replays of a host's members add up, so up to this many members share those limits. */
    private static final int MAX_SHARES = 10;
    /** A log replays in about the time that it takes to write a snapshot of this many times its length. */
    private static final int REPLAY_COST = 8;
    /** A burst of this length is reviewed before the next tick, since a stop may follow it at once. */
    private static final int REVIEW_BYTES = 256 << 10;
    private static final String CLOSED = "it has failed or was closed";

    private final RaftConfig config;
    private final Storage storage;
    private final RaftCore core;
    private final Snapshots snapshots;
    private final Applier<?> applier;
    private final StateChecks checks;
    private final ReplayTrust trust;
    private final Drain drain;
    private final BooleanSupplier isAlone;
    private final CompletableFuture<String> outcome = new CompletableFuture<>();
    /** The applied log beyond the newest snapshot, where 1 is a long one. */
    private volatile double logLength;
    /** Null if there is none. */
    private volatile String veto;
    /** How many members stop together; 0 until {@link #begin} has accepted. */
    private volatile int members;
    private volatile boolean isWanted;
    private long reviewedBytes;
    private boolean hasProbedHash;
    /** Null until the freeze is requested. */
    private CompletableFuture<Long> written;

    StopSnapshot(RaftConfig config, Storage storage, RaftCore core, StateParts<?> state, StateChecks checks,
                 ReplayTrust trust, Drain drain, BooleanSupplier isAlone) {
        this.config = config;
        this.storage = storage;
        this.core = core;
        this.checks = checks;
        this.trust = trust;
        this.drain = drain;
        this.isAlone = isAlone;
        snapshots = state.snapshots;
        applier = state.applier;
    }

    /**
     * Returns whether the log is long for one of so many {@code stopping} members. If so, an {@link #outcome} follows,
     * at once after a veto. It goes by the last review, so that other stops need not wait for the loop. Any thread.
     */
    public boolean begin(int stopping) {
        if (!isLong(stopping) || outcome.isDone() || drain.hasBegun()) {
            return false;
        }
        final String why = veto;
        if (why == null) {
            members = stopping;
        } else {
            skip(why);
        }
        return true;
    }

    /** Lets the loop freeze the state, once a running write has ended. Any thread. */
    public void write() {
        isWanted = true;
    }

    /** Returns the line to log about the attempt. It never fails. */
    public Future<String> outcome() {
        return outcome;
    }

    /** Ends the attempt. A write that has begun goes on until the storage closes. Any thread. */
    void giveUp() {
        outcome.complete("has no more time for the snapshot of its stop, so the next start may replay its log; give"
            + " stop more time, or take a snapshot before it if the same release restarts (before a change of release"
            + " that prevents a repair by replay, and without a stateHash it can leave different states)");
    }

    boolean hasBegun() {
        return members > 0;
    }

    public double logLength() {
        return logLength;
    }

    private boolean isLong(int stopping) {
        return logLength * Math.min(stopping, MAX_SHARES) >= 1;
    }

    /** Publishes the log's length and the veto. Called once in a heartbeat interval. */
    void review(long nowNs) {
        final Snapshot newest = snapshots.newest().orElse(null);
        final long bytes = snapshots.bytesSinceNewest();
        final double entries = (double) (applier.appliedIndex() - snapshots.coveredIndex());
        final boolean paysOff = snapshots.arePeriodic() && (newest == null || bytes * REPLAY_COST >= newest.length());
        reviewedBytes = bytes;
        veto = findVeto(nowNs);
        logLength = paysOff ? Math.max(entries / LONG_ENTRIES, (double) bytes / LONG_BYTES) : 0;
    }

    private String findVeto(long nowNs) {
        if (!config.passedOver().isEmpty()) {
            return "a snapshot would make passOver final";
        }
        if (checks.statesDiffer()) {
            return "the members' states differ";
        }
        // Members stop at different entries, so each would keep the former release's rules up to another one.
        if ((config.stateHashEvery() == 0 || checks.lacksHash()) && !isAlone.getAsBoolean()) {
            return "the members' states are not compared by a hash, so after a change of release different ones could"
                + " serve on; implement stateHash if it is missing or was removed, let it return 1 in place of a"
                + " sum of 0, and keep stateHashEvery above 0";
        }
        if (!trust.mayStoreAtStop(nowNs)) {
            return "it started less than an hour ago, and keeps the repair of a faulty release by replay possible";
        }
        if (snapshots.hasFailed()) {
            return "its last snapshot has failed";
        }
        if (core.belonging().isOut()) {
            return "it is no member any more";
        }
        return snapshots.isReceiving() ? "it is being sent the leader's snapshot" : null;
    }

    /** Takes the next step. The loop calls it in each cycle before it applies, so a freeze finds a current veto. */
    void poll(long nowNs) {
        final boolean mayWrite = isWanted;
        if (mayWrite || Math.abs(snapshots.bytesSinceNewest() - reviewedBytes) >= REVIEW_BYTES) {
            review(nowNs);
        }
        if (!mayWrite || outcome.isDone()) {
            return;
        }
        if (written != null && written.isDone()) {
            outcome.complete(written.isCompletedExceptionally()
                ? "will replay its log at the next start, since " + written.exceptionNow().getMessage()
                : describeWritten());
        } else if (veto != null) {
            skip(veto);
        } else if (drain.hasBegun()) { // by another stop
            giveUp();
        } else if (written == null && !applier.isInSnapshot() && applier.heldUpAt() == 0 && !applier.isProbingHash()) {
            request();
        }
    }

    private void request() {
        if (!isLong(members)) { // Another snapshot has come first.
            outcome.complete(describeWritten());
        } else if (storage.log().roomFor(0) == RaftLog.Room.DISK_FULL) {
            skip("its disk is full");
        } else if (!hasProbedHash && !isAlone.getAsBoolean()) { // A log of large commands may not have reached a check.
            hasProbedHash = true;
            applier.probeHash();
        } else {
            written = snapshots.requestLast(this::requireNoVeto);
        }
    }

    /** Runs on the thread that writes. A view does not tell its length, so only the space that it has left counts. */
    private void requireNoVeto() {
        storage.location().ifPresent(directory -> StartSpace.require(directory, members));
        final String why = veto;
        if (why != null) {
            throw new StorageException(why);
        }
    }

    private String describeWritten() {
        return "stops with a snapshot up to entry " + snapshots.coveredIndex() + ", which shortens the next start";
    }

    private void skip(String why) {
        outcome.complete("writes no snapshot at its stop, and will replay its log at the next start: " + why);
    }

    /** Vetoes a running write because the member ends. It needs no heap. */
    void forbid() {
        veto = CLOSED;
    }

    /** Ends the attempt because the member ends. */
    void stop() {
        outcome.complete("ends before the snapshot of its stop is written: " + CLOSED);
    }
}
