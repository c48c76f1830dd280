package io.balsa.raft.internal.apply;

import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;

/** Keeps the {@link Applier} at the {@link FirstState} until that is stored. Both of them write to it, on the loop. */
final class FirstHold {
    /** Whether the first state has yet to be stored or received. */
    boolean isOn;
    /** Whether the next entry waits for that. */
    boolean isReached;
    /** Whether the given state may not be the group's, so that even a stale read waits. */
    boolean isHidden;
    boolean isMeasureDue;
    // The results of the measurement.
    long hash;
    boolean hasView;
    /** Whether the state is not the group's, as one on disk without a mark. A restore or entry 1 replaces it. */
    boolean isVoid;

    /** Returns whether an entry of this kind may change the state otherwise than by a version. */
    static boolean isCommand(byte kind) {
        return kind != RaftLog.NO_OP && kind != RaftLog.CONFIGURATION;
    }

    /** Returns whether an entry of this kind may be applied to a state of this level. */
    boolean admit(byte kind, int level) {
        isReached = isOn && (level > Levels.FIRST || isCommand(kind));
        return !isReached;
    }

    void release() {
        isOn = false;
        isReached = false;
        isHidden = false;
    }
}
