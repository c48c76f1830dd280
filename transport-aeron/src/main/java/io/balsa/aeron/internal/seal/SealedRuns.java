package io.balsa.aeron.internal.seal;

import java.nio.ByteBuffer;

/**
 * Finds where an {@link Envelope} ends among datagrams that the kernel has joined. A sealed datagram states no length,
 * so it ends where the next begins. Ciphertext resembles a beginning at one place in 2^54. The pieces of such a wrong
 * cut fail authentication, and their retransmissions have other ciphertexts.
 */
public final class SealedRuns {
    /** Divides the length of every datagram that a member's port receives. */
    private static final int STEP = 8;
    private static final int LANE_OFFSET = Handshake.BODY - Integer.BYTES;

    private SealedRuns() {
    }

    /** Returns whether an envelope begins at {@code at} in {@code run}, which is big-endian and ends at its limit. */
    public static boolean beginsAt(ByteBuffer run, int at) {
        final int rest = run.limit() - at;
        if (rest < Envelope.OVERHEAD) {
            return false;
        }
        // The mark alone is too short, so the leading zeros of the counter or of the port's lane count too.
        return switch (Envelope.kindAt(run, at)) {
            case Envelope.DATA -> run.getInt(at + Envelope.PREFIX) == 0;
            case Envelope.HELLO, Envelope.CONFIRM ->
                rest >= Handshake.LENGTH && run.getInt(at + LANE_OFFSET) >>> Byte.SIZE == 0;
            default -> false;
        };
    }

    /** Returns the length of the envelope with which {@code run} begins. */
    public static int firstLength(ByteBuffer run) {
        if (Envelope.kindAt(run, 0) != Envelope.DATA) {
            return Handshake.LENGTH;
        }
        for (int at = Envelope.OVERHEAD; at < run.limit(); at += STEP) {
            if (beginsAt(run, at)) {
                return at;
            }
        }
        return run.limit();
    }
}
