package io.balsa.aeron.internal.link;

import java.util.concurrent.CompletableFuture;

/** Completes with the answer to a question, and tells any thread whether question or answer is in transit. */
public final class PendingAnswer extends CompletableFuture<byte[]> {
    private volatile boolean holdsQuestion = true;
    private volatile long arrivesUntilNs;

    public PendingAnswer(long nowNs) {
        arrivesUntilNs = nowNs;
    }

    /**
     * Returns whether this future is incomplete and a message is in transit. The question is in transit until
     * {@link #onQuestionLeft}, and the answer until the time that {@link #onPart} was last given.
     */
    public boolean isInTransit(long nowNs) {
        return (holdsQuestion || nowNs - arrivesUntilNs < 0) && !isDone();
    }

    /** Notes that a part of the answer has come, and until when the next one is expected. */
    public void onPart(long expectedUntilNs) {
        arrivesUntilNs = expectedUntilNs;
    }

    /** Notes that the question was dropped or sent. A long one counts as sent once it has arrived. */
    public void onQuestionLeft() {
        holdsQuestion = false;
    }
}
