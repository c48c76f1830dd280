package io.balsa.raft.internal.compare;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Holds what a member's state was after one entry. {@code Storage.keepPast} stores it, big endian:
 *
 * <pre>
 *  | founding 8 | index 8 | term 8 | stateHashVersion 4 | is a hash 1 | rules 4 | parts |
 *  a part: | key 4 | digest 8 | origin 8 | has changed 1 |
 * </pre>
 */
record Past(long founding, long index, long term, int hashVersion, Fingerprint fingerprint) {
    private static final int HEAD_BYTES = 3 * Long.BYTES + Integer.BYTES;

    byte[] encode() {
        final byte[] digests = fingerprint.encode();
        return ByteBuffer.allocate(HEAD_BYTES + digests.length).putLong(founding).putLong(index).putLong(term)
            .putInt(hashVersion).put(digests).array();
    }

    /** Returns empty for bytes of another form. */
    static Optional<Past> decode(byte[] stored) {
        if (stored.length < HEAD_BYTES) {
            return Optional.empty();
        }
        final ByteBuffer head = ByteBuffer.wrap(stored);
        return Optional.ofNullable(Fingerprint.decode(ByteBuffer.wrap(stored).position(HEAD_BYTES)))
            .map(digests -> new Past(head.getLong(), head.getLong(), head.getLong(), head.getInt(), digests));
    }
}
