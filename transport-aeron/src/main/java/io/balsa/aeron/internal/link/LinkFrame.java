package io.balsa.aeron.internal.link;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes and decodes the frames of a {@code RequestLink}. A frame is this header and one part of a message.
 * <pre>  0              8       12             16
 *        | request id   | flags | port, reply  | part ...        little-endian </pre>
 * The id is the asker's, and comes back with the answer. The port is where the sender listens, at the host that its
 * datagrams come from; it tells an asker which link has answered. Parts of one message follow each other within one
 * session of Aeron, which keeps their order, so only the first and the last need a flag.
 */
public final class LinkFrame {
    public static final int HEADER = 16;
    static final int BEGIN = 1;
    static final int END = 2;
    /** The flag that is set in an answer, and clear in a question. */
    public static final int ANSWER = 4;
    private static final int FLAGS = 8;
    private static final int PORT = 12;

    private LinkFrame() {
    }

    /**
     * Returns a new frame with {@code length} bytes of {@code message} from the offset {@code from}. It sets
     * {@code BEGIN} in the first part, and {@code END} in the last.
     *
     * @param kind {@link #ANSWER}, or 0 for a question
     * @param port the port at which the sender listens
     */
    public static UnsafeBuffer part(long id, int kind, int port, byte[] message, int from, int length) {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[HEADER + length]);
        write(frame, id, kind, port, message, from);
        return frame;
    }

    /** Fills {@code frame}, whose capacity gives the length, as {@link #part} does. */
    static void write(UnsafeBuffer frame, long id, int kind, int port, byte[] message, int from) {
        final int length = frame.capacity() - HEADER;
        final int begin = from == 0 ? BEGIN : 0;
        final int end = from + length == message.length ? END : 0;
        frame.putLong(0, id, LITTLE_ENDIAN);
        frame.putInt(FLAGS, kind | begin | end, LITTLE_ENDIAN);
        frame.putInt(PORT, port, LITTLE_ENDIAN);
        frame.putBytes(HEADER, message, from, length);
    }

    /** Returns whether a frame has a whole header, with a valid port. */
    public static boolean isWellFormed(DirectBuffer buffer, int offset, int length) {
        return length >= HEADER && port(buffer, offset) >= 1 && port(buffer, offset) <= 0xFFFF;
    }

    public static long id(DirectBuffer buffer, int offset) {
        return buffer.getLong(offset, LITTLE_ENDIAN);
    }

    public static int flags(DirectBuffer buffer, int offset) {
        return buffer.getInt(offset + FLAGS, LITTLE_ENDIAN);
    }

    /** Returns whether {@code frame}, which starts at offset 0, holds the first part of a message. */
    static boolean begins(DirectBuffer frame) {
        return (flags(frame, 0) & BEGIN) != 0;
    }

    public static int port(DirectBuffer buffer, int offset) {
        return buffer.getInt(offset + PORT, LITTLE_ENDIAN);
    }
}
