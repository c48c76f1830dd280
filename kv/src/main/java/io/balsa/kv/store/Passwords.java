package io.balsa.kv.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * Holds the hashes of one user's passwords, made by PBKDF2 with HMAC-SHA-256. They share a salt, so a login costs one
 * hash however many there are.
 *
 * @param salt   hexadecimal; empty until the user gets a first password
 * @param hashes hexadecimal
 */
public record Passwords(int iterations, String salt, List<String> hashes) {
    public static final Passwords NONE = new Passwords(0, "", List.of());
    /** How many passwords a user may have at once. */
    public static final int MAX_PASSWORDS = 8;
    public static final int SALT_BYTES = 16;
    public static final int HASH_BYTES = 32;
    static final int MAX_ITERATIONS = 100_000_000;

    public Passwords {
        hashes = List.copyOf(hashes);
    }

    /**
     * Returns a short identifier of {@code hash}: its first 64 bits with the lowest bit set, and so never 0. Without
     * the salt it tells nothing about the password.
     */
    public static long tag(String hash) {
        return HexFormat.fromHexDigitsToLong(hash, 0, 2 * Long.BYTES) | 1;
    }

    boolean hasTag(long tag) {
        for (int i = 0; i < hashes.size(); i++) {
            if (tag(hashes.get(i)) == tag) {
                return true;
            }
        }
        return false;
    }

    /** Tells whether a hash is among these, in a time that is independent of where they differ. */
    public boolean contains(String hash) {
        return hashes.stream().anyMatch(own -> MessageDigest.isEqual(own.getBytes(US_ASCII), hash.getBytes(US_ASCII)));
    }

    /** Returns a copy that holds {@code hash} too, without duplicates. It does not check {@link #MAX_PASSWORDS}. */
    public Passwords with(String hash) {
        return new Passwords(iterations, salt, Stream.concat(hashes.stream(), Stream.of(hash)).distinct().toList());
    }

    public Passwords without(String hash) {
        return new Passwords(iterations, salt, hashes.stream().filter(own -> !own.equals(hash)).toList());
    }

    /**
     * Returns a copy without hashes. It keeps {@code salt} and {@code iterations}, so a password that is set again has
     * the same {@link #tag}, and is valid again for the connections that gave it.
     */
    public Passwords cleared() {
        return new Passwords(iterations, salt, List.of());
    }

    /** Returns only the number of passwords, and neither the salt nor a hash. */
    @Override
    public String toString() {
        return hashes.size() + " passwords";
    }
}
