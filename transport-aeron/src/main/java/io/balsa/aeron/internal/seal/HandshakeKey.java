package io.balsa.aeron.internal.seal;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.List;
import java.util.stream.IntStream;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.internal.Hmac;

/** Authenticates handshakes and derives session keys, for one entry of a cluster key. For one thread. */
final class HandshakeKey {
    private final Hmac messages;
    private final Hmac sessions;

    private HandshakeKey(byte[] messages, byte[] sessions) {
        this.messages = new Hmac(messages);
        this.sessions = new Hmac(sessions);
    }

    /** Returns one for each accepted key, in the order of the entries. */
    static List<HandshakeKey> of(ClusterKey key) {
        final List<byte[]> messages = key.acceptedSecrets("datagram handshake 1");
        final List<byte[]> sessions = key.acceptedSecrets("datagram session 1");
        return IntStream.range(0, messages.size()).mapToObj(i -> new HandshakeKey(messages.get(i), sessions.get(i)))
            .toList();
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
