package io.balsa.aeron.internal.seal;

import java.nio.ByteBuffer;

/**
 * Defines the datagrams of a process that has a cluster key. Numbers are big-endian.
 *
 * <pre>
 *  0            4          7      8
 *  | session id | BA FF FF | kind | counter (8) | Aeron's datagram, encrypted | tag (16)     DATA, REPLY
 *  | session id | BA FF FF | kind | see {@link Handshake}                            HELLO, CHALLENGE, CONFIRM
 * </pre>
 *
 * <p>Byte 4 of Aeron's own datagrams is its version, 0. So the two forms are told apart, and Aeron discards this one.
 */
final class Envelope {
    static final int UNSEALED = -1;
    static final int HELLO = 1;
    static final int CHALLENGE = 2;
    static final int CONFIRM = 3;
    /** The kind of a datagram from a publication's socket to a listening port. */
    static final int DATA = 4;
    /** The kind of a datagram in the other direction: status messages, NAKs, and a link's answers. */
    static final int REPLY = 5;

    static final int PREFIX = 8;
    static final int HEADER = PREFIX + Long.BYTES;
    static final int TAG = 16;
    static final int OVERHEAD = HEADER + TAG;
    /** No UDP datagram is longer. */
    static final int MAX_LENGTH = 1 << 16;

    private static final int MARK = 0xBAFFFF00;
    private static final int KIND_BITS = 0xFF;

    private Envelope() {
    }

    /**
     * Writes the session id, the mark and {@code kind} at the position of {@code out}, and returns {@code out},
     * advanced by {@code PREFIX} bytes.
     */
    static ByteBuffer putPrefix(ByteBuffer out, int session, int kind) {
        return out.putInt(session).putInt(MARK | kind);
    }

    /**
     * Returns the kind that a datagram claims, which may be an unknown one, or {@code UNSEALED} if it is too short or
     * lacks the mark. The datagram lies between 0 and the position of {@code received}.
     */
    static int kind(ByteBuffer received) {
        return received.position() < PREFIX ? UNSEALED : kindAt(received, 0);
    }

    /** Returns what {@link #kind} does, for the {@code PREFIX} bytes at the index {@code at}. */
    static int kindAt(ByteBuffer bytes, int at) {
        final int word = bytes.getInt(at + Integer.BYTES);
        return (word & ~KIND_BITS) == MARK ? word & KIND_BITS : UNSEALED;
    }

    /** Returns the session id that a datagram claims. The caller checks that its kind is not {@code UNSEALED}. */
    static int session(ByteBuffer received) {
        return received.getInt(0);
    }

    /**
     * Returns the counter that a {@code DATA} or {@code REPLY} datagram claims. The caller checks the datagram's
     * length.
     */
    static long counter(ByteBuffer received) {
        return received.getLong(PREFIX);
    }
}
