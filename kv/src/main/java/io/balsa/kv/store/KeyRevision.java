package io.balsa.kv.store;

/** Names a key and a revision that a transaction or a script depends on. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record KeyRevision(byte[] key, long revision) {
}
