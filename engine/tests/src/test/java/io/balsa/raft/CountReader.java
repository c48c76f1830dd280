package io.balsa.raft;

import java.util.function.LongConsumer;

/** Answers the sum of two mutable counts, or -1. */
final class CountReader implements ReadCompletion {
    private final long[] counts; // the state machine changes them in place
    private final LongConsumer answer;

    CountReader(long[] counts, LongConsumer answer) {
        this.counts = counts;
        this.answer = answer;
    }

    @Override
    public void onReadable(long readIndex) {
        answer.accept(counts[0] + counts[1]);
    }

    @Override
    public void onNotReadable(Outcome.Reason reason, int leaderHint) {
        answer.accept(-1);
    }
}
