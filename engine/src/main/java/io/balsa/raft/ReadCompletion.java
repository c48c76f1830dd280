package io.balsa.raft;

import org.jspecify.annotations.NullMarked;

/** Learns once whether a read may be served, on the loop thread as {@link Completion} describes. */
@NullMarked
public interface ReadCompletion {
    /** Hears that the state may be read now, as in {@link ReadOutcome.Readable}. */
    void onReadable(long readIndex);

    /** Hears that this member refuses the read, as in {@link ReadOutcome.NotReadable}. */
    void onNotReadable(Outcome.Reason reason, int leaderHint);
}
