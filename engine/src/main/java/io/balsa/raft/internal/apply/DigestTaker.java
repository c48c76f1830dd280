package io.balsa.raft.internal.apply;

import io.balsa.raft.shared.StateContents;
import org.jspecify.annotations.NullMarked;

/** Receives the state after one entry from the {@link Applier}, on the loop. Whatever it throws stops the member. */
@NullMarked
public interface DigestTaker {
    /** Returns whether the state may be taken now. Otherwise the next entry is applied, and the chance is gone. */
    boolean isReady();

    /** Returns whether to take the contents of a state machine that has them and gives no hash. */
    boolean takesContents();

    /** Takes the contents after entry {@code index}, for which commands have waited {@code tookNs}. */
    void onTaken(long index, long term, StateContents.Frozen state, long tookNs);

    /** Takes the hash after entry {@code index} in place of the contents. It is 0 if the state machine has none. */
    void onHash(long index, long term, long hash);

    void onFailed(Throwable thrown);
}
