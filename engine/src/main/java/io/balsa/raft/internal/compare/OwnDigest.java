package io.balsa.raft.internal.compare;

import java.util.concurrent.CancellationException;

import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.apply.DigestTaker;
import io.balsa.raft.internal.snapshot.Snapshots;
import io.balsa.raft.internal.status.StateChecks;
import io.balsa.raft.internal.thread.Stop;
import io.balsa.raft.shared.StateContents;
import org.jspecify.annotations.Nullable;

/**
 * Digests this member's state after the entry that a round names, by its hash or else by its contents. The member
 * leaves the rounds until its next start if its contents hold up commands for long, or if the digest fails in any way.
 *
 * <p>The walk runs on the lane that writes snapshots, so that the program never sees two of its views read at once.
 */
final class OwnDigest implements DigestTaker {
    private static final long MAX_CALL_NS = 50_000_000;
    /** One call may take longer, since its code may be cold, or meet a pause of the collector. */
    private static final long MAX_REPEATED_CALL_NS = 5_000_000;

    private final Applier<?> applier;
    private final Snapshots snapshots;
    private final StateChecks checks;
    private final int hashVersion;
    private final boolean hasContents;
    private final Origins origins;

    /** The entry of the state that was taken last, or 0. */
    private long takenIndex;
    private long takenTerm;
    /** The digest after {@code takenIndex}; null during the walk. */
    private @Nullable Answer digest;
    private boolean isWalking;
    private long firstIndex;
    private boolean wasSlow;
    /** How many restores preceded the state that was taken last. */
    private long restores;
    /** The first fingerprint after the last restore. Only the lane uses it. */
    private Fingerprint restored = Fingerprint.NONE;
    /** Whether the round tests a difference again. Leaving then would keep the difference from being settled. */
    private boolean isRepeat;
    private volatile long slowCallNs;
    private volatile @Nullable Throwable failure;
    private volatile boolean isSnapshotWaiting;
    private volatile boolean isStopped;

    OwnDigest(Applier<?> applier, Snapshots snapshots, StateChecks checks, int hashVersion, boolean hasContents,
              Origins origins) {
        this.applier = applier;
        this.snapshots = snapshots;
        this.checks = checks;
        this.hashVersion = hashVersion;
        this.hasContents = hasContents;
        this.origins = origins;
    }

    /**
     * Has the state digested after this entry, in place of the entry that was asked for before. 0 asks for none.
     *
     * @param isFresh whether to take the state again if it was taken after that entry already
     */
    void ask(long index, boolean isFresh) {
        isRepeat = isFresh;
        if (isFresh && index == takenIndex && index == applier.appliedIndex() && !isWalking) {
            takenIndex = 0;
            digest = null;
        }
        applier.digestAt(index == takenIndex ? 0 : index, this);
    }

    /** Returns what this member says of the entry that was asked for, or null while it has to wait. */
    @Nullable
    Answer answerFor(long index) {
        if (!takesPart()) {
            return Answer.HAS_LEFT;
        }
        if (index > 0 && index == takenIndex) {
            return digest;
        }
        return index == 0 || applier.appliedIndex() > index ? Answer.NO_DIGEST : null;
    }

    boolean takesPart() {
        return !hasLeft() && !isStopped;
    }

    /** Returns whether the state can be digested without a hash. */
    boolean hasContents() {
        return hasContents;
    }

    Origins origins() {
        return origins;
    }

    /** Returns the digest after {@link #takenIndex}, or null if there is none yet. */
    @Nullable
    Answer digest() {
        return digest;
    }

    long takenIndex() {
        return takenIndex;
    }

    long takenTerm() {
        return takenTerm;
    }

    /** Returns whether a close may take the contents. A slow call is no obstacle, since no command waits any more. */
    boolean mayTakeAtClose() {
        return takesContents() && failure == null && !isWalking && !snapshots.holdsView();
    }

