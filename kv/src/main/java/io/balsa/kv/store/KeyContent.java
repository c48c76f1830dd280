package io.balsa.kv.store;

import io.balsa.kv.command.Keyspace;
import io.balsa.kv.data.Digest;

/**
 * Describes what a {@link ScriptRun} found in a key that an entry under way changes. Such a key has no revision yet,
 * since the revision is the index that the entry will get.
 *
 * @param expiry that of the key, or {@link #SOME_EXPIRY}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record KeyContent(byte[] key, long digest, long expiry) {
    /** Stands for an expiry that the run has not read. A lifetime counts from its entry, and so is not known yet. */
    static final long SOME_EXPIRY = 0;

    static KeyContent of(byte[] key, Item item, boolean withExpiry) {
        return new KeyContent(key, digestOf(item),
            withExpiry || item.expiresAt() == Keyspace.NEVER ? item.expiresAt() : SOME_EXPIRY);
    }

    private static long digestOf(Item item) {
        return Digest.of(item.value().type().id(), item.value().digest());
    }

    /** Tells whether the key holds this in a view. */
    boolean isIn(KvView view) {
        final Item item = view.item(key);
        return item != null && digestOf(item) == digest
            && (expiry == SOME_EXPIRY ? item.expiresAt() != Keyspace.NEVER : item.expiresAt() == expiry);
    }
}
