package io.balsa.client.internal.message;

import java.nio.BufferOverflowException;

import io.balsa.raft.spi.Codec;
import org.jspecify.annotations.Nullable;

/**
 * Lets a value whose codec gives up at the limit of messages be refused as any other that is too long. The codecs of a
 * typed state machine give up there, so that a huge value fills no heap.
 */
public final class Oversized {
    /** Exceeds the longest command that a log takes, and the longest command or reply that a port carries. */
    private static final int PLACEHOLDER_BYTES = (4 << 20) + 1;

    private Oversized() {
    }

    /** Returns the bytes of {@code value}, or a placeholder that no message takes if the codec finds it too long. */
    public static <T extends @Nullable Object> byte[] encodeOrExceed(Codec<T> codec, T value) {
        try {
            return codec.encode(value);
        } catch (IllegalArgumentException refusal) {
            if (refusal.getCause() instanceof BufferOverflowException) {
                return new byte[PLACEHOLDER_BYTES];
            }
            throw refusal;
        }
    }
}