    /** Returns the entry of the first digest since this member's start, or 0. */
    long firstIndex() {
        return firstIndex;
    }

    /** Returns the size of the state at the last digest, or 0 during a walk. */
    long values() {
        return digest == null ? 0 : digest.values();
    }

    void onTick() {
        isSnapshotWaiting = snapshots.isWriting();
    }

    /** A snapshot's view may be a copy of the state, and the heap need not have room for a second one. */
    @Override
    public boolean isReady() {
        return takesPart() && !isWalking && !(snapshots.holdsView() && takesContents());
    }

    /** A state machine that has given a hash is not walked when a running sum comes to 0. */
    @Override
    public boolean takesContents() {
        return hasContents && !checks.hasHash();
    }

    @Override
    public void onHash(long index, long term, long hash) {
        takenIndex = index;
        takenTerm = term;
        onDigested(Answer.ofHash(hash, hashVersion));
    }

    @Override
    public void onTaken(long index, long term, StateContents.Frozen state, long tookNs) {
        if (tookNs > MAX_CALL_NS || (wasSlow && !isRepeat && tookNs > MAX_REPEATED_CALL_NS)) {
            slowCallNs = tookNs;
            return;
        }
        wasSlow = tookNs > MAX_REPEATED_CALL_NS;
        takenIndex = index;
        takenTerm = term;
        digest = null;
        isWalking = true;
        isSnapshotWaiting = false;
        final boolean followsRestore = restores != applier.restoreCount();
        restores = applier.restoreCount();
        try {
            snapshots.lane().run(() -> answerOf(state.digest(this::onProgress), followsRestore), this::onDigested,
                this::onFailed);
        } catch (RuntimeException | Error noMemoryOrThread) {
            onFailed(noMemoryOrThread);
        }
    }

    /** All members walk at the same time, and their callers should not wait for a time slice meanwhile. */
    @SuppressWarnings("ThreadPriorityCheck") // only the speed depends on the scheduler
    private void onProgress() {
        endIfStopped();
        if (!isSnapshotWaiting) {
            Thread.yield();
        }
    }

    /** Ends the calling walk if the member stops. */
    void endIfStopped() {
        if (isStopped) {
            throw new CancellationException("the member stops");
        }
    }

    boolean isStopped() {
        return isStopped;
    }

    private Answer answerOf(StateContents.Digest contents, boolean followsRestore) {
        final Fingerprint all = origins.fingerprintOf(contents, hashVersion);
        restored = followsRestore ? all : restored;
        return Answer.of(contents, all.since(restored));
    }

    private void onDigested(Answer result) {
        digest = result;
        isWalking = false;
        firstIndex = firstIndex == 0 ? takenIndex : firstIndex;
    }

    @Override
    public void onFailed(Throwable thrown) {
        isWalking = false;
        if (takesPart()) {
            failure = thrown;
        }
    }

    /** Ends a walk, which would delay the snapshot of a stop. Any thread may call it. */
    void stop() {
        isStopped = true;
    }

    /** Returns whether a slow call or a failure has ended this member's rounds. Any thread may call it. */
    boolean hasLeft() {
        return slowCallNs > 0 || failure != null;
    }

    /** Says why this member {@linkplain #hasLeft has left}. Any thread may call it. */
    String describeLeaving() {
        final Throwable thrown = failure;
        final String consequence = ": until its next start, this node's state is not compared with the others', and"
            + " all else goes on. ";
        if (thrown != null) {
            return "the state could not be digested (" + Stop.oneLine(thrown) + ")" + consequence
                + "Unless memory was short, snapshots will fail too: check what snapshot() returns";
        }
        return "snapshot() held up commands for " + Math.ceilDiv(slowCallNs, 1_000_000) + " ms"
            + (slowCallNs > MAX_CALL_NS ? "" : ", and was slow the last time too") + consequence
            + "Unless the process lacked CPU or was paused, keep the state in a StateMap, or implement stateHash";
    }
}
