package io.balsa.kv.store;

/**
 * Names a key and a revision that a transaction or a script depends on.
 *
 * @param revision for a watched key, the store's revision at WATCH, after which the key must not have changed. For a
 *                 key that a script has read, the exact revision of that key, or 0 if it was absent
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record KeyRevision(byte[] key, long revision) {
}
