package io.balsa.raft.testkit.internal;

import java.util.random.RandomGenerator;

/**
 * Describes the link by which each simulated node sends. All its peers and streams share it.
 *
 * @param bytesPerSecond the rate
 * @param queueBytes     how much bulk data may wait at the bottleneck; heartbeats wait behind it
 * @param roundTripNs    between any two nodes, with empty queues
 */
public record SimLink(long bytesPerSecond, int queueBytes, long roundTripNs) {
    private static final double NS_PER_SECOND = 1e9;

    public SimLink {
        if (bytesPerSecond < 1 || queueBytes < 0 || roundTripNs < 0) {
            throw new IllegalArgumentException("a link has a rate above 0, and a queue and a round trip of 0 or more,"
                + " not " + bytesPerSecond + ", " + queueBytes + " and " + roundTripNs);
        }
    }

    /** Returns a link with this rate, queue and round trip. */
    public static SimLink of(int megabitsPerSecond, int queueKibibytes, int roundTripMs) {
        return new SimLink(megabitsPerSecond * 125_000L, queueKibibytes << 10, roundTripMs * 1_000_000L);
    }

    /** Draws a link of 10 Mbit/s to 1 Gbit/s, whose queue adds up to half of the longest round trip. */
    public static SimLink draw(RandomGenerator random, long longestRoundTripNs) {
        final long rate = (long) (1_250_000 * StrictMath.pow(100, random.nextDouble()));
        return new SimLink(rate, (int) (random.nextDouble() * rate * longestRoundTripNs / 2 / NS_PER_SECOND),
            1 + random.nextLong(longestRoundTripNs));
    }

    long nanosFor(long bytes) {
        return (long) (bytes * NS_PER_SECOND / bytesPerSecond);
    }

    /** Returns how many bytes the link carries in this time. */
    public long bytesIn(long ns) {
        return (long) (ns / NS_PER_SECOND * bytesPerSecond);
    }
}
