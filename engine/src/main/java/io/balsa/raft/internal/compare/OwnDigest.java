package io.balsa.raft.internal.compare;

import java.util.concurrent.CancellationException;

import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.apply.DigestTaker;
import io.balsa.raft.internal.snapshot.Snapshots;
import io.balsa.raft.internal.thread.Stop;
import io.balsa.raft.shared.StateContents;
import org.jspecify.annotations.Nullable;

/**
 * Digests this member's state after the entry that a round names. The member leaves the rounds until its next start if
 * that holds up commands for long, or fails in any way.
 *
 * <p>The walk runs on the lane that writes snapshots, so that the program never sees two of its views read at once.
 */
final class OwnDigest implements DigestTaker {
    private static final long MAX_CALL_NS = 50_000_000;
    /** One call may take longer, since its code may be cold, or meet a pause of the collector. */
    private static final long MAX_REPEATED_CALL_NS = 5_000_000;

    private final Applier<?> applier;
    private final Snapshots snapshots;
    private final int hashVersion;

    /** The entry of the state that was taken last, or 0. */
    private long takenIndex;
    /** The digest after {@code takenIndex}; null during the walk. */
    private @Nullable Answer digest;
    private boolean isWalking;
    private long firstIndex;
    private boolean wasSlow;
    private boolean hasHash;
    private volatile long slowCallNs;
    private volatile @Nullable Throwable failure;
    private volatile boolean isSnapshotWaiting;
    private volatile boolean isStopped;

    OwnDigest(Applier<?> applier, Snapshots snapshots, int hashVersion) {
        this.applier = applier;
        this.snapshots = snapshots;
        this.hashVersion = hashVersion;
    }

    /** Has the state digested after this entry, in place of the entry that was asked for before. 0 asks for none. */
    void ask(long index) {
        applier.digestAt(index == takenIndex ? 0 : index, this);
    }

    /** Returns what this member says of the entry that was asked for, or null while it has to wait. */
    @Nullable
    Answer answerFor(long index) {
        if (!takesPart()) {
            return hasHash ? Answer.HAS_HASH : Answer.HAS_LEFT;
        }
        if (index > 0 && index == takenIndex) {
            return digest;
        }
        return index == 0 || applier.appliedIndex() > index ? Answer.NO_DIGEST : null;
    }

    boolean takesPart() {
        return !hasHash && !hasLeft() && !isStopped;
    }

    boolean hasHash() {
        return hasHash;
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
        return takesPart() && !isWalking && !snapshots.holdsView();
    }

    @Override
    public void onHash() {
        hasHash = true;
    }

    @Override
    public void onTaken(long index, StateContents.Frozen state, long tookNs) {
        if (tookNs > MAX_CALL_NS || (wasSlow && tookNs > MAX_REPEATED_CALL_NS)) {
            slowCallNs = tookNs;
            return;
        }
        wasSlow = tookNs > MAX_REPEATED_CALL_NS;
        takenIndex = index;
        digest = null;
        isWalking = true;
        isSnapshotWaiting = false;
        try {
            snapshots.lane().run(() -> Answer.of(state.digest(this::onProgress), hashVersion), this::onDigested,
                this::onFailed);
        } catch (RuntimeException | Error noMemoryOrThread) {
            onFailed(noMemoryOrThread);
        }
    }

    /** All members walk at the same time, and their callers should not wait for a time slice meanwhile. */
    @SuppressWarnings("ThreadPriorityCheck") // only the speed depends on the scheduler
    private void onProgress() {
        if (isStopped) {
            throw new CancellationException("the member stops");
        }
        if (!isSnapshotWaiting) {
            Thread.yield();
        }
    }

    private void onDigested(Answer result) {
        digest = result;
        isWalking = false;
        firstIndex = firstIndex == 0 ? takenIndex : firstIndex;
    }

    @Override
    public void onFailed(Throwable thrown) {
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
