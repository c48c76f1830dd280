package io.balsa.aeron.internal.seal;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

import org.agrona.concurrent.NanoClock;

/**
 * Holds what the sealed sockets of one media driver share.
 *
 * @param keys      the accepted ones; an initiator uses the first. Client keys come and go on the driver's thread
 * @param random    must be unpredictable
 * @param keyBudget see {@link Session#KEY_BUDGET}
 */
record SealContext(List<HandshakeKey> keys, Drops drops, NanoClock clock, RandomGenerator random,
                   Session.Scratch scratch, long keyBudget) {
    /** Creates the end of a session that sends the kind {@code sends}: {@code Envelope.DATA} or {@code REPLY}. */
    Session newSession(HandshakeKey key, Handshake handshake, int sends) {
        return new Session(key, handshake, sends, scratch, keyBudget);
    }

    /** Returns a context whose only key is {@code key}, and which shares all else with this one. */
    SealContext withOnly(HandshakeKey key) {
        return new SealContext(List.of(key), drops, clock, random, scratch, keyBudget);
    }

    /** Decrypts {@code received} in place and returns true, or counts why it is dropped and returns false. */
    boolean open(Session session, ByteBuffer received, InetSocketAddress from) {
        final Optional<DropReason> refusal = session.open(received);
        if (refusal.isPresent()) {
            drops.add(refusal.get(), from);
        }
        return refusal.isEmpty();
    }

    /** Loads the JDK's cryptography, which takes longer than a running loop may pause. */
    void warmUp() {
        final HandshakeKey key = HandshakeKey.ofClient(StreamIds.NONE, new byte[1]);
        final Handshake handshake = Handshake.begin(random);
        final ByteBuffer sealed = newSession(key, handshake, Envelope.DATA).seal(ByteBuffer.allocate(1));
        newSession(key, handshake, Envelope.REPLY).open(ByteBuffer.allocate(sealed.remaining()).put(sealed));
    }
}
