package io.balsa.aeron.internal.seal;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.random.RandomGenerator;

/**
 * Holds what both ends contribute to a session. The session's keys are derived from all of it.
 *
 * <pre>
 *  initiator                                          responder
 *  HELLO     session, initiator            --&gt;        keeps no state
 *                                          &lt;--        CHALLENGE  the same, and responder, issuedNs, port
 *  CONFIRM   the same                      --&gt;        opens the session, once
 *                                          &lt;--        an empty REPLY in the session
 * </pre>
 *
 * <p>The three messages have one length, so that an answer amplifies no flood, and end with an HMAC over the rest.
 *
 * @param session   finds the keys of a datagram
 * @param initiator drawn for this handshake
 * @param responder drawn when the responder's port was opened, and bound to the initiator's address: no other port or
 *                  incarnation accepts the challenge, and this one from no other address
 * @param issuedNs  the responder's time of the challenge, which no other clock is compared with
 * @param port      who responds
 */
record Handshake(int session, Nonce initiator, Nonce responder, long issuedNs, PortName port) {
    static final int BODY = 64;
    static final int LENGTH = BODY + 32;

    /** Holds 128 random bits. */
    record Nonce(long high, long low) {
        static Nonce draw(RandomGenerator random) {
            return new Nonce(random.nextLong(), random.nextLong());
        }

        /** Returns the first 128 bits of the SHA-256 of this nonce and the port and address of {@code sender}. */
        Nonce boundTo(InetSocketAddress sender) {
            try {
                final MessageDigest digest = MessageDigest.getInstance("SHA-256");
                digest.update(ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES).putLong(high).putLong(low)
                    .putInt(sender.getPort()).flip());
                final ByteBuffer bits = ByteBuffer.wrap(digest.digest(sender.getAddress().getAddress()));
                return new Nonce(bits.getLong(), bits.getLong());
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("SHA-256 fails in this JVM; check its security providers", e);
            }
        }
    }

    /** Returns the content of a new {@code HELLO}: a random session id and initiator's nonce, and zeros elsewhere. */
    static Handshake begin(RandomGenerator random) {
        return new Handshake(random.nextInt(), Nonce.draw(random), new Nonce(0, 0), 0, PortName.UNKNOWN);
    }

    /** Decodes the message of {@link #LENGTH} bytes at index 0 of {@code received}, without verifying its HMAC. */
    static Handshake read(ByteBuffer received) {
        final ByteBuffer in = received.slice(Envelope.PREFIX, BODY - Envelope.PREFIX);
        return new Handshake(Envelope.session(received), new Nonce(in.getLong(), in.getLong()),
            new Nonce(in.getLong(), in.getLong()), in.getLong(), new PortName(in.getLong(), in.getInt(), in.getInt()));
    }

    /**
     * Encodes this handshake as {@code BODY} bytes with the {@link Envelope} kind {@code kind}, without an HMAC. Both
     * the HMAC and the session keys are computed from such bytes.
     */
    byte[] body(int kind) {
        return Envelope.putPrefix(ByteBuffer.allocate(BODY), session, kind)
            .putLong(initiator.high).putLong(initiator.low).putLong(responder.high).putLong(responder.low)
            .putLong(issuedNs).putLong(port.clusterId()).putInt(port.nodeId()).putInt(port.lane()).array();
    }
}
