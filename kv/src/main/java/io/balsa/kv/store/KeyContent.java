package io.balsa.kv.store;

import io.balsa.kv.command.Keyspace;
import io.balsa.kv.data.Digest;

/**
 * Describes what a {@link ScriptRun} found in a key that an entry under way changes. Such a key has no revision yet,
 * since the revision is the index that the entry will get.
 *
 * @param digest the digest of the value and its type
 * @param expiry the key's expiry, {@code Keyspace.NEVER} if it has none, or {@link #SOME_EXPIRY}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record KeyContent(byte[] key, long digest, long expiry) {
    /**
     * Says that the key expires, at a time that the run has not read. A TTL counts from the time of its entry, so that
     * expiry is not known yet.
     */
    static final long SOME_EXPIRY = 0;

    /**
     * Describes {@code item}, which must not be null. Without {@code withExpiry}, it records only whether the key
     * expires, and not when.
     */
    static KeyContent of(byte[] key, Item item, boolean withExpiry) {
        return new KeyContent(key, digestOf(item),
            withExpiry || item.expiresAt() == Keyspace.NEVER ? item.expiresAt() : SOME_EXPIRY);
    }

    /** Returns a digest of the item's type and value, without its revision and expiry. */
    private static long digestOf(Item item) {
        return Digest.of(item.value().type().id(), item.value().digest());
    }

    /**
     * Tells whether {@code key} exists in {@code view} with this digest and this expiry. {@code SOME_EXPIRY} matches
     * every expiry but {@code NEVER}.
     */
    boolean isIn(KvView view) {
        final Item item = view.item(key);
        return item != null && digestOf(item) == digest
            && (expiry == SOME_EXPIRY ? item.expiresAt() != Keyspace.NEVER : item.expiresAt() == expiry);
    }
}
