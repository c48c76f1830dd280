package io.balsa.aeron.internal;

import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Computes HMAC-SHA-256 under one key. For one thread. */
public final class Hmac {
    private static final String ALGORITHM = "HmacSHA256";

    private final Mac mac;

    public Hmac(byte[] key) {
        try {
            mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key, ALGORITHM));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }

    /** Returns a key of 32 bytes for this context: HKDF-Expand of RFC 5869 with one block of output. */
    public byte[] derive(byte[] context) {
        mac.update(context);
        mac.update((byte) 1);
        return mac.doFinal();
    }
}
