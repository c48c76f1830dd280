package io.balsa.aeron.internal.flow;

import java.util.concurrent.TimeUnit;

import io.balsa.aeron.internal.buffer.BufferPlan;
import org.agrona.BitUtil;

/** Chooses the length of a publication's terms. Half a term can be under way, and each end maps three terms. */
public final class TermLengths {
    /** Fills 1 Gbit/s up to a round trip of 130 ms. */
    static final int LONGEST = 32 << 20;
    /** Twice 1 Gbit/s, since a lost datagram holds the window for a second round trip. */
    private static final long BYTES_PER_SECOND = 250_000_000;
    private static final int MAX_PADDING_BYTES = 72 << 10;

    private TermLengths() {
    }

    /**
     * Returns how far a sender may be ahead of its reader. Aeron discards status messages from over half a term ago,
     * and the padding at the end of a term moves the sender on by up to one frame beyond its limit.
     */
    public static int window(int term) {
        return term / 2 - Math.min(term / 7, MAX_PADDING_BYTES);
    }

    /** Returns the longest term that a path with this round trip can use; 0 stands for an unknown one. */
    public static int usable(long roundTripNs) {
        return roundTripNs == 0 ? LONGEST : holding(
            TimeUnit.NANOSECONDS.toMicros(roundTripNs + Report.INTERVAL_NS) * (BYTES_PER_SECOND / 1_000_000));
    }

    /** Returns the shortest term that lets so many bytes be under way, or the longest that there is. */
    public static int holding(long bytes) {
        return BitUtil.findNextPositivePowerOfTwo(Math.clamp(2 * bytes, 1, LONGEST));
    }

    /** Returns whether so many bytes under way will outgrow this term within a round trip. */
    public static boolean isTight(int term, long bytes) {
        return bytes >= term / 4;
    }

    /** Returns the next length. The steps are large because each costs a round trip. */
    public static int after(int term) {
        return Math.min(LONGEST, 8 * term);
    }

    /** Returns the longest term whose log leaves half of so many bytes to others, or the shortest that there is. */
    public static int fitting(long spareBytes) {
        return Integer.highestOneBit(Math.clamp(spareBytes / 2 / 3, BufferPlan.CONTROL_TERM, LONGEST));
    }
}
