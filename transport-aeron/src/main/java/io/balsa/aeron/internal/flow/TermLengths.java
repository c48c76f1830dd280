package io.balsa.aeron.internal.flow;

import java.util.concurrent.TimeUnit;

import io.balsa.aeron.internal.buffer.BufferPlan;
import org.agrona.BitUtil;

/**
 * Chooses the length of a publication's Aeron term buffers; {@code term} is such a length in bytes. Half a term buffer
 * can be in flight, and each end maps three of them.
 */
public final class TermLengths {
    /** The maximum term buffer length, which fills 1 Gbit/s up to a round trip of 130 ms. */
    static final int MAX_LENGTH = 32 << 20;
    /** Twice 1 Gbit/s, since a lost datagram holds the window for a second round trip. */
    private static final long BYTES_PER_SECOND = 250_000_000;
    private static final int MAX_PADDING_BYTES = 72 << 10;

    private TermLengths() {
    }

    /**
     * Returns how many bytes a sender may be ahead of its reader: half of {@code term}, less a margin for padding.
     * Aeron discards status messages from over half a term ago, and the padding at the end of a term moves the sender
     * on by up to one frame beyond its limit.
     */
    public static int window(int term) {
        return term / 2 - Math.min(term / 7, MAX_PADDING_BYTES);
    }

    /**
     * Returns the largest length that a path with {@code roundTripNs} can use, or {@link #MAX_LENGTH} if that is 0
     * (unknown). It assumes the rate {@code BYTES_PER_SECOND}, and adds the interval between the receiver's reports to
     * the round trip.
     */
    public static int usable(long roundTripNs) {
        return roundTripNs == 0 ? MAX_LENGTH : holding(
            TimeUnit.NANOSECONDS.toMicros(roundTripNs + Report.INTERVAL_NS) * (BYTES_PER_SECOND / 1_000_000));
    }

    /**
     * Returns the smallest power of two that is at least twice {@code bytes}, but at most {@code MAX_LENGTH}. The
     * result may be below Aeron's minimum length.
     */
    public static int holding(long bytes) {
        return BitUtil.findNextPositivePowerOfTwo(Math.clamp(2 * bytes, 1, MAX_LENGTH));
    }

    /**
     * Returns whether {@code bytes} in flight are a quarter of {@code term} or more, and so may outgrow it within a
     * round trip.
     */
    public static boolean isTight(int term, long bytes) {
        return bytes >= term / 4;
    }

    /**
     * Returns eight times {@code term}, but at most {@code MAX_LENGTH}. The steps are large because each costs a round
     * trip.
     */
    public static int after(int term) {
        return Math.min(MAX_LENGTH, 8 * term);
    }

    /**
     * Returns the largest length whose three buffers take at most half of {@code spareBytes}, or else the minimum
     * length. The result is a power of two, and at most {@code MAX_LENGTH}.
     */
    public static int fitting(long spareBytes) {
        return Integer.highestOneBit(Math.clamp(spareBytes / 2 / 3, BufferPlan.CONTROL_TERM, MAX_LENGTH));
    }
}
