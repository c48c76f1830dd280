package io.balsa.raft;

import org.jspecify.annotations.NullMarked;

/** Learns once whether a read may be served, on the loop thread as {@link Completion} describes. */
@NullMarked
public interface ReadCompletion {
    /** See {@link ReadOutcome.Readable}. */
    void onReadable(long readIndex);

    /** See {@link ReadOutcome.NotReadable}. */
    void onNotReadable(Outcome.Reason reason, int leaderHint);
}
