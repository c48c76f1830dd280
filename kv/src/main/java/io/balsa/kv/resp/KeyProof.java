package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import io.balsa.aeron.ClusterKey;

/**
 * Proves that a client holds the cluster key, without sending it. A proof answers one random challenge, so a recorded
 * one is useless. Under TLS it covers the node's public key, so a server with another certificate cannot pass it on.
 */
public final class KeyProof {
    private static final String PURPOSE = "kv login";
    private static final String HMAC = "HmacSHA256";

    private KeyProof() {
    }

    /**
     * Returns the proof for {@code challenge}, as ASCII hex digits. {@code serverKey} is the encoded public key of the
     * node, and empty without TLS.
     */
    public static byte[] of(ClusterKey key, byte[] challenge, byte[] serverKey) {
        return proof(key.secret(PURPOSE), challenge, serverKey);
    }

    /**
     * Tells whether {@code proof} answers {@code challenge} under any of the secrets that {@code key} accepts. Each
     * comparison takes constant time.
     */
    public static boolean isValid(byte[] proof, ClusterKey key, byte[] challenge, byte[] serverKey) {
        return key.acceptedSecrets(PURPOSE).stream()
            .anyMatch(secret -> MessageDigest.isEqual(proof(secret, challenge, serverKey), proof));
    }

    /**
     * Returns {@code hmac(hmac(secret, serverKey), challenge)} in hex. With one HMAC over both, a crafted challenge
     * could pass for another challenge joined with a public key.
     */
    private static byte[] proof(byte[] secret, byte[] challenge, byte[] serverKey) {
        return HexFormat.of().formatHex(hmac(hmac(secret, serverKey), challenge)).getBytes(US_ASCII);
    }

    /** Returns the HMAC-SHA-256 of a message. */
    public static byte[] hmac(byte[] secret, byte[] message) {
        try {
            final Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(secret, HMAC));
            return mac.doFinal(message);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + HMAC, e);
        }
    }
}
