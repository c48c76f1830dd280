package io.balsa.aeron.internal.seal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Reads the stream id by which Aeron's driver routes a datagram: that of its first frame. */
final class StreamIds {
    /** Stands for no stream. No client key has this id. */
    static final int NONE = 0;

    private static final int TYPE = 6;
    private static final int PAD = 0;
    private static final int DATA = 1;
    private static final int NAK = 2;
    private static final int STATUS = 3;
    private static final int ERROR = 4;
    private static final int SETUP = 5;
    private static final int ROUND_TRIP = 6;
    private static final int IN_REPLIES = 12;
    private static final int IN_DATA = 16;

    private StreamIds() {
    }

    /**
     * Returns the stream id of the datagram of {@code length} bytes at the index {@code from}, or {@link #NONE} if it
     * is too short or its type has no stream.
     */
    static int of(ByteBuffer datagram, int from, int length) {
        if (length < IN_DATA + Integer.BYTES) {
            return NONE;
        }
        return switch (littleEndian(datagram, from + TYPE) & 0xFFFF) {
            case PAD, DATA, SETUP -> littleEndian(datagram, from + IN_DATA);
            case NAK, STATUS, ERROR, ROUND_TRIP -> littleEndian(datagram, from + IN_REPLIES);
            default -> NONE;
        };
    }

    /** Reads a little-endian int at the index {@code at}, whatever the buffer's byte order. */
    private static int littleEndian(ByteBuffer bytes, int at) {
        return bytes.order() == ByteOrder.LITTLE_ENDIAN ? bytes.getInt(at) : Integer.reverseBytes(bytes.getInt(at));
    }
}
