package io.balsa.raft.internal.apply;

import io.balsa.raft.shared.StateContents;
import org.jspecify.annotations.NullMarked;

/** Receives the result of {@link Applier#digestAt}, on the loop. No method may throw. */
@NullMarked
public interface DigestTaker {
    /** Returns whether the state may be taken now. Otherwise the next entry is applied, and the chance is gone. */
    boolean isReady();

    /** Takes the state after entry {@code index}, for which commands have waited {@code tookNs}. */
    void onTaken(long index, StateContents.Frozen state, long tookNs);

    /** Learns that the state was not taken, since the state machine has a hash. */
    void onHash();

    void onFailed(Throwable thrown);
}
