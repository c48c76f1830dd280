package io.balsa.aeron.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;

/** Holds the bytes of a client key, and derives its fingerprint, stream id and encryption secret from them. */
public final class ClientSecret {
    private static final int FINGERPRINT_BYTES = 4;

    private final byte[] bytes;

    public ClientSecret(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Returns the secret whose {@link #text} this is. */
    public static ClientSecret ofText(String text) {
        return new ClientSecret(Base64.getDecoder().decode(text));
    }

    /** Returns the bytes in Base64. */
    public String text() {
        return Base64.getEncoder().encodeToString(bytes);
    }

    /** Returns a public name of this key, such as {@code 5f0c9a1e}. */
    public String fingerprint() {
        return HexFormat.of().formatHex(derive("balsa client fingerprint"), 0, FINGERPRINT_BYTES);
    }

    /** Returns the id of the only Aeron stream that holders of this key may use, in both directions. */
    public int stream() {
        return Streams.FIRST_OF_KEYS | ByteBuffer.wrap(derive("balsa client stream 1")).getInt() >>> 2;
    }

    /**
     * Derives the secret from which the keys of handshakes and sessions derive. Its label differs from all labels of a
     * cluster key, so the same bytes give unrelated secrets as a client key and as a cluster key.
     */
    public byte[] sealSecret() {
        return derive("balsa client seal 1");
    }

    private byte[] derive(String label) {
        return new Hmac(bytes).derive(label.getBytes(UTF_8));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ClientSecret that && MessageDigest.isEqual(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return fingerprint().hashCode();
    }
}
