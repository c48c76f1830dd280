package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import io.balsa.aeron.ClusterKey;

/**
 * Proves that a client holds the cluster key, without sending it. A proof answers one random challenge, so a recorded
 * one is useless. Under TLS it covers the node's public key, so a server with another certificate cannot pass it on.
 * The node proves the key in return in the same way, with the secret of another purpose, so that a client's own proof
 * cannot be reflected.
 */
public final class KeyProof {
    private static final String PURPOSE = "kv login";
    private static final String RETURN_PURPOSE = "kv node";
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
     * Returns the position of the accepted secret of {@code key} under which {@code proof} answers {@code challenge},
     * or empty if the proof is wrong. Each comparison takes constant time.
     */
    public static OptionalInt match(byte[] proof, ClusterKey key, byte[] challenge, byte[] serverKey) {
        final List<byte[]> secrets = key.acceptedSecrets(PURPOSE);
        return IntStream.range(0, secrets.size())
            .filter(at -> MessageDigest.isEqual(proof(secrets.get(at), challenge, serverKey), proof)).findFirst();
    }

    /**
     * Returns a node's proof for the client's {@code challenge}. It uses the secret at the position that the client's
     * proof has {@linkplain #match matched}, since the client may lack the node's other one.
     */
    public static byte[] inReturn(ClusterKey key, int matched, byte[] challenge, byte[] serverKey) {
        return proof(key.acceptedSecrets(RETURN_PURPOSE).get(matched), challenge, serverKey);
    }

    /** Tells whether {@code proof} is the return for a proof that {@link #of} has made from {@code key}. */
    static boolean isReturn(byte[] proof, ClusterKey key, byte[] challenge, byte[] serverKey) {
        return MessageDigest.isEqual(inReturn(key, 0, challenge, serverKey), proof);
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
