package io.balsa.aeron.internal.seal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Reads the stream id by which Aeron's driver routes a datagram: that of its first frame. */
final class StreamIds {
    /** No client key has this stream. */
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

    /** Returns {@link #NONE} for a datagram that is cut, or of a type without a stream. */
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

    private static int littleEndian(ByteBuffer bytes, int at) {
        return bytes.order() == ByteOrder.LITTLE_ENDIAN ? bytes.getInt(at) : Integer.reverseBytes(bytes.getInt(at));
    }
}
