package io.balsa.raft.internal.compare;

import java.util.concurrent.CancellationException;

import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.apply.DigestTaker;
import io.balsa.raft.internal.snapshot.Snapshots;
import io.balsa.raft.internal.status.StateChecks;
import io.balsa.raft.shared.StateContents;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this member records its {@link Past}: a hash a few seconds after a change, the binding components of a
 * state without one after each round, and either at a clean close. An older record stays valid for its entry, so any
 * write may be left out.
 */
final class PastRecorder {
    /** Bounds the history that {@code kill -9} leaves unchecked. */
    private static final long DELAY_NS = 3_000_000_000L;
    /** Ends the walk of a close after about two million values outside frozen maps, or a quarter of a second. */
    private static final int MAX_REPORTS_AT_CLOSE = 4096;

    private final PastStore store;
    private final Applier<?> applier;
    private final Snapshots snapshots;
    private final StateChecks checks;
    private final OwnDigest own;
    private final int hashVersion;
    /** Null unless the member is hosted. */
    private RoundBudget.@Nullable Share budget;

    private long recordedIndex;
    /** The entry of the last hash that was asked for, whether or not there was one. */
    private long probedIndex;
    private boolean isProbing;
    /** The last tick that found no change beyond {@code probedIndex}. */
    private long unchangedNs;
    // What the last record of components was made from.
    private @Nullable Answer recordedDigest;
    private Binding recordedBinding = Binding.NONE;

    PastRecorder(PastStore store, Applier<?> applier, Snapshots snapshots, StateChecks checks, OwnDigest own,
                 int hashVersion, long nowNs) {
        this.store = store;
        this.applier = applier;
        this.snapshots = snapshots;
        this.checks = checks;
        this.own = own;
        this.hashVersion = hashVersion;
        unchangedNs = nowNs;
    }

    void shareBudget(RoundBudget host) {
        budget = host.new Share();
    }

    /** Takes the steps that are due. Call it once in a heartbeat interval. */
    void poll(Binding binding, long nowNs) {
        if (!applier.isSettled() || checks.statesDiffer() || store.isWriting()) {
            return;
        }
        pollHash(nowNs);
        final Answer digest = own.digest();
        if (digest != null && !digest.fingerprint().isHash() && !store.isWriting()
            && (digest != recordedDigest || !binding.equals(recordedBinding)) && hasTurn()) {
            recordedDigest = digest;
            recordedBinding = binding;
            final Fingerprint all = digest.fingerprint();
            write(own.takenIndex(), own.takenTerm(), all.keeping((key, part) -> binding.covers(all, key)));
        }
    }

    /** The probe also tells the rounds that a state machine of bytes has a hash, so it runs with any storage. */
    private void pollHash(long nowNs) {
        if (isProbing && !applier.isProbingHash()) {
            final Applier.Probe probe = applier.lastProbe();
            isProbing = false;
            probedIndex = probe.index();
            unchangedNs = nowNs;
            write(probe.index(), probe.term(), Fingerprint.ofHash(probe.hash(), hashVersion));
        } else if (applier.changedIndex() <= probedIndex) {
            unchangedNs = nowNs;
        } else if (!isProbing && nowNs - unchangedNs >= DELAY_NS && hasTurn()) {
            isProbing = true;
            applier.probeHash();
        }
    }

    private boolean hasTurn() {
        return budget == null || budget.tryBegin(0);
    }

    private void write(long index, long term, Fingerprint fingerprint) {
        if (isWorthWriting(index, fingerprint)) {
            recordedIndex = index;
            store.write(index, term, fingerprint);
        }
    }

    private boolean isWorthWriting(long index, Fingerprint fingerprint) {
        return store.isKept() && !fingerprint.parts().isEmpty() && index >= recordedIndex
            && index > snapshots.coveredIndex() && !store.isAccepted(index);
    }

    /**
     * Records the last state of this run on the calling thread, if that state can be trusted. An outvoted member
     * deletes its record instead, since its repair must give another state.
     *
     * @param isSoleVoter whether this member alone is a majority, so that it needs no round to agree
     */
    void close(boolean isClean, Binding binding, boolean isSoleVoter) {
        if (checks.isOutvoted()) {
            store.closeAndDelete();
            return;
        }
        store.close();
        if (isClean && store.isKept() && !checks.statesDiffer() && applier.changedIndex() > snapshots.coveredIndex()) {
            applier.digestAtClose(new Last(binding, isSoleVoter));
        }
    }

    /** Takes the state at a close, and records it at once. */
    private final class Last implements DigestTaker {
        private final Binding binding;
        private final boolean isSoleVoter;
        private int reports;

        Last(Binding binding, boolean isSoleVoter) {
            this.binding = binding;
            this.isSoleVoter = isSoleVoter;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public boolean takesContents() {
            return own.mayTakeAtClose() && (isSoleVoter || !binding.keys().isEmpty());
        }

        @Override
        public void onHash(long index, long term, long hash) {
            closeWith(index, term, Fingerprint.ofHash(hash, hashVersion));
        }

        @Override
        public void onTaken(long index, long term, StateContents.Frozen state, long tookNs) {
            try {
                final Fingerprint all = own.origins().fingerprintOf(state.digest(this::onProgress), hashVersion);
                closeWith(index, term, all.keeping(
                    (key, part) -> binding.covers(all, key) || (isSoleVoter && part.hasChanged())));
            } catch (RuntimeException | VirtualMachineError | LinkageError e) {
                onFailed(e);
            }
        }

        private void onProgress() {
            if (++reports > MAX_REPORTS_AT_CLOSE) {
                throw new CancellationException("the state is too large for a close");
            }
        }

        private void closeWith(long index, long term, Fingerprint fingerprint) {
            if (isWorthWriting(index, fingerprint)) {
                store.closeWith(index, term, fingerprint);
            }
        }

        @Override
        public void onFailed(Throwable thrown) {
            // The former record stays valid, and the member has closed cleanly.
        }
    }
}
