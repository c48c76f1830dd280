package io.balsa.client.internal.caller;

import io.balsa.client.internal.message.FeedMessages;

/**
 * Fits the batches of a client's feed to its path, since the client's other answers wait behind a batch. For one thread
 * at a time.
 */
final class FeedPace {
    /** Short, since the path's speed is still unknown. Later batches settle at about half a second of the path. */
    private static final int FIRST_BYTES = 32 << 10;
    private static final int MIN_BYTES = 4 << 10;
    /** Batches grow while they take less than this beyond a round trip, and shrink above three times as much. */
    private static final long QUICK_NS = 250_000_000;
    /** A first batch on a narrow path looks like a long round trip. */
    private static final long MAX_ROUND_TRIP_NS = 750_000_000;

    private int bytes = FIRST_BYTES;
    private long roundTripNs = MAX_ROUND_TRIP_NS;

    /** Returns how much of the log the next batch may cover. */
    int bytes() {
        return bytes;
    }

    /** Takes the length and the delay of the answer to a request for {@code askedBytes}. */
    void onBatch(int askedBytes, int length, long delayNs) {
        roundTripNs = Math.min(roundTripNs, delayNs);
        if (length < askedBytes / 8) { // the consumer has caught up, so the delay is mostly the wait for entries
            return;
        }
        if (delayNs < roundTripNs + QUICK_NS) {
            bytes = Math.clamp(2L * askedBytes, bytes, FeedMessages.MAX_BATCH_BYTES);
        } else if (delayNs > roundTripNs + 3 * QUICK_NS) {
            bytes = Math.clamp(askedBytes / 2, MIN_BYTES, bytes);
        }
    }

    /** Begins again with short batches: the path may have become far narrower. */
    void onNoAnswer() {
        bytes = Math.clamp(bytes / 2, MIN_BYTES, FIRST_BYTES);
    }
}
