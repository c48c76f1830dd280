package io.balsa.raft;

import org.jspecify.annotations.NullMarked;

/** Receives the outcome of a read request, once. It runs on the loop thread, under the rules of {@link Completion}. */
@NullMarked
public interface ReadCompletion {
    /** Reports that the state may be read now, as in {@link ReadOutcome.Readable}. */
    void onReadable(long readIndex);

    /** Reports that this member refuses the read, as in {@link ReadOutcome.NotReadable}. */
    void onNotReadable(Outcome.Reason reason, int leaderHint);
}
