package io.balsa.aeron.internal.seal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.List;
import java.util.stream.IntStream;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.internal.Hmac;

/**
 * Authenticates handshakes and derives session keys, for a client key or one entry of a cluster key. It is not
 * thread-safe.
 */
final class HandshakeKey {
    /** Signs and verifies handshake messages. */
    private final Hmac messages;
    /** Derives the AES keys of sessions. */
    private final Hmac sessions;
    /** The only stream that a client key may use, or {@link StreamIds#NONE} for a cluster key, which may use all. */
    private final int stream;
    private boolean isRevoked;

    private HandshakeKey(byte[] messages, byte[] sessions, int stream) {
        this.stream = stream;
        this.messages = new Hmac(messages);
        this.sessions = new Hmac(sessions);
    }

    /**
     * Derives a handshake key from each entry of {@code key} in order. It skips the entry {@code none}, which stands
     * for unencrypted messages.
     */
    static List<HandshakeKey> of(ClusterKey key) {
        final List<byte[]> messages = key.acceptedSecrets("datagram handshake 1");
        final List<byte[]> sessions = key.acceptedSecrets("datagram session 1");
        return IntStream.range(0, messages.size())
            .mapToObj(i -> new HandshakeKey(messages.get(i), sessions.get(i), StreamIds.NONE)).toList();
    }

    /** Derives a handshake key from a client's {@code secret}. It is valid only for the stream id {@code stream}. */
    static HandshakeKey ofClient(int stream, byte[] secret) {
        final Hmac key = new Hmac(secret);
        return new HandshakeKey(key.derive("client handshake 1".getBytes(UTF_8)),
            key.derive("client session 1".getBytes(UTF_8)), stream);
    }

    /** Returns the stream id of a client key, or {@link StreamIds#NONE} for a cluster key. */
    int stream() {
        return stream;
    }

    /**
     * Returns whether this key may use the stream of the decrypted datagram {@code opened}, which lies between 0 and
     * the buffer's position. It does not check for revocation.
     */
    boolean covers(ByteBuffer opened) {
        return stream == StreamIds.NONE || stream == StreamIds.of(opened, 0, opened.position());
    }

    /**
     * Returns whether a holder of this key may be sent the remaining bytes of {@code datagram}: the key is not revoked,
     * and may use the datagram's stream.
     */
    boolean mayRead(ByteBuffer datagram) {
        return !isRevoked && (stream == StreamIds.NONE
            || stream == StreamIds.of(datagram, datagram.position(), datagram.remaining()));
    }

    /** Marks this key as revoked for good, so that its sessions refuse every datagram that they receive. */
    void revoke() {
        isRevoked = true;
    }

    boolean isRevoked() {
        return isRevoked;
    }

    /** Returns a new datagram, ready to send, with {@code handshake} as a message of {@code kind} and its HMAC. */
    ByteBuffer sign(Handshake handshake, int kind) {
        final byte[] body = handshake.body(kind);
        return ByteBuffer.allocate(Handshake.LENGTH).put(body).put(messages.derive(body)).flip();
    }

    /**
     * Returns whether {@code received}, between 0 and its position, has the length of a handshake message and a valid
     * HMAC under this key. It does not check for revocation.
     */
    boolean hasSigned(ByteBuffer received) {
        if (received.position() != Handshake.LENGTH) {
            return false;
        }
        final byte[] body = new byte[Handshake.BODY];
        final byte[] signature = new byte[Handshake.LENGTH - Handshake.BODY];
        received.get(0, body).get(Handshake.BODY, signature);
        return MessageDigest.isEqual(messages.derive(body), signature);
    }

    /** Derives a session's AES key for {@code direction}: {@link Envelope#DATA} or {@link Envelope#REPLY}. */
    SecretKey sessionKey(Handshake handshake, int direction) {
        return new SecretKeySpec(sessions.derive(handshake.body(direction)), "AES");
    }
}
