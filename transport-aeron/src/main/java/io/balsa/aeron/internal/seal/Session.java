package io.balsa.aeron.internal.seal;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Seals (encrypts and authenticates) and opens (verifies and decrypts) the datagrams between two sockets with
 * AES-256-GCM. Each direction has its own key. The nonce is a counter that grows with every encryption, whether or not
 * the socket takes the result. It is not thread-safe.
 */
final class Session {
    /**
     * The maximum bytes that one key encrypts; the key is renewed at half of that. Each datagram counts as at least
     * {@link #MIN_CHARGE} bytes, which allows 2^24 datagrams. Both limits are below those of TLS 1.3 for AES-GCM.
     */
    static final long KEY_BUDGET = 1L << 36;
    static final int MIN_CHARGE = 1 << 12;
    /** One failed authentication is allowed per this many bytes of budget, so a key meets at most 2^32 forgeries. */
    static final int BYTES_PER_FAILED_TAG = 16;
    /** The size of the replay window, a power of two. A datagram may be overtaken by fewer than this many others. */
    static final int WINDOW = 256;
    private static final int NONCE_BYTES = 12;

    /** The key that signed the handshake. The keys of both directions derive from it. */
    private final HandshakeKey key;
    private final Handshake handshake;
    private final int sends;
    private final SecretKey sealingKey;
    private final SecretKey openingKey;
    private final Cipher sealer = newCipher();
    private final Cipher opener = newCipher();
    private final ByteBuffer nonce = ByteBuffer.allocate(NONCE_BYTES);
    /** The highest accepted counter for each value of the counter modulo {@link #WINDOW}. Counters begin at 1. */
    private final long[] accepted = new long[WINDOW];
    private final byte[] plain;
    private final byte[] sealed;
    private final ByteBuffer outgoing;
    private final long budget;
    private long counter;
    /** The bytes charged to {@code budget} for the datagrams that were encrypted here. */
    private long spent;
    /** The bytes charged to the other end's budget for the datagrams that were decrypted here. */
    private long opened;
    private long failedTags;

    /** Holds one datagram's plaintext and ciphertext during a call. The sessions of one thread share it. */
    static final class Scratch {
        private final byte[] plain = new byte[Envelope.MAX_LENGTH];
        private final byte[] sealed = new byte[Envelope.MAX_LENGTH];
    }

    /**
     * Creates one end of a session. {@code sends} is its kind of datagram: {@link Envelope#DATA} or
     * {@link Envelope#REPLY}.
     */
    Session(HandshakeKey key, Handshake handshake, int sends, Scratch scratch, long budget) {
        this.key = key;
        this.handshake = handshake;
        this.sends = sends;
        this.budget = budget;
        plain = scratch.plain;
        sealed = scratch.sealed;
        outgoing = ByteBuffer.wrap(sealed);
        sealingKey = key.sessionKey(handshake, sends);
        openingKey = key.sessionKey(handshake, sends == Envelope.DATA ? Envelope.REPLY : Envelope.DATA);
    }

    Handshake handshake() {
        return handshake;
    }

    /** Returns whether either direction has used half of its key's budget. */
    boolean needsRenewal() {
        return Math.max(spent, opened) >= budget / 2;
    }

    /** Returns whether {@code datagram} may be sent: {@code key} is not revoked, and may use the datagram's stream. */
    boolean mayCarry(ByteBuffer datagram) {
        return key.mayRead(datagram);
    }

    /** Returns whether the budget covers another datagram of maximum length, and {@link #isGivenUp} is false. */
    boolean canSeal() {
        return spent + Envelope.MAX_LENGTH <= budget && !isGivenUp();
    }

    /**
     * Returns whether too many datagrams have failed authentication, each of which helps a forger a little. This end
     * then falls silent, which makes the initiator begin a new handshake.
     */
    private boolean isGivenUp() {
        return failedTags >= budget / BYTES_PER_FAILED_TAG;
    }

    /**
     * Encrypts the remaining bytes of {@code datagram}. The result is valid until the next use of the {@link Scratch}.
     * The call consumes those bytes and charges the budget without checking it, so ask {@code canSeal} first.
     */
    ByteBuffer seal(ByteBuffer datagram) {
        final int length = datagram.remaining();
        datagram.get(plain, 0, length);
        spent += Math.max(length, MIN_CHARGE);
        Envelope.putPrefix(outgoing.clear(), handshake.session(), sends).putLong(++counter);
        try {
            initCipher(sealer, Cipher.ENCRYPT_MODE, sealingKey, counter);
            sealer.doFinal(plain, 0, length, sealed, Envelope.HEADER);
        } catch (GeneralSecurityException e) {
            throw cipherFailure(e);
        }
        return outgoing.position(0).limit(length + Envelope.OVERHEAD);
    }

    /**
     * Authenticates the datagram between 0 and the position of {@code received}, and decrypts it in place. Returns
     * empty on success, or the reason to drop it. Even an authentic one is dropped if it is a replay, if the key is
     * revoked or does not cover its stream, or once {@link #isGivenUp} is true. The empty reply that ends a handshake
     * needs no stream. On success the plaintext lies between 0 and the new position.
     */
    Optional<DropReason> open(ByteBuffer received) {
        final int length = received.position();
        if (length < Envelope.OVERHEAD || isGivenUp()) {
            return Optional.of(DropReason.DAMAGED);
        }
        if (key.isRevoked()) {
            return Optional.of(DropReason.STALE);
        }
        final long number = Envelope.counter(received);
        final int slot = (int) (number & (WINDOW - 1));
        if (number <= accepted[slot]) {
            return Optional.of(DropReason.STALE);
        }
        received.get(0, sealed, 0, length);
        try {
            initCipher(opener, Cipher.DECRYPT_MODE, openingKey, number);
            opener.doFinal(sealed, Envelope.HEADER, length - Envelope.HEADER, plain, 0);
        } catch (AEADBadTagException e) {
            failedTags++;
            return Optional.of(DropReason.DAMAGED);
        } catch (GeneralSecurityException e) {
            throw cipherFailure(e);
        }
        accepted[slot] = number;
        opened += Math.max(length - Envelope.OVERHEAD, MIN_CHARGE);
        received.clear().put(plain, 0, length - Envelope.OVERHEAD);
        final boolean endsHandshake = sends == Envelope.DATA && received.position() == 0;
        return endsHandshake || key.covers(received) ? Optional.empty() : Optional.of(DropReason.DAMAGED);
    }

    /**
     * Initializes {@code cipher} with {@code number} as the nonce. The header, which must be in {@code sealed} already,
     * becomes the associated data.
     */
    private void initCipher(Cipher cipher, int mode, SecretKey secret, long number) throws GeneralSecurityException {
        nonce.putLong(NONCE_BYTES - Long.BYTES, number);
        cipher.init(mode, secret, new GCMParameterSpec(Envelope.TAG * Byte.SIZE, nonce.array()));
        cipher.updateAAD(sealed, 0, Envelope.HEADER);
    }

    private static Cipher newCipher() {
        try {
            return Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw cipherFailure(e);
        }
    }

    private static IllegalStateException cipherFailure(GeneralSecurityException cause) {
        return new IllegalStateException("AES-256-GCM fails in this JVM; check its security providers", cause);
    }
}
