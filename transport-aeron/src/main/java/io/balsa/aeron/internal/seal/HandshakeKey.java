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

/** Authenticates handshakes and derives session keys, for a client key or a cluster key's entry. For one thread. */
final class HandshakeKey {
    private final Hmac messages;
    private final Hmac sessions;
    /** The only stream of a client key; {@link StreamIds#NONE} for a cluster key, which may use all. */
    private final int stream;
    private boolean isRevoked;

    private HandshakeKey(byte[] messages, byte[] sessions, int stream) {
        this.stream = stream;
        this.messages = new Hmac(messages);
        this.sessions = new Hmac(sessions);
    }

    /** Returns one for each accepted key, in the order of the entries. */
    static List<HandshakeKey> of(ClusterKey key) {
        final List<byte[]> messages = key.acceptedSecrets("datagram handshake 1");
        final List<byte[]> sessions = key.acceptedSecrets("datagram session 1");
        return IntStream.range(0, messages.size())
            .mapToObj(i -> new HandshakeKey(messages.get(i), sessions.get(i), StreamIds.NONE)).toList();
    }

    static HandshakeKey ofClient(int stream, byte[] secret) {
        final Hmac key = new Hmac(secret);
        return new HandshakeKey(key.derive("client handshake 1".getBytes(UTF_8)),
            key.derive("client session 1".getBytes(UTF_8)), stream);
    }

    int stream() {
        return stream;
    }

    /** Returns whether a holder of this key may send an opened datagram, which ends at the buffer's position. */
    boolean covers(ByteBuffer opened) {
        return stream == StreamIds.NONE || stream == StreamIds.of(opened, 0, opened.position());
    }

    /** Returns whether a holder of this key may read the remaining bytes. */
    boolean mayRead(ByteBuffer datagram) {
        return !isRevoked && (stream == StreamIds.NONE
            || stream == StreamIds.of(datagram, datagram.position(), datagram.remaining()));
    }

    /** Ends all sessions under this key, for good. */
    void revoke() {
        isRevoked = true;
    }

    boolean isRevoked() {
        return isRevoked;
    }

    ByteBuffer sign(Handshake handshake, int kind) {
        final byte[] body = handshake.body(kind);
        return ByteBuffer.allocate(Handshake.LENGTH).put(body).put(messages.derive(body)).flip();
    }

    boolean hasSigned(ByteBuffer received) {
        if (received.position() != Handshake.LENGTH) {
            return false;
        }
        final byte[] body = new byte[Handshake.BODY];
        final byte[] signature = new byte[Handshake.LENGTH - Handshake.BODY];
        received.get(0, body).get(Handshake.BODY, signature);
        return MessageDigest.isEqual(messages.derive(body), signature);
    }

    /** Derives the key for {@link Envelope#DATA} or for {@link Envelope#REPLY}. */
    SecretKey sessionKey(Handshake handshake, int direction) {
        return new SecretKeySpec(sessions.derive(handshake.body(direction)), "AES");
    }
}
