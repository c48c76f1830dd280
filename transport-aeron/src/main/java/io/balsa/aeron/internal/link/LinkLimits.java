package io.balsa.aeron.internal.link;

import java.util.function.LongSupplier;

import io.balsa.aeron.internal.driver.ConnectionCap;

/**
 * Bounds what the senders of a link can make it hold. The bytes hold for waiting answers, and again for incomplete
 * requests.
 *
 * @param connections  how many may send at once
 * @param assuredBytes what each may take, whatever the others do
 * @param bytesOfOne   what one may take
 * @param bytesOfAll   what all may take before each is held to the assured bytes
 * @param bufferBytes  what the files of all connections may take
 */
public record LinkLimits(int connections, long assuredBytes, long bytesOfOne, long bytesOfAll, long bufferBytes) {
    public static final int MAX_MESSAGE = 4 << 20;
    public static final long DEFAULT_BUFFER_BYTES = 256 << 20;
    /** For the processes of one cluster, which trust each other. */
    public static final LinkLimits NONE =
        new LinkLimits(Integer.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
    public static final LinkLimits OF_CLIENTS = new LinkLimits(256, 64 << 10, 3L * MAX_MESSAGE, 64 << 20);

    private static final long BYTES_WITH_RESERVE =
        Math.clamp(Runtime.getRuntime().maxMemory() / 4, 64L << 20, 256L << 20);

    public LinkLimits(int connections, long assuredBytes, long bytesOfOne, long bytesOfAll) {
        this(connections, assuredBytes, bytesOfOne, bytesOfAll, DEFAULT_BUFFER_BYTES);
    }

    public LinkLimits withBufferBytes(long bytes) {
        final long least = 2 * ConnectionCap.SHORTEST_LOG;
        if (bytes < least) {
            throw new IllegalArgumentException("maxBufferBytes: at least " + least + " for one client, not " + bytes);
        }
        return new LinkLimits(connections, assuredBytes, bytesOfOne, bytesOfAll, bytes);
    }

    /** Returns the wider limits for answers that cannot be made again. One sender may take half of their bytes. */
    public LinkLimits withReserve() {
        return new LinkLimits(connections, assuredBytes, Math.max(bytesOfOne, BYTES_WITH_RESERVE / 2),
            Math.max(bytesOfAll, BYTES_WITH_RESERVE), bufferBytes);
    }

    /** Returns whether one sender, which holds so many bytes, may take more. */
    public boolean allows(long held, long more, LongSupplier heldByAll) {
        return held + more <= assuredBytes || (held + more <= bytesOfOne && heldByAll.getAsLong() + more <= bytesOfAll);
    }
}
