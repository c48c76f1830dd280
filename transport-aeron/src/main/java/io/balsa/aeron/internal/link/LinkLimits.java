package io.balsa.aeron.internal.link;

import java.util.function.LongSupplier;

import io.balsa.aeron.internal.driver.ConnectionCap;

/**
 * Bounds the memory that the senders of a link can make it hold. The three limits on messages apply to queued answers,
 * and separately to incomplete requests.
 *
 * @param connections  the number of senders that may be connected at once
 * @param assuredBytes the bytes of messages that each sender may hold, whatever the others hold
 * @param bytesOfOne   the most bytes of messages that one sender may hold
 * @param bytesOfAll   the total of all senders beyond which each is limited to {@code assuredBytes}
 * @param bufferBytes  the bytes that Aeron's buffer files for all connections may take
 */
public record LinkLimits(int connections, long assuredBytes, long bytesOfOne, long bytesOfAll, long bufferBytes) {
    public static final int MAX_MESSAGE = 4 << 20;
    public static final long DEFAULT_BUFFER_BYTES = 256 << 20;
    /** The limits of every link but a client port. They restrict neither senders nor messages. */
    public static final LinkLimits NONE =
        new LinkLimits(Integer.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
    public static final LinkLimits OF_CLIENTS = new LinkLimits(256, 64 << 10, 3L * MAX_MESSAGE, 64 << 20);

    private static final long BYTES_WITH_RESERVE =
        Math.clamp(Runtime.getRuntime().maxMemory() / 4, 64L << 20, 256L << 20);

    /** Creates limits with {@link #DEFAULT_BUFFER_BYTES}. */
    public LinkLimits(int connections, long assuredBytes, long bytesOfOne, long bytesOfAll) {
        this(connections, assuredBytes, bytesOfOne, bytesOfAll, DEFAULT_BUFFER_BYTES);
    }

    /**
     * Returns these limits with {@code bytes} as {@code bufferBytes}.
     *
     * @throws IllegalArgumentException when {@code bytes} is too small for the two buffer files of one client
     */
    public LinkLimits withBufferBytes(long bytes) {
        final long least = 2 * ConnectionCap.SHORTEST_LOG;
        if (bytes < least) {
            throw new IllegalArgumentException("maxBufferBytes: at least " + least + " for one client, not " + bytes);
        }
        return new LinkLimits(connections, assuredBytes, bytesOfOne, bytesOfAll, bytes);
    }

    /**
     * Returns the limits for answers that cannot be made again. All senders may then hold a quarter of the heap, within
     * 64 to 256 MiB, and one sender half of that. A limit that is already higher stays.
     */
    public LinkLimits withReserve() {
        return new LinkLimits(connections, assuredBytes, Math.max(bytesOfOne, BYTES_WITH_RESERVE / 2),
            Math.max(bytesOfAll, BYTES_WITH_RESERVE), bufferBytes);
    }

    /**
     * Returns whether a sender that holds {@code held} bytes may add {@code more}. It may if the sum is within
     * {@code assuredBytes}. Otherwise the sum must be within {@code bytesOfOne}, and {@code heldByAll} plus
     * {@code more} within {@code bytesOfAll}.
     */
    public boolean allows(long held, long more, LongSupplier heldByAll) {
        return held + more <= assuredBytes || (held + more <= bytesOfOne && heldByAll.getAsLong() + more <= bytesOfAll);
    }
}
