package io.balsa.raft.internal.apply;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.balsa.raft.Feed;
import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.spi.RaftException;

/** One request for a batch of the feed, and what is gathered for it so far. The mutable fields belong to the loop. */
final class FeedRequest {
    final Feed.Position from;
    final int maxBytes;
    final long timeoutNs;
    final CompletableFuture<Feed<byte[]>> outcome = new CompletableFuture<>();
    final List<Feed.Entry<byte[]>> entries = new ArrayList<>();

    long deadlineNs;
    /** The time before which the log is left alone, after a read that found no free descriptor. */
    long retryNs = Long.MIN_VALUE;
    /**
     * The index of the last log entry that was read for this request, or that of {@code from} before the first;
     * {@code term} is its term.
     */
    long index;
    long term;
    /** The size of the log entries read so far, plus {@code Applier.ENTRY_BYTES} for each. */
    long bytes;
    /** Whether the next entry would exceed {@code maxBytes}. The first entry always fits. */
    boolean isFull;
    /** The reason why the next entry cannot be delivered, or null. */
    String gone;

    FeedRequest(Feed.Position from, int maxBytes, Duration timeout) {
        if (maxBytes < 1) {
            throw new IllegalArgumentException("maxBytes: at least 1, such as 1 << 20, not " + maxBytes);
        }
        this.from = Objects.requireNonNull(from, "position");
        this.maxBytes = maxBytes;
        timeoutNs = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        index = from.index();
        term = from.term();
    }

    boolean hasMoved() {
        return index > from.index();
    }

    /**
     * Completes {@code outcome} with a batch of the gathered entries, which may be empty. {@code origin} becomes the
     * {@code clusterId} of the batch's position. The answer is {@code Gone} instead if {@code gone} is set and the
     * request has not moved, so a consumer first gets all entries before the gap. Stages that are chained to
     * {@code outcome} may run within this call.
     */
    void finish(long origin) {
        final Feed<byte[]> answer = gone != null && !hasMoved() ? new Feed.Gone<>(gone)
            : new Feed.Batch<>(entries, new Feed.Position(origin, index, term));
        NodeThread.enterUserCode(); // what is chained to the future runs here
        outcome.complete(answer);
        NodeThread.leaveUserCode();
    }

    void refuse(String reason) {
        outcome.completeExceptionally(new RaftException("no feed after entry " + from.index() + ": " + reason));
    }
}
